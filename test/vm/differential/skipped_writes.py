#!/usr/bin/python3 -B
"""A kernel that skips one of the packet filter's writes: traffic goes on where it can, and `status` names the kernel.
skip_writes.c makes the running kernel skip them.

    skipped_writes.py [-l | -q | -m] [CASE…]    as root on a kernel with IPVS; SLUICE names the program in its build folder"""
import json
import os
import re
import signal
import socket
import struct
import sys
import time

import balancers
import direct_routing
import director_talks as talks
import network
import rig
from balancers import CLUSTER_IP, ROUTED
from director_network import PORT, address
from director_table import stateful_firewall

SKIPPER = os.path.join(os.path.dirname(os.environ.get("SLUICE", "")), "../test/vm/libskip_writes.so")
IP_HEADER, TRANSPORT_HEADER = 1, 2
SOURCE, DESTINATION = ({4: (IP_HEADER, v4), 6: (IP_HEADER, v6)} for v4, v6 in ((12, 8), (16, 24)))
SOURCE_PORT, ACK_NUMBER, FLAGS, URGENT_POINTER = ((TRANSPORT_HEADER, offset) for offset in (0, 8, 13, 18))
SYN, FIN_ACK = 0x02, 0x11


def skip(world, field, chain="*"):
    """From the next start of sluice on."""
    start = world.sluice.launch
    world.sluice.launch = lambda words: start(["env", "LD_PRELOAD=" + SKIPPER, "SKIP_WRITES=%s %d %d" % (chain, *field), *words])


def reports(world):
    """The problems of skipped writes, by object."""
    problems = json.loads(world.sluice.command("status -o json").stdout)["problems"]
    return {problem["object"]: problem for problem in problems if f"Linux {os.uname().release} skips" in problem["text"]}


def expect_report(world, name):
    found = reports(world)
    assert list(found) == [name], found
    assert "previous kernel" in found[name]["advice"], found
    assert world.sluice.command("status --brief").returncode == 1, world.sluice.says("status --brief")


# ---- a director ----

def open_and_close(net):
    conns = direct_routing.open_at_both_servers(net)
    rig.run("conntrack -F")  # as after a long pause
    for conn in conns:
        direct_routing.close_in_order(conn)
    time.sleep(1)
    assert "ESTABLISHED" not in rig.run("ipvsadm -Lnc")


def direct_routing_passes_a_firewall(net, field=FLAGS):
    skip(net, field)
    stateful_firewall(ports="", first="tcp dport 80 tcp flags syn ct state untracked counter\n"
                      "tcp dport 80 tcp flags fin ct state untracked counter")
    direct_routing.move(net)
    assert not reports(net)
    open_and_close(net)
    rules = rig.run("nft list chain inet operator input")
    assert net.tracking == "off" or "packets 0" not in rules, rules
    expect_report(net, "TCP flags")
    assert "skips the rule" in net.sluice.says("doctor --bind-mode=vrrp")


def also_if_only_the_pointer_stays(net):
    direct_routing_passes_a_firewall(net, URGENT_POINTER)


def also_without_connection_tracking(net):
    net.tracking = "off"
    direct_routing_passes_a_firewall(net)


def the_advised_firewall_passes_direct_routing(net):
    skip(net, FLAGS)
    stateful_firewall("ct state new")
    direct_routing.move(net)
    assert not talks.result(net, direct_routing.CASES[0])
    assert "accept the state untracked" in reports(net)["TCP flags"]["advice"]
    rig.run("nft delete table inet operator")
    stateful_firewall("ct state new,untracked")
    open_and_close(net)


def send_odd_packets(net):
    """Headers that are cut off, and later fragments whose data look like a header."""
    vip = address("DR", 4)
    with net.spaces["outside"].socket(socket.AF_INET, socket.SOCK_RAW, socket.IPPROTO_RAW) as raw:
        for flags in SYN, FIN_ACK:
            header = struct.pack("!HHIIBBHHH", 4000, PORT, 1, 1, 5 << 4, flags, 1000, 0, 0)
            for fragment_offset, data in (0, header[:14]), (0, header[:19]), (3, header):
                ip = struct.pack("!BBHHHBBHI", 0x45, 0, 0, 7, fragment_offset, 64, socket.IPPROTO_TCP, 0, 0)
                raw.sendto(ip + socket.inet_aton(vip) + data, (vip, 0))
    time.sleep(0.5)


def no_client_can_cause_the_problem(net):
    direct_routing.move(net)
    send_odd_packets(net)
    open_and_close(net)
    assert not reports(net)


def nor_without_any_conntrack(net):
    """Then nothing reassembles fragments."""
    net.tracking = "off"
    rig.run("nft flush ruleset")
    direct_routing.move(net)
    send_odd_packets(net)
    assert not reports(net)


# ---- a node of a cluster ----

