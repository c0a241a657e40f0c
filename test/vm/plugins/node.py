"""A node with pods and sluice, and a second machine that is both another node and a client outside. IPv4 and IPv6.

  pods 10.244.0.N ── node ── eth0 192.0.2.1 ───────── 192.0.2.2    far: the backend "host", and the client 198.51.100.7
                          └─ vxlan 10.244.0.254 ───── 10.244.1.10  far: the backend "there"

The namespaces have no names, and end with the process. A socket belongs to the one that the process was in when it made it."""
import collections
import os
import select
import socket
import time

import rig
from rig import FAMILIES, both, on_link, run

PROTOCOLS = ("tcp", "udp")
TARGET_PORT, DIRECT_PORT, VXLAN_PORT = 8080, 8081, 4789
START_S, ANSWER_S = 120, 30  # on the slowest machine
SILENCE_S = 0.5  # how long forbidden calls are watched after the last allowed one was answered

Call = collections.namedtuple("Call", "client kind place family protocol")


def pod_address(n):
    return both("10.244.0.%d" % n, "2001:db8:a::%d" % n)


PODS = {name: pod_address(n) for n, name in enumerate(("free", "listed", "jailed", "jailed5c", "stranger", "backend"), 2)}
GATEWAY, TUNNEL = pod_address(1), pod_address(254)
NODE, FAR = both("192.0.2.1", "2001:db8:1::1"), both("192.0.2.2", "2001:db8:1::2")
OUTSIDE = both("198.51.100.7", "2001:db8:3::7")
BACKENDS = {"here": PODS["backend"], "there": both("10.244.1.10", "2001:db8:a:1::10"), "host": FAR}
ALL_PODS = both("10.244.0.0/16", "2001:db8:a::/48")
OUR_PODS, FAR_PODS = both("10.244.0.0/24", "2001:db8:a::/64"), both("10.244.1.0/24", "2001:db8:a:1::/64")
NODES, CLUSTER_IPS = both("192.0.2.0/24", "2001:db8:1::/64"), both("10.96.0.0/24", "2001:db8:5::/112")
KINDS = ("cluster-ip", "node-port", "balancer", "node-port-local", "balancer-local")


def service_of(place, local):
    """Cluster IPs, load balancer addresses and node port."""
    n = 10 * (1 + local) + list(BACKENDS).index(place)
    return both("10.96.0.%d" % n, "2001:db8:5::%d" % n), both("203.0.113.%d" % n, "2001:db8:2::%d" % n), 30000 + n


def destination(call):
    if call.kind == "direct":
        return BACKENDS[call.place][call.family], DIRECT_PORT
    cluster_ip, balancer, node_port = service_of(call.place, call.kind.endswith("local"))
    if call.kind.startswith("node-port"):
        return NODE[call.family], node_port
    return (cluster_ip if call.kind == "cluster-ip" else balancer)[call.family], 80


def objects(**conditions):
    for place, backend in BACKENDS.items():
        for policy in ("Cluster", "Local"):
            name = place + "-" + policy.lower()
            cluster_ip, balancer, node_port = service_of(place, policy == "Local")
            yield rig.service_object(name, cluster_ip.values(), rig.named_ports(PROTOCOLS, 80, nodePort=node_port),
                                     balancer.values(), type="LoadBalancer", externalTrafficPolicy=policy)
            for family in FAMILIES:
                pod = rig.endpoint(backend[family], "node" if place == "here" else "far", **conditions)
                yield rig.slice_object(name, rig.named_ports(PROTOCOLS, TARGET_PORT), [pod], family, "-%d" % family)


def new_socket(family, protocol):
    kind = socket.SOCK_STREAM if protocol == "tcp" else socket.SOCK_DGRAM
    return socket.socket(socket.AF_INET if family == 4 else socket.AF_INET6, kind | socket.SOCK_NONBLOCK)


