#!/usr/bin/python3 -B
"""matrix.py [-l] [-q|-m] [NAME...]: sluice beside the rules of network plugins. Each case calls every kind of Service from
every client, with the backend in every place, by IPv4 and IPv6, TCP and UDP. -l lists the cases, -q selects those of
make test, -m the others. Needs root and IPVS; SLUICE names the program. SEED chooses other marks."""
import collections
import itertools
import os
import random
import re
import sys

import rig
import rules
from node import BACKENDS, FAMILIES, GATEWAY, KINDS, NODE, OUTSIDE, PODS, PROTOCOLS, TARGET_PORT, TUNNEL, VXLAN_PORT
from node import Call, Node
from rig import run, sysctl

Case = collections.namedtuple("Case", "plugin mode masquerade_all bit steered", defaults=[False])
PLUGINS = {"marks": None, "calico": rules.calico, "calico-host-policy": rules.calico_host_policy, "flannel": rules.flannel,
           "kube-router": rules.kube_router, "calico-nftables": rules.calico}
CASES = {"%s-%s%s" % (plugin, mode, "-masquerade-all" * everybody): Case(plugin, mode, everybody, 14)
         for plugin in PLUGINS for mode in ("address", "route") for everybody in (False, True)
         if not (everybody and plugin == "calico-nftables")}
CASES["marks-another-masquerade-bit"] = Case("marks", "address", False, 31)
# In a cluster, load balancer addresses are steered. The cases above have manifests, and bind them.
CASES.update({plugin + "-steered": Case(plugin, "address", False, 14, True) for plugin in PLUGINS})
CASES["calico-route-steered"] = Case("calico", "route", False, 14, True)
QUICK = ("marks-address", "calico-route")
SEED = int(os.environ.get("SEED", 1))


def connects(case, call):
    if call.client == "outside":
        return call.place == "here" or not call.kind.endswith("local")
    if call.client == "node":
        return case.plugin != "calico-host-policy" or call.place != "there"
    if call.client == "stranger":
        return call.place != "here"
    if call.client == "listed":
        return case.plugin != "kube-router" or not call.kind.startswith("balancer")
    return call.client == "free"


def sources(case, call):
    """The addresses that the backend may see."""
    masqueraded = (call.client == "node" or call.kind in ("node-port", "balancer") or
                   (call.kind == "cluster-ip" if call.client == "outside" else case.masquerade_all and call.kind != "direct") or
                   call.place == "host" and case.plugin != "marks")  # by the plugin
    return [a[call.family] for a in ((NODE, TUNNEL, GATEWAY) if masqueraded else (PODS.get(call.client, OUTSIDE),))]


def describe(call):
    return "%s to %s, backend %s, IPv%d %s" % call


def matrix(node, clients, kinds):
    return node.number(itertools.starmap(Call, itertools.product(clients, kinds, BACKENDS, FAMILIES, PROTOCOLS)))


def wrong_connections(node, case, calls):
    allowed = {port for port, call in calls.items() if connects(case, call)}
    seen = node.dial(calls, allowed)
    for port, call in calls.items():
        if port not in allowed:
            if port in seen:
                yield describe(call) + ": is forbidden, but arrives"
        elif port not in seen:
            yield describe(call) + ": no answer"
        elif seen[port] not in sources(case, call):
            yield "%s: arrives from %s" % (describe(call), seen[port])


def wrong_policy(node, case):
    rules.load(PLUGINS[case.plugin], nftables=case.plugin == "calico-nftables")
    pods = ["free"] if case.plugin == "flannel" else [pod for pod in PODS if pod != "backend"]
    yield from wrong_connections(node, case, matrix(node, pods + ["node", "outside"], KINDS))


