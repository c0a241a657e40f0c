"""A node with sluice, its pods, and two machines behind a router that passes only small packets. IPv4 and IPv6.

  pod  10.244.0.2 ──┐                                            ┌── there   10.244.1.10   a pod of another node
                    ├── node 192.0.2.1 ──── 192.0.2.2 router ────┤
  here 10.244.0.3 ──┘                                   MTU 1300 └── outside 198.51.100.7

The namespaces have no names, and end with the process."""
import socket
import subprocess
import time

import rig
from rig import FAMILIES, both, run, sysctl

PROTOCOLS = ("tcp", "udp", "sctp")
CLIENTS = ("pod", "here", "node", "outside")
BACKENDS = ("here", "there", "node")
WAYS = ("cluster-ip", "other-port", "node-port", "balancer", "node-port-local", "balancer-local")
TARGET_PORT, SPARE_PORT = 8080, 8081
START_S = 120  # on the slowest machine
SPREAD_BALANCER = "203.0.113.30"  # of a Service with the policy Local, and backends on two nodes
OPTIONS = """--hostname-override node --cluster-cidr 10.244.0.0/16,2001:db8:a::/48
             --nodeport-addresses 192.0.2.0/24,2001:db8:1::/64"""

ADDRESS = {"pod": both("10.244.0.2", "2001:db8:a::2"), "here": both("10.244.0.3", "2001:db8:a::3"),
           "there": both("10.244.1.10", "2001:db8:a:1::10"), "outside": both("198.51.100.7", "2001:db8:3::7"),
           "node": both("192.0.2.1", "2001:db8:1::1"), "router": both("192.0.2.2", "2001:db8:1::2")}
GATEWAY = {"pod": both("10.244.0.1", "2001:db8:a::1"), "there": both("10.244.1.1", "2001:db8:a:1::1"),
           "outside": both("198.51.100.1", "2001:db8:3::1")}
GATEWAY["here"] = GATEWAY["pod"]
LINK_BITS = both(24, 64)


def service_of(backend, local):
    """Cluster IPs, load balancer addresses and node port."""
    n = 10 * (1 + local) + BACKENDS.index(backend)
    return both("10.96.0.%d" % n, "2001:db8:5::%d" % n), both("203.0.113.%d" % n, "2001:db8:2::%d" % n), 30000 + n


def destination(way, backend, family):
    """Besides WAYS: "direct" is the port that the Services lead to, and "spare" another port of the backend.
    "forwarded" is a port of the node that only a set-up's nat rule leads anywhere."""
    if way in ("direct", "spare"):
        return ADDRESS[backend][family], TARGET_PORT if way == "direct" else SPARE_PORT
    cluster_ip, balancer, node_port = service_of(backend, way.endswith("local"))
    if way == "forwarded":
        return ADDRESS["node"][family], 2000 + BACKENDS.index(backend)
    if way.startswith("node-port"):
        return ADDRESS["node"][family], node_port
    return (balancer if way.startswith("balancer") else cluster_ip)[family], 81 if way == "other-port" else 80


def objects():
    yield rig.service_object("spread", ["10.96.0.30"], [{"port": 80, "protocol": "TCP"}], [SPREAD_BALANCER],
                             type="LoadBalancer", externalTrafficPolicy="Local")
    yield rig.slice_object("spread", [{"name": "", "protocol": "TCP", "port": TARGET_PORT}],
                           [rig.endpoint(ADDRESS["here"][4], "node"), rig.endpoint(ADDRESS["there"][4], "far")])
    for backend, local in ((b, local) for b in BACKENDS for local in (False, True)):
        name = backend + "-local" * local
        cluster_ip, balancer, node_port = service_of(backend, local)
        ports = rig.named_ports(PROTOCOLS, 80, nodePort=node_port)
        ports += [{"name": p + "2", "protocol": p.upper(), "port": 81} for p in PROTOCOLS]
        yield rig.service_object(name, cluster_ip.values(), ports, balancer.values(), type="LoadBalancer",
                                 externalTrafficPolicy="Local" if local else "Cluster")
        targets = [{"name": p["name"], "protocol": p["protocol"], "port": TARGET_PORT} for p in ports]
        for family in FAMILIES:
            pod = rig.endpoint(ADDRESS[backend][family], "far" if backend == "there" else "node")
            yield rig.slice_object(name, targets, [pod], family, "-%d" % family)


