#!/usr/bin/python3 -B
"""No wait calls a server drained beside connections that the kernel does not count. $SLUICE is the program."""
import os
import sys

import rig
from lab import CHECK, PORTS, SERVERS, SYNC_S, VIP, Site, keep_busy

UNCUT = "no limit can cut them"


def marked(mark, more=", forwarding: route", servers="web1, web2"):
    return f"shop: {{firewall-mark: {mark}, address: {VIP}, servers: [{servers}], {CHECK}{more}}}"


def start_with_different_marks(s, options="--connection-sync eth0", **settings):
    for mark, d in enumerate(s.directors, 3):
        d.mark(mark, f"ether saddr != {s.directors[4 - mark].mac}")
        d.write(marked(mark, **settings))
        d.start(options)


def fail_over(s, server="web1", nat=False):
    """Returns two connections that began at the first director."""
    s.activate(s.directors[0], nat)
    held = [s.connection_to(server, port) for port in PORTS]
    keep_busy(held, SYNC_S)
    s.activate(s.directors[1], nat)
    assert keep_busy(held) == [server] * 2
    return held


def assert_held_until_closed(d, held, server="web1"):
    d.expect(f"wait drained {server} --timeout 12s", 3, "2 connections are open", UNCUT)
    assert keep_busy(held) == [server] * 2
    for client in held:
        client.close()
    d.expect(f"wait drained {server} --timeout 150s", 0)


def different_marks(s):
    start_with_different_marks(s)
    held, d = fail_over(s), s.directors[1]
    d.expect("roll shop web1 --timeout 15s", 3, UNCUT, command=["touch", d.folder + "/{}"])
    assert not os.path.exists(d.folder + "/web1")
    said = d.expect("drain web1 --limit 14s --wait --timeout 16s", 3, UNCUT, "with 2 connections left open")
    assert "cut in" not in said.split(UNCUT)[1], said
    clients = [rf"{client.getsockname()[0]}:{client.getsockname()[1]} established" for client in held]
    d.expect("drains --holders", 0, "draining", "web1 is not drained: 2 connections are open", *clients)
    d.expect("status shop", 0, "draining by operator")
    s.directors[0].expect("drain web1", 0)
    s.directors[0].expect("wait drained web1", 1, "may be the standby")
    assert "drained by operator" not in s.directors[0].expect("status shop", 0)
    assert_held_until_closed(d, held)
    d.expect("drains", 0, "web1 may be stopped")
    d.expect("status shop", 0, "drained by operator")


def a_server_in_maintenance_that_left_the_table(s):
    start_with_different_marks(s, more=", persistence: 1m")
    held, d = fail_over(s, nat=True), s.directors[1]
    d.write(marked(4, ", persistence: 1m"), maintenance="web1")
    d.expect("reload", 0)
    d.start()
    assert_held_until_closed(d, held)


def a_server_with_a_port(s):
    """Another program runs the sync."""
    for d, role in zip(s.directors, ("master", "backup")):
        d.write(f'vpn: {{address: {VIP}, ports: [all], servers: ["web1:80", "web2:80"], persistence: 1m}}')
        d.start("")
        d.space.run(f"ipvsadm --start-daemon {role} --mcast-interface eth0")
    (counted, held), d = fail_over(s, nat=True), s.directors[1]
    counted.close()
    d.expect("drain web1 --wait --timeout 20s", 3, "1 connection is open", UNCUT)
    assert keep_busy([held]) == ["web1"]
    assert f":{held.getsockname()[1]}" in d.expect("traffic vpn --connections", 0)
    held.close()
    d.expect("wait drained web1 --timeout 150s", 0)


def directors_that_are_servers(s):
    for d in s.directors:
        s.serve_on(d.space, d.name)
    start_with_different_marks(s, "--connection-sync eth0 --connection-tracking=off", servers="lb1, lb2")
    held, d = fail_over(s, "lb1"), s.directors[1]
    d.expect("drain lb1", 0)
    assert_held_until_closed(d, held, "lb1")


def a_late_copy_for_a_single_port_holds_no_wait(s):
    """UDP does not drain there, also if a mark has the same server."""
    for d in s.directors:
        d.mark(7, "meta l4proto tcp")
        d.write(marked(7), f"sip: {{address: {VIP}, ports: [80/udp], servers: [web1, web2], forwarding: route}}")
        d.start()
    first, second = s.directors
    s.activate(first)
    second.expect("drain web1", 0)
    for _ in range(4):
        rig.connect_udp(s.client, (VIP, 80)).send(b"?")
    rig.until(lambda: SERVERS["web1"] in second.space.run("ipvsadm -Lnc"), "the standby gets no copy", pause_s=1)
    s.activate(second)
    second.expect("wait drained web1 --timeout 20s", 0)


def a_mark_of_another_program(s):
    d, plain = s.directors[1], f"plain: {{address: {VIP}, ports: [22], servers: [web3]}}"
    d.mark(7)
    d.write(plain)
    d.start("")
    s.activate(d)
    d.space.run("ipvsadm -R", "-A -f 7 -s rr\n-a -f 7 -r 10.1.0.5:0 -g\n-a -f 7 -r 10.1.0.6:0 -g\n")
    d.write(plain, marked(7))
    d.begin("reload").process.wait()
    rig.until(lambda: "another program" in d.daemon.says("status"), "the mark is not reported", pause_s=1)
    for options in "", "--graceful":
        d.expect(f"roll shop web1 {options}", 1, "FWM:7 .* belongs to another program", command=["touch", d.folder + "/{}"])
    assert not os.path.exists(d.folder + "/web1")
    for line in "drain web1 --wait", "wait drained web1", "wait quiet web1":
        d.expect(line + " --timeout 20s", 1, "another program manages")
    d.expect("drains", 0, "web1 is not drained")


CASES = rig.by_name(different_marks, a_server_in_maintenance_that_left_the_table, a_server_with_a_port,
                    directors_that_are_servers, a_late_copy_for_a_single_port_holds_no_wait, a_mark_of_another_program)
sys.exit(rig.main(__doc__, CASES, lambda name: rig.play(name, Site, CASES[name]),
                  ["different-marks", "a-mark-of-another-program"]))
