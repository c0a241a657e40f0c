#!/usr/bin/python3 -B
"""Direct routing and tunnels behind a stateful firewall, where sluice has to do better than keepalived: IPVS must see each
connection close, or a wait takes 15 minutes. keepalived.py compares the rest.

    direct_routing.py [-l | -q | -m] [CASE…]    as root on a kernel with IPVS; SLUICE names the program"""
import itertools
import signal
import socket
import subprocess
import sys
import threading
import time

import director_talks as talks
import rig
from director_network import PORT, Network, Virtual, address, addresses
from director_table import DIRECT, iptables, masquerade, nft, stateful_firewall
from director_talks import Case

CASES = [Case(talks.source, method, "tcp", family) for method, family in itertools.product(DIRECT, rig.FAMILIES)]
FIN_WAIT_S = 120
EARLY_S = 2  # they close one after the other
LATE_S = 20  # the kernel's timers are up to an eighth late


def with_keepalived(folder):
    net = Network(folder, [Virtual(case.method, case.family, "tcp", PORT) for case in CASES])
    masquerade("oifname eth0")
    net.configure(net.configuration())
    return net


def move(net):
    net.switch_over(net.export(), net.export("--vrrp-only").stdout)


def open_at_both_servers(net):
    conns = [talks.connect(net, case) for case in CASES for _ in range(2)]
    assert {talks.ask(conn)[0] for conn in conns} == {"d1", "d2"}
    return conns


def close_in_order(conn):
    with conn:
        conn.shutdown(socket.SHUT_WR)
        assert conn.makefile().read() == "bye\n"


def reset(conn):
    with conn:
        rig.reset_on_close(conn)


def wait_ends_after(net, conns, at_least_s, at_most_s, close=close_in_order):
    """It must not end while they are open."""
    wait = subprocess.Popen(net.sluice.words("drain --wait --timeout 14m " + " ".join(addresses("d1"))), stdout=subprocess.PIPE,
                            stderr=subprocess.STDOUT, text=True)
    time.sleep(5)
    assert wait.poll() is None, wait.stdout.read()
    for conn in conns:
        close(conn)
    closed = time.monotonic()
    said = wait.communicate()[0]
    took = time.monotonic() - closed
    assert wait.returncode == 0 and at_least_s <= took <= at_most_s, f"the wait took {took:.0f} s: {said}"


def a_wait_ends_two_minutes_after_the_last_close(net):
    """Also for connections from before the move."""
    stateful_firewall()
    conns = open_at_both_servers(net)
    move(net)
    wait_ends_after(net, conns + open_at_both_servers(net), FIN_WAIT_S - EARLY_S, FIN_WAIT_S + LATE_S)


def also_without_connection_tracking(net):
    net.options = "--connection-tracking=off"
    a_wait_ends_two_minutes_after_the_last_close(net)


def also_after_a_long_pause(net):
    stateful_firewall()
    move(net)
    conns = open_at_both_servers(net)
    time.sleep(talks.LONG_PAUSE_S)
    wait_ends_after(net, conns, FIN_WAIT_S - EARLY_S, FIN_WAIT_S + LATE_S)


def a_reset_ends_a_wait(net, ports="ct state new", pause_s=0):
    stateful_firewall(ports)
    move(net)
    conns = open_at_both_servers(net)
    time.sleep(pause_s)
    wait_ends_after(net, conns, 0, 10 + LATE_S, reset)


def a_late_reset_passes_an_open_port(net):
    a_reset_ends_a_wait(net, "", talks.LONG_PAUSE_S)


def a_reused_port_is_not_delayed(net):
    stateful_firewall()
    move(net)
    for case in CASES:
        assert "at once" in talks.same_port_again(net, case), talks.describe(case)


