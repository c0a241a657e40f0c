"""What a proxy costs a real API server with many Nodes, and how soon it notices that the server has died behind a TCP proxy.

The servers and kube-proxy (nftables mode) run in a private network of this machine, and each sluice in a virtual machine.
This script plays the kubelets: it rewrites each Node every five minutes."""
import argparse
import collections
import contextlib
import itertools
import json
import select
import socket
import subprocess
import tempfile
import threading
import time
from pathlib import Path
from typing import Any

import layout
from api import SERVICES, SLICES, service_object, slice_object

from cluster import KUBECONFIG, Cluster  # type: ignore
from check import Node  # type: ignore

TREE = Path(__file__).resolve().parents[2]
AUDIT = "apiVersion: audit.k8s.io/v1\nkind: Policy\nrules: [{level: Metadata, users: ['system:kube-proxy']}]\n"
START_S, NOTICE_MAX_S, KUBELET_S = 60, 120, 300
EXTERNAL_IP = "203.0.113.1"


class Relay:
    """A TCP proxy. After freeze(), its present connections stay open and carry nothing."""

    def __init__(self, target: int) -> None:
        self.target = target
        self.listener = socket.create_server(("127.0.0.1", 0))
        self.port: int = self.listener.getsockname()[1]
        self.connections = self.frozen = self.bytes = 0
        threading.Thread(target=self.accept, daemon=True).start()

    def accept(self) -> None:
        while True:
            client = self.listener.accept()[0]
            self.connections += 1
            threading.Thread(target=self.carry, args=(client, self.connections), daemon=True).start()

    def carry(self, client: socket.socket, number: int) -> None:
        with client, socket.create_connection(("127.0.0.1", self.target)) as server, contextlib.suppress(OSError):
            while True:
                for source in select.select([client, server], [], [])[0]:
                    data = source.recv(65536)
                    if not data:
                        return
                    if number > self.frozen:
                        self.bytes += len(data)
                        (server if source is client else client).sendall(data)

    def seconds_to_notice(self, ret: list[str]) -> None:
        """Freezes at the worst moment: just after a sign of life."""
        before = self.bytes
        while self.bytes == before:
            time.sleep(0.05)
        time.sleep(0.2)
        self.frozen, began = self.connections, time.monotonic()
        while self.connections == self.frozen and time.monotonic() - began < NOTICE_MAX_S:
            time.sleep(0.1)
        ret.append(f"{time.monotonic() - began:.0f}" if self.connections > self.frozen else f"over {NOTICE_MAX_S}")


def node_object(i: int) -> dict[str, Any]:
    images = [{"names": [f"registry.example/app-{n}@sha256:{hash((i, n)) % 16 ** 15:064x}"], "sizeBytes": n} for n in range(30)]
    return {"metadata": {"name": f"node{i}", "labels": {"kubernetes.io/hostname": f"node{i}"}},
            "status": {"addresses": [{"type": "InternalIP", "address": f"10.200.{i // 250}.{i % 250 + 1}"}], "images": images}}


def fill(cluster: Any, nodes: int, external_ip: bool) -> None:
    for i in range(nodes):
        cluster.ask("POST", "/api/v1/nodes", node_object(i))
    service = service_object("web", "10.96.0.80")
    service["spec"]["externalIPs"] = [EXTERNAL_IP] if external_ip else []
    cluster.ask("POST", SERVICES, service)
    cluster.ask("POST", SLICES, slice_object("web", "web", ["10.244.2.2"]))


def play_kubelets(cluster: Any, nodes: int) -> None:
    began = time.monotonic()
    for n in itertools.count():
        time.sleep(max(0, began + n * KUBELET_S / nodes - time.monotonic()))
        ready = {"type": "Ready", "status": "True", "lastHeartbeatTime": time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime())}
        cluster.ask("PATCH", f"/api/v1/nodes/node{n % nodes}/status", {"status": {"conditions": [ready]}})