def wrong_marks(node, case):
    """Another program gives each connection a packet mark, a connection mark and a priority before sluice's first chain,
    and notes what each packet has, in both directions, after the last one."""
    # Older versions of sluice took every mark with the first byte 0x5c for their own.
    once_ours = {**matrix(node, ["free", "node", "outside"], KINDS), **matrix(node, ["free", "node"], ["direct"])}
    calls = {**once_ours, **matrix(node, ["free", "node", "outside"], KINDS)}
    chance, given = random.Random(SEED), {}
    for port in calls:
        values = [chance.choice((0, 0x80, 0xffffffff, chance.getrandbits(32), chance.getrandbits(32))) for _ in range(3)]
        if port in once_ours:
            values[0] = 0x5c000000 | chance.getrandbits(24)
        given[port] = values[0] & ~(1 << case.bit), values[1], values[2]
    marks, ct_marks, priorities = (", ".join("%d: %s" % (port, spell(values[i])) for port, values in given.items())
                                   for i, spell in enumerate((hex, hex, lambda v: '"%x:%x"' % divmod(v, 0x10000))))
    client_port = "meta l4proto { tcp, udp } ct original proto-src"
    sysctl("ipv4/ip_forward_update_priority", 0)
    # A request passes the hook output once more after IPVS, then with the target port.
    run("nft -f -", f"""table inet other {{
        map marks {{ type inet_service: mark; elements = {{ {marks} }}; }}
        map ct-marks {{ type inet_service: mark; elements = {{ {ct_marks} }}; }}
        map priorities {{ type inet_service: classid; elements = {{ {priorities} }}; }}
        set found {{ type inet_service . mark . mark . classid; flags dynamic; size 65535; }}
        chain give {{
            {client_port} != {min(calls)}-{max(calls)} return
            ct state new ct mark set th sport map @ct-marks
            meta l4proto {{ tcp, udp }} meta mark set ct original proto-src map @marks
            meta l4proto {{ tcp, udp }} meta priority set ct original proto-src map @priorities
        }}
        chain note {{
            {client_port} {min(calls)}-{max(calls)} add @found {{ ct original proto-src . meta mark . ct mark . meta priority }}
        }}
        chain prerouting {{ type filter hook prerouting priority -199; jump give; }}
        chain output {{ type filter hook output priority -199; th dport != {TARGET_PORT} jump give; }}
        chain input {{ type filter hook input priority 1000; jump note; }}
        chain postrouting {{ type filter hook postrouting priority 1000; jump note; }}
    }}""")
    yield from wrong_connections(node, case, calls)
    found = collections.defaultdict(set)
    for port, mark, ct_mark, priority in re.findall(r"(\d+) \. (\w+) \. (\w+) \. ([\w:]+)", run("nft list set inet other found")):
        major, minor = {"none": "0:0", "root": "ffff:ffff"}.get(priority, priority).split(":")
        found[int(port)].add((int(mark, 16) & ~(1 << case.bit), int(ct_mark, 16), int(major, 16) << 16 | int(minor, 16)))
    for port, call in calls.items():
        if found[port] != ({given[port]} if connects(case, call) else set()):
            yield "%s: mark, connection mark and priority %s became %s" % (
                describe(call), "%#x %#x %#x" % given[port], ", ".join("%#x %#x %#x" % v for v in found[port]) or "nothing")


def wrong_results(node, case):
    node.start("--bind-mode %s --masquerade-all=%s --iptables-masquerade-bit %d" %
               (case.mode, str(case.masquerade_all).lower(), case.bit), case.steered)
    # An outer packet inherits the mark of the inner one. With the bit it would be masqueraded itself.
    run("nft -f -", f"""table ip tunnel {{ chain outer {{
        type filter hook output priority -400
        udp dport {VXLAN_PORT} counter meta mark & {1 << case.bit} != 0 counter
    }}; }}""")
    node.await_served()
    yield from wrong_marks(node, case) if case.plugin == "marks" else wrong_policy(node, case)
    packets, marked = map(int, re.findall(r"packets (\d+)", run("nft list table ip tunnel")))
    if marked or not packets:
        yield "%d of the tunnel's %d outer packets have the masquerade bit" % (marked, packets)


def passes(name):
    def check(node):
        wrong = list(wrong_results(node, case))
        shown = wrong if len(wrong) <= 40 else wrong[:30] + ["%d more" % (len(wrong) - 40)] + wrong[-10:]
        assert not wrong, "\n     ".join(["", *shown])

    case = CASES[name]
    return rig.play(name, lambda folder: Node(folder, bridge=case.plugin in ("flannel", "kube-router")), check)


if __name__ == "__main__":
    sys.exit(rig.main(__doc__, CASES, passes, QUICK))