def no_call_fails_while_sluice_starts(net):
    """The connections stay open, so that no port is used twice."""
    stateful_firewall()
    conns, failures, over = [], [], threading.Event()

    def call_all_the_time():
        while not over.wait(0.005):
            try:
                conns.append(talks.connect(net, CASES[0]))
                talks.ask(conns[-1])
            except OSError as error:
                failures.append(error)

    exported, vrrp = net.export(), net.export("--vrrp-only").stdout
    net.keep_only_vrrp(vrrp)
    caller = threading.Thread(target=call_all_the_time)
    caller.start()
    try:
        net.start_sluice(exported, settle_s=0)
    finally:
        over.set()
        caller.join()
    assert rig.run("sysctl -n net.ipv4.vs.conntrack") == "1\n"
    assert len(conns) > 20 and not failures, f"of {len(conns)} connections, these fail: {failures}"


def a_firewall_sees_the_true_flags(net):
    stateful_firewall(first="tcp dport 80 tcp flags syn counter; tcp dport 80 tcp flags fin counter; @th,100,3 != 0 drop")
    move(net)
    close_in_order(talks.connect(net, CASES[0]))
    rules = rig.run("nft list chain inet operator input")
    assert "packets 0" not in rules, rules


def a_reload_of_the_firewall_leaves_no_connection_hanging(net):
    """sluice pauses, so that the handshake falls between the loss of its table and the repair."""
    net.options = "--shared-filter"
    move(net)
    net.sluice.process.send_signal(signal.SIGSTOP)
    rig.run("nft flush ruleset")
    stateful_firewall()
    conns = [talks.connect(net, case) for case in CASES]
    net.sluice.process.send_signal(signal.SIGCONT)
    for conn in conns:
        talks.ask(conn)


def a_half_close_works_after_a_change_from_nat(net):
    """conntrack checks the sequence numbers of the older connection, whose FIN it does not see."""
    def serve(forwarding):
        rig.write_manifest(net.manifests, rig.service("web", address("DR", 4), [address("d1", 4)], PORT, PORT,
                                                      annotations={"sluice/forwarding": forwarding}))

    net.keep_only_vrrp(net.export("--vrrp-only").stdout)
    rig.run("ipvsadm -C")
    serve("masquerade")
    net.sluice.start(f"--manifests {net.manifests} --bind-mode=vrrp --masquerade-all")
    net.sluice.await_ready()
    conn = talks.connect(net, CASES[0])
    talks.ask(conn)
    serve("route")
    rig.until(lambda: "Route" in rig.run("ipvsadm -Ln"), "the Service does not change", pause_s=1)
    close_in_order(conn)


def a_firewall_that_wants_syns_passes_short_connections(net):
    """It never worked with keepalived. Such rules usually come first."""
    for load in (lambda: iptables("-A INPUT -p tcp ! --syn -m state --state NEW -j DROP", tools=["iptables-legacy"]),
                 lambda: iptables("-A INPUT -p tcp ! --syn -m state --state NEW -j DROP", tools=["iptables-nft"]),
                 lambda: nft("chain input { type filter hook input priority 0; tcp flags != syn ct state new drop; }")):
        net.sluice.stop()
        rig.run("nft flush ruleset")
        rig.run("iptables-legacy -F")
        load()
        net.start_sluice(net.export())
        assert talks.result(net, CASES[0])
        assert "no SYN" in net.sluice.says("status")
    rig.run("nft delete table inet operator")
    stateful_firewall()
    time.sleep(5)
    assert "no longer drops" in net.sluice.says("status")


def a_saved_ruleset_loads(net):
    move(net)
    net.sluice.stop()
    rig.run("nft -f -", "flush ruleset\n" + rig.run("nft list ruleset"))
    assert all(talks.result(net, case) for case in CASES)


ALL = rig.by_name(a_wait_ends_two_minutes_after_the_last_close, also_without_connection_tracking, also_after_a_long_pause,
                  a_reset_ends_a_wait, a_late_reset_passes_an_open_port, a_reused_port_is_not_delayed,
                  no_call_fails_while_sluice_starts, a_firewall_sees_the_true_flags,
                  a_reload_of_the_firewall_leaves_no_connection_hanging, a_half_close_works_after_a_change_from_nat,
                  a_firewall_that_wants_syns_passes_short_connections, a_saved_ruleset_loads)

if __name__ == "__main__":
    sys.exit(rig.main(__doc__, ALL, lambda name: rig.play(name, with_keepalived, ALL[name]), quick=list(ALL)[:1]))