class Node:
    def __init__(self, directory, bridge):
        """bridge: the pods are behind one. Otherwise each has a route to its own device, named like Calico's."""
        self.directory, self.sluice, self.next_port = directory, rig.Daemon(directory), 11000
        self.servers, self.api = {}, None
        self.spaces = {name: rig.host(forwards=name == "node") for name in (*PODS, "far", "node")}
        self.wire(bridge)
        for name in ("backend", "far"):
            self.listen(name)
        self.enter("node")

    def enter(self, name):
        self.spaces[name].enter()

    def wire(self, bridge):
        def tunnel(me, other, this_end, other_end, pods):
            return ["link add vxlan up type vxlan id 1 local %s remote %s dstport %d" % (me[4], other[4], VXLAN_PORT),
                    *rig.address_lines("vxlan", this_end.values()),
                    *("route add %s via %s dev vxlan onlink" % (pods[f], other_end[f]) for f in FAMILIES)]

        node, far = self.spaces["node"], self.spaces["far"]
        rig.plug(node, "eth0", far, on_link(FAR.values()), NODE.values())
        node.ip([*rig.address_lines("eth0", on_link(NODE.values())), *("route add default via " + a for a in FAR.values()),
                 *tunnel(NODE, FAR, TUNNEL, BACKENDS["there"], FAR_PODS)])
        far.ip(tunnel(FAR, NODE, BACKENDS["there"], TUNNEL, OUR_PODS) + rig.address_lines("lo", OUTSIDE.values()))
        if bridge:
            run("modprobe br_netfilter")
            rig.add_bridge(node, "pods", on_link(GATEWAY.values()))
        for name, address in PODS.items():
            if bridge:
                rig.plug(node, "veth" + name, self.spaces[name], on_link(address.values()), GATEWAY.values(), "pods")
            else:
                rig.link_pod(node, "cali" + name, self.spaces[name], address.values(), GATEWAY.values())

    def listen(self, name):
        self.enter(name)
        for address in (BACKENDS[place] for place in BACKENDS if (place == "here") == (name == "backend")):
            for family, protocol, port in ((f, p, n) for f in FAMILIES for p in PROTOCOLS for n in (TARGET_PORT, DIRECT_PORT)):
                s = new_socket(family, protocol)
                s.bind((address[family], port))
                if protocol == "tcp":
                    s.listen(512)
                self.servers[s.fileno()] = s

    def source(self, cluster):
        """Publishes the Services, and returns the options that name their source."""
        if cluster:
            self.api = rig.Api()
            self.api.put(*objects())
            return self.api.options
        os.makedirs(self.directory + "/manifests", exist_ok=True)
        rig.write_manifest(self.directory + "/manifests/all.json", objects())
        return f"--manifests {self.directory}/manifests"

    def start(self, options, cluster=False, before=()):
        self.sluice.start(f"""{self.source(cluster)} --hostname-override node --cluster-cidr {ALL_PODS[4]},{ALL_PODS[6]}
                              --nodeport-addresses {NODES[4]},{NODES[6]} {options}""", before=before)

    def await_served(self):
        """Also lets all neighbours find each other, so that no later packet waits for that."""
        end = time.monotonic() + START_S
        calls = self.number([Call(pod, "direct", "here", f, "tcp") for pod in PODS for f in FAMILIES] +
                            [Call("free", "direct", place, f, "tcp") for place in BACKENDS for f in FAMILIES])
        assert len(self.dial(calls, calls)) == len(calls), "the pods have no network"
        while True:
            assert self.sluice.is_running() and time.monotonic() < end, "the Services are not served"
            if " serve " in self.sluice.log():
                calls = self.number(Call("free", kind, "here", f, "tcp") for kind in KINDS for f in FAMILIES)
                if len(self.dial(calls, calls, 1)) == len(calls):
                    return
            time.sleep(0.1)

    def stop(self):
        self.sluice.stop()
        if self.api:
            self.api.stop()

    def number(self, calls):
        """The calls by client port. No port is used twice: IPVS would take two connections to one backend for the same."""
        numbered = dict(enumerate(calls, self.next_port))
        self.next_port += len(numbered)
        return numbered

    def begin(self, port, call):
        self.enter("far" if call.client == "outside" else call.client)
        s = new_socket(call.family, call.protocol)
        s.bind((OUTSIDE[call.family] if call.client == "outside" else "", port))
        try:
            s.connect(destination(call))
            for _ in range(2):  # only the first packet of a flow passes nat chains
                s.send(b"%d" % port)
        except OSError:  # in progress, or refused
            pass
        return s

    def dial(self, calls, awaited, limit_s=ANSWER_S):
        """Makes all calls at once. Returns, by client port, the source address that the backend saw. A call that is not
        among the awaited ports is there even if only a datagram got through, and no answer."""
        poll, clients, seen, waiting = select.epoll(), {}, {}, set(awaited)

        def handle(fd):
            if fd in clients:
                port, s = clients[fd]
                poll.unregister(fd)
                waiting.discard(port)
                seen[port] = s.recv(99).decode()
            elif self.servers[fd].type == socket.SOCK_STREAM:
                s, source = self.servers[fd].accept()
                with s:
                    s.send(source[0].encode())
            else:
                data, source = self.servers[fd].recvfrom(99)
                if int(data) in calls and int(data) not in awaited:
                    seen[int(data)] = source[0]
                self.servers[fd].sendto(source[0].encode(), source)

        def work(timeout_s):
            events = poll.poll(timeout_s)
            for fd, _ in events:
                try:
                    handle(fd)
                except OSError:  # refused or reset
                    pass
            return events

        for fd in self.servers:
            poll.register(fd, select.EPOLLIN)
        for port in sorted(calls, key=lambda port: port in awaited):  # the forbidden ones get a head start
            s = self.begin(port, calls[port])
            clients[s.fileno()] = port, s
            poll.register(s, select.EPOLLIN)
        self.enter("node")
        end = time.monotonic() + limit_s
        while waiting and time.monotonic() < end:
            work(0.1)
        while work(SILENCE_S if len(awaited) < len(calls) else 0):
            pass
        for _, s in clients.values():
            s.close()
        poll.close()
        return seen