def addresses(verb, device, address, bits=both(32, 128)):
    return rig.address_lines(device, ("%s/%d" % (address[f], bits[f]) for f in FAMILIES), verb)


def uplink(me, other):
    return addresses("add", "eth0", ADDRESS[me], LINK_BITS) + ["route replace default via " + ADDRESS[other][f] for f in FAMILIES]


class Network:
    """The process stays in the node."""

    def __init__(self, directory):
        self.folder, self.sluice, self.last_port = directory, rig.Daemon(directory), 11000
        self.spaces = {name: rig.host(forwards=name in ("router", "node"), limits_icmp=False)
                       for name in ("pod", "here", "there", "outside", "router", "node")}
        self.wire()
        self.api = rig.Api()
        self.api.put_node("node", ADDRESS["node"].values())

    def inside(self, name):
        return self.spaces[name].entered()

    def ip(self, name, lines):
        self.spaces[name].ip(lines)

    def wire(self):
        rig.plug(self.spaces["node"], "eth0", self.spaces["router"], rig.on_link(ADDRESS["router"].values()),
                 ADDRESS["node"].values(), then=uplink("node", "router"))
        for name, gateway in GATEWAY.items():
            owner, mtu = ("node", "") if name in ("pod", "here") else ("router", "mtu lock 1300")
            rig.link_pod(self.spaces[owner], "to-" + name, self.spaces[name], ADDRESS[name].values(), gateway.values(), mtu)

    def socket(self, name, family, protocol):
        with self.inside(name):
            s = socket.socket(socket.AF_INET if family == 4 else socket.AF_INET6,
                              socket.SOCK_DGRAM if protocol == "udp" else socket.SOCK_STREAM,
                              socket.IPPROTO_SCTP if protocol == "sctp" else 0)
        s.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        return s

    def new_port(self):
        self.last_port += 1
        return self.last_port

    def narrow_route(self):
        """To the pod of another node, as with an overlay network."""
        self.ip("node", ["route add %s via %s mtu lock 1280" % (ADDRESS["there"][f], ADDRESS["router"][f]) for f in FAMILIES])

    def masquerade_pods(self):
        """As network plugins do with what pods send to the outside."""
        for tool, pods in ("iptables", "10.244.0.0/16"), ("ip6tables", "2001:db8:a::/48"):
            run(f"{tool} -t nat -A POSTROUTING -s {pods} ! -d {pods} -j MASQUERADE")

    def forget_mtus(self, names):
        for name in names:
            with self.inside(name):
                sysctl("ipv4/route/flush", 1)
                run("ip -6 route flush cache")

    def start(self, options):
        self.api.put(*objects())
        self.launch(options)
        self.await_served()

    def launch(self, options, program=None):
        """Ends the sluice that runs."""
        self.sluice.stop()
        self.sluice.start(f"{self.api.options} {OPTIONS} {options}", program)

    def launch_kube_proxy(self, program, options):
        """Returns when it has written the rules of both families."""
        def has_synced():
            assert self.sluice.is_running(), self.sluice.log()[-2000:]
            return self.sluice.log().count("yncProxyRules complete") >= 2

        run("modprobe nf_conntrack")
        self.sluice.launch([program, *f"{self.api.options} {OPTIONS} --conntrack-max-per-core 0 -v 4 {options}".split()])
        rig.until(has_synced, lambda: "kube-proxy does not serve:\n" + self.sluice.log()[-2000:], START_S, 1)

    def await_served(self):
        """Until the packet filter has each way, and the pod that may reach itself."""
        keys = {"%s . %d . %d" % (address, number, port) for way in WAYS for backend in BACKENDS for family in FAMILIES
                for address, port in [destination(way, backend, family)] for number in (6, 17, 132)}
        keys |= {"%s . %s" % (address, address) for address in ADDRESS["here"].values()}
        end, text = time.monotonic() + START_S, ""
        while missing := [key for key in keys if key not in text]:
            assert self.sluice.is_running() and time.monotonic() < end, "sluice does not serve " + missing[0]
            time.sleep(0.2)
            text = subprocess.run("nft -p list table inet sluice".split(), text=True, capture_output=True).stdout

    def stop(self):
        self.sluice.stop()
        self.api.stop()
        # Linux 5.10 never frees a namespace in which IPVS has a route to a local IPv6 address that is gone. This drops the route.
        self.ip("node", ["link set lo down"])
