#!/usr/bin/env python3
"""outages [RUNS]: what clients lose while a dead pod is still listed as ready, with sluice and with both modes of kube-proxy.
It runs in a virtual machine, and needs root. KUBERNETES: a folder with kube-proxy; by default, tools/conda-get gets one.

Each Service has one pod on the client's node, and one on another node. The client calls twice a second, and never retries."""
import contextlib
import os
import socket
import sys
import tempfile
import threading
import time
from concurrent.futures import ThreadPoolExecutor

sys.dont_write_bytecode = True
import rig
from busy_wait import ROOT, in_guest

WEB, DNS = ("10.96.0.10", 80), ("10.96.0.53", 53)
TIMEOUT_S = {WEB: 5, DNS: 2}


def serve_tcp(listener: socket.socket) -> None:
    with contextlib.suppress(OSError):
        while True:
            with listener.accept()[0] as peer, contextlib.suppress(OSError):
                peer.send(peer.recv(1))


def serve_udp(server: socket.socket, node: int) -> None:
    while True:
        server.sendto(b"%d" % node, server.recvfrom(1)[1])


class Cluster:
    """Node N has a web server at 10.244.N.2, and a name server at 10.244.N.3. The client is a pod on node 1."""

    def __init__(self) -> None:
        self.switch = rig.host()
        rig.add_bridge(self.switch, "lan", ["192.0.2.254/24"])
        self.nodes = {n: rig.host(forwards=True) for n in (1, 2)}
        self.listeners: dict[int, socket.socket] = {}
        for n, node in self.nodes.items():
            rig.plug(self.switch, f"n{n}", node, [f"192.0.2.{n}/24"], ["192.0.2.254"], bridge="lan")
            node.ip([f"route add 10.244.{3 - n}.0/24 via 192.0.2.{3 - n}"])
            with self.add_pod(n, 2).entered():
                self.listeners[n] = socket.create_server(("", WEB[1]))
            name_server = self.add_pod(n, 3).socket(kind=socket.SOCK_DGRAM)
            name_server.bind(("", DNS[1]))
            threading.Thread(target=serve_tcp, args=[self.listeners[n]], daemon=True).start()
            threading.Thread(target=serve_udp, args=[name_server, n], daemon=True).start()
        self.client = self.add_pod(1, 9)
        self.nodes[1].enter()
        self.api = rig.Api()
        self.api.put(*(rig.node_object(f"n{n}", [f"192.0.2.{n}"]) for n in self.nodes))
        for name, (address, port), protocol, last in ("web", WEB, "tcp", 2), ("dns", DNS, "udp", 3):
            ports, pods = rig.named_ports([protocol], port), [rig.endpoint(f"10.244.{n}.{last}", f"n{n}") for n in self.nodes]
            self.api.put(rig.service_object(name, [address], ports), rig.slice_object(name, ports, pods))

    def add_pod(self, node: int, last: int) -> rig.Namespace:
        pod = rig.host()
        rig.link_pod(self.nodes[node], f"pod{last}", pod, [f"10.244.{node}.{last}"], [f"10.244.{node}.1"])
        return pod

    def start(self, proxy: str, folder: str) -> rig.Daemon:
        daemon = rig.Daemon(folder)
        options = self.api.options + " --hostname-override n1 --cluster-cidr 10.244.0.0/16 --conntrack-max-per-core 0"
        if proxy == "sluice":
            daemon.start(options)
        else:
            daemon.launch([os.environ["KUBERNETES"] + "/kube-proxy", *options.split(), "--proxy-mode", proxy])
        rig.until(lambda: not self.losses(WEB, 10) + self.losses(DNS, 10), daemon.log, 200, 1)
        return daemon

    def is_answered(self, service: tuple[str, int]) -> bool:
        with self.client.socket(kind=socket.SOCK_DGRAM if service == DNS else socket.SOCK_STREAM) as s:
            s.settimeout(TIMEOUT_S[service])
            with contextlib.suppress(OSError):
                s.connect(service)
                s.send(b"?")
                return bool(s.recv(1))
        return False

    def losses(self, service: tuple[str, int], n: int) -> int:
        calls = []
        with ThreadPoolExecutor(n) as pool:
            for _ in range(n):
                calls.append(pool.submit(self.is_answered, service))
                time.sleep(0.5)
        return sum(not call.result() for call in calls)


def node_shuts_down(cluster: Cluster) -> int:
    """The kubelet stops the pod, and 15 seconds later removes its network."""
    cluster.listeners[2].shutdown(socket.SHUT_RDWR)
    lost = cluster.losses(WEB, 30)
    cluster.nodes[2].ip(["route replace blackhole 10.244.2.2"])
    return lost + cluster.losses(WEB, 30)


def name_servers_node_dies(cluster: Cluster) -> int:
    """Each query has a new port."""
    cluster.switch.ip(["link set n2 down"])
    return cluster.losses(DNS, 60)


def the_same_with_one_port(cluster: Cluster) -> int:
    """The client's flow has gone to the name server that dies."""
    while rig.ask(flow := rig.connect_udp(cluster.client, DNS)) != "2":
        flow.close()
    cluster.switch.ip(["link set n2 down"])
    flow.settimeout(0.4)
    lost = 0
    for _ in range(60):
        time.sleep(0.5 - time.monotonic() % 0.5)
        try:
            rig.ask(flow)
        except OSError:
            lost += 1
    return lost


def measure(folder: str, runs: int = 1) -> None:
    rig.run("modprobe -a ip_vs ip_vs_rr nf_conntrack nf_tables")
    for event in name_servers_node_dies, the_same_with_one_port, node_shuts_down:
        for proxy in "sluice", "nftables", "ipvs":
            lost = []
            for _ in range(runs):
                cluster = Cluster()
                daemon = cluster.start(proxy, tempfile.mkdtemp(dir=folder))
                lost.append(event(cluster))
                daemon.kill()
                cluster.api.stop()
            print(f"{event.__name__}, {proxy}: {lost} of 60 lost", flush=True)


if __name__ == "__main__":
    if "KUBERNETES" not in os.environ:
        os.environ["KUBERNETES"] = rig.run(f"{ROOT}/tools/conda-get kubernetes").strip()
    in_guest(__doc__, measure)
