"""The network of a world, sluice in it, and the faults that are not in a server or a client.

  pod, stranger 10.244.100.N ──┐
  outside       198.51.100.2 ──┼── node 0, 192.0.2.1 ── bridge ── node K, 192.0.2.1K, with its pods 10.244.K.N
  its own pods  10.244.0.N ────┘

The namespaces have no names, and end with the process, which stays in node 0. Nodes know each other's hardware address for
good: entries expire at random times, which would differ between two runs."""
import json
import os
import random
import socket
import subprocess

from rig import LIBC, Namespace, run, sysctl, until
from world import in_family, node_of

FAMILIES = (4, 6)
PORT, CHECK_PORT, HEALTH_PORT = 8080, 8081, 10256
STRANGER, MEMBERS = "10.244.100.3", ["10.244.100.%d" % n for n in range(10, 40)]
LINKS = {"pod": "10.244.100.%d", "outside": "198.51.100.%d"}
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
        yield {"apiVersion": "v1", "kind": "Node", "metadata": {"name": "n%d" % node},
               "status": {"addresses": [{"type": "InternalIP", "address": a} for a in each("{}", node_address(node))]}}
    for service in world.services:
        notes = {"sluice/scheduler": service.scheduler}
        if service.backups:
            notes["sluice/health-check"] = "http://:%d/" % CHECK_PORT
        yield {"apiVersion": "v1", "kind": "Service", "metadata": {"name": service.name, "annotations": notes},
               "spec": {"clusterIP": cluster_ip(world, service), "type": "NodePort" if node_port(world, service) else "ClusterIP",
                        "ports": [{"port": 80, "protocol": service.protocol, "nodePort": node_port(world, service)}],
                        "sessionAffinity": "ClientIP" if service.affinity else "None"}}
        for backup, pods in (("false", service.pods), ("true", service.backups)):
            if pods:
                yield {"apiVersion": "discovery.k8s.io/v1", "kind": "EndpointSlice", "addressType": "IPv%d" % service.family,
                       "metadata": {"name": service.name + "-" + backup, "annotations": {"sluice/backup": backup},
                                    "labels": {"kubernetes.io/service-name": service.name}},
                       "ports": [{"port": PORT, "protocol": service.protocol}],
                       "endpoints": [{"addresses": [in_family(a, service.family)], "nodeName": "n%d" % node_of(a),
                                      "conditions": {"ready": a not in withdrawn}} for a in pods]}


