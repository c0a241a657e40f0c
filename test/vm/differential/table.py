"""Set-ups of a node, and the conversations that switch.py has in each. oracle.py has those of the plain one.

A new set-up is a function that changes the network before any proxy starts, below a line that lists its conversations."""
import collections
import itertools

import habits
import network
import pauses
import rig
import talks
from network import ADDRESS, FAMILIES, run, sysctl
from talks import Case
from ufw import Ufw

BALANCERS = rig.both("203.0.113.0/24", "2001:db8:2::/64")

# The same with both proxies only because a load balancer's address is not local.
NOT_BOUND = [
    Case(habits.nat_rule, ("other port", -100), "balancer", "tcp", 4, "outside", "here"),
    Case(habits.other_port, None, "balancer", "tcp", 4, "pod", "here"),
]
# Other programs' settings, and remedies of the docs, with which both proxies do the same. doctor must find no problem.
HARMLESS = [
    Case(habits.nat_rule, ("any local address", -100), "cluster-ip", "tcp", 4, "pod", "here"),
    Case(habits.nat_rule, ("any local address", -100), "balancer", "udp", 6, "outside", "here"),
    Case(habits.nat_rule, ("other port", -100), "node-port", "tcp", 4, "outside", "here"),
    Case(habits.nat_rule, ("address", -110), "cluster-ip", "udp", 4, "pod", "here"),
    Case(habits.nat_rule, ("address", -110), "cluster-ip", "tcp", 6, "node", "here"),
    Case(habits.nat_rule, ("other port", -110), "balancer", "tcp", 4, "outside", "here"),
    Case(habits.source_nat, None, "cluster-ip", "tcp", 4, "pod", "there"),
    Case(habits.source_nat, None, "cluster-ip", "udp", 6, "pod", "here"),
    Case(habits.policy_routing, ("source", "default route"), "cluster-ip", "tcp", 4, "pod", "there"),
    Case(habits.policy_routing, ("iif, and lo", "none"), "cluster-ip", "tcp", 4, "pod", "there"),
    Case(habits.policy_routing, ("iif, and lo", "default route"), "cluster-ip", "tcp", 6, "pod", "there"),
    Case(habits.ftp, None, "balancer", "tcp", 4, "outside", "here"),
    Case(habits.ipsec, True, "cluster-ip", "tcp", 4, "node", "there"),
    Case(habits.ipsec, True, "node-port", "udp", 4, "node", "there"),
]


def sources():
    """Each way, client and backend from a low and a high port. Protocols and families take turns."""
    turns = itertools.cycle([*itertools.product(network.PROTOCOLS, network.FAMILIES), ("udp", 4)])
    places = itertools.product(network.WAYS, network.CLIENTS, network.BACKENDS, ("low", "high"))
    cases = (Case(habits.seen, kind, way, *next(turns), client, backend) for way, client, backend, kind in places)
    return [case for case in cases if talks.is_possible(case)]


SetUp = collections.namedtuple("SetUp", "prepare cases options")  # options: of kube-proxy, and so of sluice
SETUPS = {}


def setup(*cases, options=""):
    def enter(prepare):
        SETUPS[prepare.__name__.replace("_", "-")] = SetUp(prepare, cases, options)

    return enter


def each(talk, details=(None,), ways=("balancer", "balancer-local"), protocols=("tcp", "udp"), families=FAMILIES,
         clients=("outside", "pod"), backends=("here",)):
    cases = (Case(talk, *rest) for rest in itertools.product(details, ways, protocols, families, clients, backends))
    return filter(talks.is_possible, cases)


def calls(**where):
    return each(talks.upload, [100], **where)


@setup(*sources(), *NOT_BOUND, *HARMLESS, *each(habits.from_the_address, ways=["balancer"], protocols=["tcp"], clients=["pod"]))
def plain(net):
    pass


# Both sides of each timeout. UDP has the kernel's: 30 and 120 seconds in conntrack, and 300 in IPVS,
# whose timers can be half a minute late.
@setup(*each(pauses.pause, itertools.product((20, 40, 110, 130, 290, 340), ("client", "server")), clients=["outside"]),
       *each(pauses.pause, itertools.product((40, 130, 340), ("client", "server")), ["cluster-ip"], clients=["pod"]),
       options=f"--conntrack-tcp-timeout-established {pauses.CONNTRACK_TCP_S}s --ipvs-tcp-timeout {pauses.IPVS_TCP_S}s")
def pauses_and_a_plugin(net):
    net.masquerade_pods()


@setup(*calls(), *calls(ways=["cluster-ip", "node-port"]))
def ufw(net):
    firewall = Ufw(net.folder)
    for line in "default allow routed", "allow 80", "allow 30000:32767/tcp", "allow 30000:32767/udp":
        firewall.say(line)


@setup(*each(talks.upload, (1400, 4000), ["balancer", "cluster-ip"], clients=["pod"], backends=["there"]))
def overlay(net):
    net.narrow_route()


@setup(*calls(families=[4], clients=["outside"]))
def only_nodes_answer_arp(net):
    net.ip("router", ["route add %s dev eth0" % BALANCERS[4]])
    with net.inside("router"):
        sysctl("ipv4/neigh/eth0/base_reachable_time", 5)


@setup(*calls(ways=["forwarded"], families=[4], clients=["outside"]))
def port_forward(net):
    port, to = network.destination("forwarded", "here", 4)[1], habits.endpoint(*network.destination("balancer", "here", 4))
    for protocol in "tcp", "udp":
        run(f"iptables -t nat -A PREROUTING -d {ADDRESS['node'][4]} -p {protocol} --dport {port} -j DNAT --to {to}")


@setup(*calls(families=[4], clients=["outside"]))
def second_uplink(net):
    """With strict rp_filter. It is the default route for packets from the load balancer's addresses."""
    net.ip("node", [f"link add eth1 up type veth peer name eth1 netns {net.spaces['router'].path}",
                    "address add 172.16.0.2/24 dev eth1", "route add default via 172.16.0.1 table 100",
                    f"rule add from {BALANCERS[4]} lookup 100", "rule add lookup main suppress_prefixlength 0"])
    net.ip("router", ["link set eth1 up", "address add 172.16.0.1/24 dev eth1", f"route add {BALANCERS[4]} via 172.16.0.2"])
    sysctl("ipv4/conf/eth1/rp_filter", 1)


@setup(*calls(clients=["outside", "pod", "node"]))
def no_route(net):
    """As with BGP, where the node announces the range."""
    net.ip("node", ["route add blackhole " + BALANCERS[f] for f in FAMILIES])


@setup(*calls(ways=["balancer-local"], clients=["outside"]))
def no_tracking(net):
    for tool, family in ("iptables", 4), ("ip6tables", 6):
        run(f"{tool} -t raw -A PREROUTING -d {BALANCERS[family]} -j NOTRACK")
