"""The network of a world, sluice in it, and the faults that are not in a server or a client.

  pod, stranger 10.244.100.N ──┐
  outside       198.51.100.2 ──┼── node 0, 192.0.2.1 ── bridge ── node K, 192.0.2.1K, with its pods 10.244.K.N
  its own pods  10.244.0.N ────┘

The namespaces have no names, and end with the process, which stays in node 0. Nodes know each other's hardware address for
good: entries expire at random times, which would differ between two runs."""
import os
import random
import socket

import rig
from rig import FAMILIES, LIBC, on_link, run, until
from world import in_family, node_of

PORT, CHECK_PORT, HEALTH_PORT = 8080, 8081, 10256
STRANGER, MEMBERS = "10.244.100.3", ["10.244.100.%d" % n for n in range(10, 40)]
LINKS = {"pod": ("10.244.100.", "2001:db8:244:100::"), "outside": ("198.51.100.", "2001:db8:51:100::")}
BITS = {4: 24, 6: 64}
VERDICTS = {"drop": "drop", "reset": "meta l4proto tcp reject with tcp reset", "icmp": "reject"}
ADDR_NO_RANDOMIZE = 0x40000
MODULES = "veth bridge dummy ip_vs ip_vs_rr ip_vs_wlc nft_reject_inet nft_numgen"


def node_address(node):
    return "192.0.2.%d" % (10 + node if node else 1)


def cluster_ip(world, service):
    return in_family("10.96.0.%d" % (10 + world.services.index(service)), service.family)


def node_port(world, service):
    """None: it needs none."""
    return 30000 + world.services.index(service) if any(c.place == "node-port" for c in service.clients) else None


def hardware(node):
    return "02:00:00:00:00:%02x" % (node + 1)


def each(pattern, *addresses):
    """A line for each family. The pattern may have {bits}."""
    return [pattern.format(*(in_family(a, family) for a in addresses), bits=BITS[family]) for family in FAMILIES]


def neighbour(node, device):
    return each("neigh replace {} lladdr %s dev %s nud permanent" % (hardware(node), device), node_address(node))


def objects(world, withdrawn):
    for node in range(world.nodes + 1):
        yield rig.node_object("n%d" % node, each("{}", node_address(node)))
    for service in world.services:
        check = "http://:%d/" % CHECK_PORT if service.backups else "none"  # a cluster has no default check
        notes = {"sluice/scheduler": service.scheduler, "sluice/health-check": check}
        port = node_port(world, service)
        yield rig.service_object(service.name, [cluster_ip(world, service)],
                                 [{"port": 80, "protocol": service.protocol, "nodePort": port}], annotations=notes,
                                 type="NodePort" if port else "ClusterIP",
                                 sessionAffinity="ClientIP" if service.affinity else "None")
        for backup, pods in (("false", service.pods), ("true", service.backups)):
            if pods:
                endpoints = [rig.endpoint(in_family(a, service.family), "n%d" % node_of(a), ready=a not in withdrawn)
                             for a in pods]
                yield rig.slice_object(service.name, [{"port": PORT, "protocol": service.protocol}], endpoints, service.family,
                                       "-" + backup, {"sluice/backup": backup})


def rules(fault, node):
    """Of the node's packet filter."""
    if fault.kind == "closed-port" and node in fault.nodes:
        yield "tcp dport %d %s" % (HEALTH_PORT, VERDICTS[fault.how])
    for address in (a for a in fault.pods if node_of(a) == node):
        for family, ip in ((4, "ip"), (6, "ip6")):
            to = "%s daddr %s th dport { %d, %d } " % (ip, in_family(address, family), PORT, CHECK_PORT)
            if fault.kind == "silence":
                yield to + "drop"
            elif fault.kind == "forgotten":
                yield to + "tcp sport %d drop" % fault.how
            elif fault.kind == "unreachable":
                yield to + "reject with icmpx host-unreachable"
            elif fault.kind == "loss" and fault.how == "syn":
                yield to + "tcp flags syn numgen inc mod 20 == 5 drop"
            elif fault.kind == "loss":
                lost = random.Random(address).sample(range(200), 2 * fault.how)
                yield to + "numgen inc mod 200 { %s } drop" % ", ".join(map(str, lost))
            elif fault.kind == "no-stranger" or fault.kind == "no-node" and node:  # a node always reaches its own pods
                source = in_family(STRANGER if fault.kind == "no-stranger" else node_address(0), family)
                yield to + "th dport %d %s saddr %s %s" % (PORT, ip, source, VERDICTS[fault.how])