def rules(fault, node):
    """Of the node's packet filter."""
    if fault.kind == "closed-port" and node in fault.nodes:
        yield "tcp dport %d %s" % (HEALTH_PORT, VERDICTS[fault.how])
    for address in (a for a in fault.pods if node_of(a) == node):
        for family, ip in ((4, "ip"), (6, "ip6")):
            to = "%s daddr %s th dport { %d, %d } " % (ip, in_family(address, family), PORT, CHECK_PORT)
            if fault.kind == "silence":
                yield to + "drop"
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
        self.world, self.directory, self.sluice = world, directory, None
        self.spaces, self.filters = {}, {}  # by a client's place, or the number of the node whose pods are there
        for name in (*range(world.nodes + 1), *LINKS, "node"):
            self.spaces[name] = Namespace.new()
            for key in ("ipv4/conf/all/rp_filter", "ipv4/conf/default/rp_filter", "ipv4/icmp_ratelimit", "ipv6/icmp/ratelimit",
                        "ipv6/conf/default/accept_dad", "ipv6/conf/default/router_solicitations"):
                sysctl(key, 0)
        sysctl("ipv4/ip_forward", 1)
        sysctl("ipv6/conf/all/forwarding", 1)
        self.spaces["stranger"], self.spaces["node-port"] = self.spaces["pod"], self.spaces["outside"]
        self.wire()

    def wire(self):
        def link(name, device, peer=""):
            here.append("link add %s type veth peer name eth0 %s netns %s" % (device, peer, self.spaces[name].path))
            there[name] = ["link set lo up", "link set eth0 up"]

        there, here = {}, ["link set lo up", "link add lan up address %s type bridge mcast_snooping 0" % hardware(0),
                           *each("address add {}/{bits} dev lan", node_address(0))]
        for name, net in LINKS.items():
            link(name, name + " up")
            here += each("address add {}/{bits} dev " + name, net % 1)
            there[name] += each("address add {}/{bits} dev eth0", net % 2) + each("route add default via {}", net % 1)
        for address in (STRANGER, *MEMBERS[:max(c.members for s in self.world.services for c in s.clients)]):
            there["pod"] += each("address add {} dev eth0 preferred_lft 0", address)  # only for sockets that ask for it
        link(0, "pods up")
        here += each("address add {} dev pods", "169.254.1.1") + each("route add blackhole {}/{bits}", "10.244.0.0")
        there[0] += each("route add default via {} dev eth0 onlink", "169.254.1.1")
        for node in range(1, self.world.nodes + 1):
            link(node, "n%d up master lan" % node, "address " + hardware(node))
            here += each("route add {}/{bits} via {}", "10.244.%d.0" % node, node_address(node)) + neighbour(node, "lan")
            there[node] += each("address add {}/{bits} dev eth0", node_address(node)) + neighbour(0, "eth0")
            there[node] += each("route add default via {}", node_address(0))
        for address in self.world.pods():
            there[node_of(address)] += each("address add {} dev eth0", address)
            here += each("route add {} dev pods", address) * (node_of(address) == 0)
        for name, lines in {"node": here, **there}.items():
            self.spaces[name].ip(lines)

    def socket(self, place, family, kind):
        """Cheaper than Namespace.socket(), which first has to find the way back."""
        self.spaces[place].enter()
        made = socket.socket(socket.AF_INET if family == 4 else socket.AF_INET6, kind | socket.SOCK_NONBLOCK)
        self.spaces["node"].enter()
        return made

    def publish(self, withdrawn):
        with open(self.directory + "/new", "w") as f:
            json.dump({"apiVersion": "v1", "kind": "List", "items": list(objects(self.world, withdrawn))}, f)
        os.rename(self.directory + "/new", self.directory + "/manifests/all.json")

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

    def start(self, mode):
        def serves():
            assert self.sluice.poll() is None, "sluice has ended"
            return self.log().count(" serve ") >= len(self.world.services)

        os.mkdir(self.directory + "/manifests")
        self.publish(())
        line = f"""run --manifests {self.directory}/manifests --run-dir {self.directory}/run --hostname-override n0
                   --cluster-cidr 10.244.0.0/16,2001:db8:244::/48 --conntrack-max-per-core 0 --second-try {mode}"""
        with open(self.directory + "/log", "w") as log:
            self.sluice = subprocess.Popen([os.environ["SLUICE"], *line.split()], stdout=log, stderr=log)
        until(serves, "sluice does not serve", 300, 0.5)

    def log(self):
        with open(self.directory + "/log") as f:
            return f.read()

    def status(self):
        """What `sluice status -o json` prints, without the cost of a process."""
        with socket.socket(socket.AF_UNIX) as s:
            s.connect(self.directory + "/run/sluice.sock")
            s.sendall(b"GET /v1/status HTTP/1.0\r\n\r\n")
            return json.loads(s.makefile("rb").read().partition(b"\r\n\r\n")[2])

    def connects(self):
        """The number of TCP connections that programs in node 0 have begun."""
        with open("/proc/self/net/snmp") as f:
            names, values = (line.split() for line in f if line.startswith("Tcp:"))
        return int(values[names.index("ActiveOpens")])

    def stop(self):
        if self.sluice:
            self.sluice.kill()
            self.sluice.wait()


def prepare():
    """Once, before all worlds."""
    run("modprobe -a " + MODULES)
    LIBC.personality(ADDR_NO_RANDOMIZE)  # or QEMU translates a program anew at each start