def replies_arrive(w, field, family, protocol, backend="there", answer="there"):
    skip(w, field, "restore-source")
    w.begin(backend=backend)
    assert not reports(w)
    balancers.expect(w.call("outside", ROUTED[family], 80, protocol), answer, protocol)
    expect_report(w, "replies")


def replies_of_tcp_keep_their_port(w):
    replies_arrive(w, SOURCE_PORT, 4, "tcp")


def replies_of_udp_keep_their_address(w):
    replies_arrive(w, SOURCE[6], 6, "udp")


def replies_of_sctp_keep_their_address(w):
    """A refusal, because a handshake has packets that are too large for skip_writes.c."""
    replies_arrive(w, SOURCE[4], 4, "sctp", "pod", "ECONNREFUSED")


def a_refused_client_gets_its_second_try(w):
    skip(w, ACK_NUMBER)
    w.begin()
    pods = [rig.endpoint(network.ADDRESS[name][4]) for name in ("there", "pod")]  # nothing listens at the second
    w.api.put(rig.slice_object("web", rig.named_ports(["tcp"], network.TARGET_PORT), pods, 4, "-4"))
    time.sleep(1)
    for _ in range(4):
        balancers.expect(w.call("here", CLUSTER_IP[4]), "there", "beside a refusing backend")
    expect_report(w, "second try")


def steering_is_reported(w, field, chain, client, family):
    skip(w, field, chain)
    w.begin()
    w.call(client, ROUTED[family])
    expect_report(w, "steering")


def a_packet_misses_the_anchor(w):
    steering_is_reported(w, DESTINATION[4], "to-anchor", "outside", 4)


def a_packet_stays_at_the_anchor(w):
    steering_is_reported(w, DESTINATION[6], "from-anchor", "outside", 6)


def a_packet_keeps_its_route(w):
    steering_is_reported(w, SOURCE[4], "steer-behind-ipvs", "node", 4)


def this_kernel_skips_nothing(w):
    """Apart from "don't fragment", for which sluice has a substitute."""
    w.begin()
    w.expect_calls("there", ("outside", *balancers.INSIDE), ROUTED, protocols=network.PROTOCOLS)
    with w.open("pod", balancers.ANCHOR[4], "tcp") as client, w.socket("pod", 4, "udp") as datagrams:
        client.settimeout(1)
        client.connect_ex((balancers.ANCHOR[4], 80))
        rig.run("nft -f -", "table inet other { chain raw { type filter hook prerouting priority raw; udp dport 9 notrack; }; }")
        datagrams.sendto(b"?", (balancers.ANCHOR[4], 9))
    assert not reports(w)


def other_counters_do_not_count(w):
    """The rule that resets a stray packet of the node has one, in a chain that also writes."""
    w.begin()
    with w.connect("node", ROUTED[4]) as stray:
        balancers.expect(balancers.ask(stray), "there", "at first")
        w.sluice.process.send_signal(signal.SIGSTOP)
        rig.run("conntrack -F")
        rig.run(f"ipvsadm -D -t {ROUTED[4]}:80")
        balancers.expect(balancers.ask(stray), "ECONNRESET", "without an entry")
        w.sluice.process.send_signal(signal.SIGCONT)
    assert re.search("packets [1-9].*a stray", rig.run("nft list chain inet sluice steer-behind-ipvs"))
    assert not reports(w)


def a_large_packet_to_the_anchor_does_not_count(w):
    w.narrow_route()
    w.begin("--ipvs-sync-period 1s")
    with w.socket("pod", 4, "udp") as datagrams:
        for size in range(1260, 1460, 20):
            datagrams.sendto(bytes(size), (balancers.ANCHOR[4], 9))
    assert not reports(w)


DIRECTOR = rig.by_name(direct_routing_passes_a_firewall, also_if_only_the_pointer_stays, also_without_connection_tracking,
                       the_advised_firewall_passes_direct_routing, no_client_can_cause_the_problem, nor_without_any_conntrack)
CLUSTER = rig.by_name(replies_of_tcp_keep_their_port, replies_of_udp_keep_their_address, replies_of_sctp_keep_their_address,
                      a_refused_client_gets_its_second_try, a_packet_misses_the_anchor, a_packet_stays_at_the_anchor,
                      a_packet_keeps_its_route, this_kernel_skips_nothing, other_counters_do_not_count,
                      a_large_packet_to_the_anchor_does_not_count)
QUICK = rig.by_name(direct_routing_passes_a_firewall, no_client_can_cause_the_problem, a_refused_client_gets_its_second_try,
                    other_counters_do_not_count)


def passes(name):
    if name in DIRECTOR:
        return rig.play(name, direct_routing.with_keepalived, DIRECTOR[name])
    return rig.play(name, balancers.World, CLUSTER[name])


if __name__ == "__main__":
    sys.exit(rig.main(__doc__, [*DIRECTOR, *CLUSTER], passes, QUICK))
