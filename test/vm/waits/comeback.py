#!/usr/bin/python3 -B
"""`sluice undrain --wait`, alone and in a script that restarts real nginx servers. $SLUICE is the program."""
import re
import socket
import subprocess
import sys
import time

import rig
from lan import CHECK, SERVERS, SERVICE, World, weights

FIRST = SERVERS[0]
LOOP = """for s in {servers}; do
    sluice drain $s --wait && ssh $s systemctl restart nginx && sluice undrain $s --wait {options} || break
done"""
# Stands in for ssh and systemctl. Like many units, it returns before the server listens.
SSH = """#!/bin/sh
nginx="nsenter --net=$(cat {folder}/$1.net) nginx -e {folder}/$1.log -c {folder}/$1"
$nginx -s stop
while [ -e {folder}/$1.pid ]; do sleep 0.1; done
(sleep 4; $nginx) >/dev/null 2>&1 &
"""


def run_the_loop(world, undrain_options=""):
    """Under traffic. Returns what it prints."""
    world.write("ssh", SSH.format(folder=world.folder), 0o755)
    world.write("sluice", "#!/bin/sh\nexec " + " ".join(world.sluice.words('"$@"')), 0o755)
    loop = LOOP.format(servers=" ".join(SERVERS), options=undrain_options)
    with world.traffic() as count:
        said = subprocess.run(["timeout", "15m", "sh", "-c", loop], stdout=subprocess.PIPE,
                              stderr=subprocess.STDOUT, text=True).stdout
        print(said, flush=True)
    assert set(count) == set(SERVERS), count
    return said


def restart_all(world, annotations):
    world.start_all(annotations)
    assert re.findall(r"(\S+) is back in service", run_the_loop(world)) == SERVERS
    assert all(weights()[ip] for ip in SERVERS)


def the_loop_loses_nothing_with_nat(world):
    restart_all(world, {"sluice/second-try": "off"})


def the_loop_loses_nothing_with_direct_routing(world):
    restart_all(world, {"sluice/forwarding": "route"})


def the_loop_loses_nothing_with_a_check(world):
    restart_all(world, {"sluice/second-try": "off", **CHECK})


def the_loop_stops_at_a_server_that_stays_down(world):
    world.start_all()
    with open(f"{world.folder}/{SERVERS[1]}", "r+") as f:
        broken = f.read().replace("listen 80", "listen 81")
        f.seek(0)
        f.write(broken)
    said = run_the_loop(world, "--timeout 15s")
    assert f"{SERVERS[1]}: timed out, and stays drained: port 80 fails a probe" in said and SERVERS[2] not in said
    assert [bool(weights()[ip]) for ip in SERVERS] == [True, False, True]


def an_earlier_check_does_not_count(world):
    """The server is `passing` for three more checks after it has stopped."""
    world.start_all({**CHECK, "sluice/health-check-interval": "10s"})
    rig.until(lambda: world.sluice.says("status").count("check passing") == 3, "the checks do not pass", 30, 0.5)
    world.expect("drain " + FIRST, 0)
    world.stop_nginx(FIRST)
    world.expect(f"undrain {FIRST} --wait --timeout 20s", 3, "stays drained: the health check of default/web fails")
    assert not weights()[FIRST]
    world.start_nginx(FIRST)
    world.expect(f"undrain {FIRST} --wait --timeout 1m", 0, "has passed its health check", "is back in service")
    assert weights()[FIRST]


def an_ejected_server_returns(world):
    world.start_all()
    world.stop_nginx(FIRST)
    for _ in SERVERS:
        with world.client.entered():
            socket.create_connection((SERVICE, 80), 10).close()
    rig.until(lambda: not weights()[FIRST], "it is not ejected", 20, 0.5)
    world.expect("drain " + FIRST, 0)
    time.sleep(20)
    world.start_nginx(FIRST)
    world.expect(f"undrain {FIRST} --wait --timeout 10s", 0, "is back in service")
    assert weights()[FIRST]


def the_command_says_what_it_cannot_do(world):
    world.start_nginx(FIRST)
    world.start(protocols=["UDP"])
    world.expect(f"undrain {FIRST} --wait", 1, "was not drained")
    world.expect("drain " + FIRST, 0)
    world.expect(f"undrain {FIRST}:80 --wait", 1, "wider drain")
    world.expect(f"undrain {FIRST} --wait", 0, "cannot test .*udp.*health check", "is back in service")
    world.start({"sluice/health-check": "udp"}, ["UDP"])
    with world.servers[FIRST].socket(kind=socket.SOCK_DGRAM) as silent:
        silent.bind(("", 80))
        world.expect("drain --force " + FIRST, 0)
        world.expect(f"undrain {FIRST} --wait --timeout 1m", 0, "also passes without a reply")
    world.start(protocols=["TCP", "UDP"])
    world.expect(f"drain --force {FIRST} {SERVERS[1]}", 0)
    world.expect(f"undrain {FIRST} {SERVERS[1]} --wait --timeout 2s", 3, "refused", "none of these")
    assert not weights()[FIRST]
    world.start(endpoints=[rig.endpoint(ip) for ip in SERVERS[1:]])
    world.expect(f"undrain {FIRST} --wait --timeout 2s", 3, "no Service lists it")


QUICK = rig.by_name(the_loop_stops_at_a_server_that_stays_down, an_earlier_check_does_not_count,
                    the_command_says_what_it_cannot_do)
CASES = {**QUICK, **rig.by_name(the_loop_loses_nothing_with_nat, the_loop_loses_nothing_with_direct_routing,
                                the_loop_loses_nothing_with_a_check, an_ejected_server_returns)}
sys.exit(rig.main(__doc__, CASES, lambda name: rig.play(name, World, CASES[name]), QUICK))