def options(cluster: Any, name: str, host: str, relay: Relay) -> list[str]:
    cluster.write(name, KUBECONFIG % (host, relay.port, "client-certificate: proxy.crt, client-key: proxy.key"))
    return ["--kubeconfig=" + cluster.path(name), "--hostname-override=node0", "--conntrack-max-per-core=0"]


def requests(cluster: Any) -> collections.Counter[str]:
    """By "kube-proxy", or by sluice's name and version."""
    with open(cluster.path("audit.log")) as log:
        entries = [json.loads(line) for line in log if line.endswith("\n")]
    agents = [entry["userAgent"] for entry in entries if entry["stage"] == "RequestReceived"]
    return collections.Counter("kube-proxy" if agent.startswith("kube-proxy") else agent for agent in agents)


def measure(cluster: Any, relays: dict[str, Relay], minutes: int) -> None:
    def row(title: str, cells: list[object]) -> None:
        print(f"{title:44}" + "".join(f"{cell!s:>14}" for cell in cells), flush=True)

    while not all(relay.connections for relay in relays.values()):
        time.sleep(1)
    time.sleep(START_S)
    start, start_bytes = requests(cluster), [relay.bytes for relay in relays.values()]
    row("", list(relays))
    row("a start: requests", [start[name] for name in relays])
    row("a start: kB", [n // 1000 for n in start_bytes])
    time.sleep(60 * minutes)
    row(f"{minutes} idle minutes: requests", [(requests(cluster) - start)[name] for name in relays])
    row(f"{minutes} idle minutes: kB", [(relay.bytes - n) // 1000 for relay, n in zip(relays.values(), start_bytes)])
    results: list[list[str]] = [[] for _ in relays]
    threads = [threading.Thread(target=relay.seconds_to_notice, args=(ret,)) for relay, ret in zip(relays.values(), results)]
    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join()
    row("seconds until a dead server is noticed", [ret[0] for ret in results])


def agent_of(program: str) -> str:
    return "/".join(subprocess.check_output([program, "--version"], text=True).split()[:2])


def start_sluice(cluster: Any, program: str, relay: Relay) -> Any:
    kernel = subprocess.check_output([TREE / "tools/kernel-of", "bookworm"], text=True).strip()
    ours = options(cluster, f"sluice-{relay.port}.conf", layout.HOST, relay)
    node = Node(layout.HOST, [TREE / "tools/vm-run", "--net", "--kernel", kernel, "--timeout", "0", "--",
                              TREE / "test/real-api/node.py"])
    node.ask("start", program, "run", *ours)
    return node


def main() -> None:
    parser = argparse.ArgumentParser(prog="api-load", description=__doc__)
    parser.add_argument("--nodes", type=int, default=1000)
    parser.add_argument("--minutes", type=int, default=16)
    parser.add_argument("--external-ip", action="store_true", help="a Service has one, so sluice needs to know all Nodes")
    parser.add_argument("--sluice", action="append", help="each one is a column, and needs a version of its own")
    args = parser.parse_args()
    programs = {agent_of(program): program for program in args.sluice or [str(TREE / "build/src/sluice")]}
    with tempfile.TemporaryDirectory(dir="/var/tmp") as folder:
        cluster = Cluster(folder, "etcd", "kube-apiserver", layout.HOST)
        cluster.write("audit.yaml", AUDIT)
        cluster.start_etcd()
        cluster.start_api("--audit-policy-file=audit.yaml", "--audit-log-path=audit.log")
        cluster.ready()
        fill(cluster, args.nodes, args.external_ip)
        threading.Thread(target=play_kubelets, args=(cluster, args.nodes), daemon=True).start()
        relays = {name: Relay(cluster.port) for name in ("kube-proxy", *programs)}
        nodes = [start_sluice(cluster, program, relays[name]) for name, program in programs.items()]
        cluster.run("kube-proxy", ["kube-proxy", *options(cluster, "kube-proxy.conf", "127.0.0.1", relays["kube-proxy"]),
                                   "--proxy-mode=nftables"])
        measure(cluster, relays, args.minutes)
        for node in nodes:
            log = node.ask("log")
            assert (f"addr-add address={EXTERNAL_IP}" in log) == args.external_ip, log
            node.end()


main()
