#!/usr/bin/python3 -B
"""Checks that come ahead of their interval keep no server out that limits the rate of its clients.
$SLUICE is the program. SHOW=1 prints what it says."""
import re
import sys
import time

import rig
from lan import IPV4, NAMES, RARE_CHECK, SERVERS, World, site

SLOW_CHECK = {"sluice/health-check": "tcp", "sluice/health-check-interval": "15s"}
FIRST = {"sluice/health-check-first": "true"}
NEW = "iptables -A INPUT -p tcp --dport 80 -m conntrack --ctstate NEW"


def limit(world, ip, verdict="REJECT"):
    """As `ufw limit`: the sixth connection in 30 seconds is refused, and counts too."""
    world.servers[ip].run(NEW + " -m recent --set")
    world.servers[ip].run(NEW + " -m recent --update --seconds 30 --hitcount 6 -j " + verdict)


def late_servers_serve_after_a_boot(world):
    limit(world, SERVERS[0])
    limit(world, SERVERS[1], "DROP")
    world.start_with(site(SLOW_CHECK | FIRST))
    time.sleep(10)
    for ip in SERVERS:
        world.start_nginx(ip)
    rig.until(lambda: world.sluice.log().count("check-passes") >= 3, "a server stays out", 75, 1)


def a_late_server_can_be_undrained(world):
    limit(world, IPV4["web1"])
    world.serve(site(SLOW_CHECK))
    world.expect("drain web1 --wait", 0)
    world.stop_nginx(IPV4["web1"])
    undrain = world.begin("undrain web1 --wait --timeout 100s")
    time.sleep(10)
    world.start_nginx(IPV4["web1"])
    undrain.expect(0)


def any_status_slows_checks_down(world):
    """sluice sends the second of these checks by libcurl."""
    with_text = RARE_CHECK | {"sluice/health-check-text": "10"}
    for name in NAMES:
        world.spoil(name)
        world.servers[IPV4[name]].run(NEW)
    world.serve(site(RARE_CHECK | FIRST, servers=NAMES[:1]) +
                site(with_text | FIRST, name="text", port=81, servers=NAMES[1:], hostnames=NAMES[1:]))
    time.sleep(22)
    for server in world.servers.values():
        checks = int(re.search(r"-c (\d+)", server.run("iptables -vS INPUT 1"))[1])
        assert checks == 3, f"{checks} checks, not those at 0, 3 and 12 seconds"


def a_wait_needs_no_whole_interval(world):
    world.serve(site(RARE_CHECK | {"sluice/health-check-interval": "1h"}))
    for _ in range(2):
        world.expect("drain web1", 0)
        world.stop_nginx(IPV4["web1"])
        roll = world.launch([*world.sluice.words("roll web web1"), "--", "true", "{}"])
        time.sleep(5)
        world.start_nginx(IPV4["web1"])
        roll.expect(0, limit_s=40)
        time.sleep(100)


def no_old_result_causes_a_timeout(world):
    world.serve(site(RARE_CHECK | {"sluice/health-check-interval": "1h"}))
    world.expect("drain web1", 0)
    world.spoil("web1")
    undrain = world.begin("undrain web1 --wait --timeout 30s")
    time.sleep(20)
    world.repair("web1")
    undrain.expect(0)


def a_crash_loop_stops_a_roll(world):
    world.serve(site(RARE_CHECK))
    roll = world.launch([*world.sluice.words("roll web"), "--", "true", "{}"])
    for _ in range(3):
        time.sleep(6)
        world.spoil("web1")
        time.sleep(3)
        world.repair("web1")
    assert roll.is_running() and "back in service" not in roll.said, roll.said


QUICK = rig.by_name(late_servers_serve_after_a_boot, a_late_server_can_be_undrained, a_crash_loop_stops_a_roll)
CASES = QUICK | rig.by_name(any_status_slows_checks_down, a_wait_needs_no_whole_interval, no_old_result_causes_a_timeout)
sys.exit(rig.main(__doc__, CASES, lambda name: rig.play(name, World, CASES[name]), QUICK))