class Network:
    def __init__(self, world, directory):
        self.world, self.directory, self.sluice = world, directory, rig.Daemon(directory)
        self.spaces, self.filters = {}, {}  # by a client's place, or the number of the node whose pods are there
        for name in (*range(world.nodes + 1), *LINKS, "node"):
            self.spaces[name] = rig.host(forwards=name == "node", limits_icmp=False)
        self.spaces["stranger"], self.spaces["node-port"] = self.spaces["pod"], self.spaces["outside"]
        self.wire()

    def wire(self):
        def pods_of(node):
            return [line for address in self.world.pods() if node_of(address) == node for line in each("{}", address)]

        here, own, gateways = self.spaces["node"], each("{}", node_address(0)), each("{}", "169.254.1.1")
        rig.add_bridge(here, "lan", on_link(own), "address " + hardware(0))
        for name, prefixes in LINKS.items():
            rig.link(here, name, self.spaces[name], *prefixes)
        others = (STRANGER, *MEMBERS[:max(c.members for s in self.world.services for c in s.clients)])
        # Only for sockets that ask for them.
        self.spaces["pod"].ip(line for address in others for line in each("address add {} dev eth0 preferred_lft 0", address))
        rig.link_pod(here, "pods", self.spaces[0], pods_of(0), gateways)
        here.ip(each("route add blackhole {}/{bits}", "10.244.0.0"))
        for node in range(1, self.world.nodes + 1):
            routes = each("route add {}/{bits} via {}", "10.244.%d.0" % node, node_address(node))
            rig.plug(here, "n%d" % node, self.spaces[node], on_link(each("{}", node_address(node))) + pods_of(node), own,
                     "lan", "address " + hardware(node), then=routes + neighbour(node, "lan"))
            self.spaces[node].ip(neighbour(0, "eth0"))

    def socket(self, place, family, kind):
        """Cheaper than Namespace.socket(), which first has to find the way back."""
        self.spaces[place].enter()
        made = socket.socket(socket.AF_INET if family == 4 else socket.AF_INET6, kind | socket.SOCK_NONBLOCK)
        self.spaces["node"].enter()
        return made

    def publish(self, withdrawn):
        rig.write_manifest(self.directory + "/manifests/all.json", objects(self.world, withdrawn))

    def change(self, before, now):
        """From one set of faults to another."""
        def named(faults, kind, field, how=None):
            return {x for fault in faults if fault.kind == kind and how in (None, fault.how) for x in getattr(fault, field)}

        def changes(*what):
            return ((x, x in named(now, *what)) for x in sorted(named(before, *what) ^ named(now, *what)))

        lines = ["link set n%d %s" % (node, "nomaster" if begins else "master lan") for node, begins in changes("pause", "nodes")]
        for node, begins in changes("pause", "nodes", "arp"):
            lines += each("neigh del {} dev lan", node_address(node)) if begins else neighbour(node, "lan")
        for address, begins in changes("no-route", "pods"):
            lines += each("route %s {} dev pods" % ("del" if begins else "add"), address)
        if lines:
            self.spaces["node"].ip(lines)
        for node in range(self.world.nodes + 1):
            text = "".join(rule + "\n" for fault in now for rule in rules(fault, node))
            if text != self.filters.get(node, ""):
                self.filters[node] = text
                self.spaces[node].run("nft -f -", "flush ruleset\ntable inet faults { chain in {\n"
                                      "type filter hook input priority 0\n%s}\n}\n" % text)
        if any(changes("withdrawn", "pods")):
            self.publish(named(now, "withdrawn", "pods"))

    def start(self, mode, program):
        def serves():
            assert self.sluice.is_running(), "sluice has ended"
            return self.sluice.log().count(" serve ") >= len(self.world.services)

        os.mkdir(self.directory + "/manifests")
        self.publish(())
        self.sluice.start(f"""--manifests {self.directory}/manifests --hostname-override n0 --second-try {mode}
                              --drain-sessions move
                              --cluster-cidr 10.244.0.0/16,2001:db8:244::/48 --conntrack-max-per-core 0""", program)
        until(serves, "sluice does not serve", 300, 0.5)

    def connects(self):
        """The number of TCP connections that programs in node 0 have begun."""
        with open("/proc/self/net/snmp") as f:
            names, values = (line.split() for line in f if line.startswith("Tcp:"))
        return int(values[names.index("ActiveOpens")])


def prepare():
    """Once, before all worlds."""
    run("modprobe -a " + MODULES)
    LIBC.personality(ADDR_NO_RANDOMIZE)  # or QEMU translates a program anew at each start
