#!/usr/bin/python3 -B
"""Counts the new connections that fail when one of three servers crashes, under keepalived and under sluice, with the same check.
$SLUICE is the program."""
import contextlib
import functools
import http.client
import sys
import time

import rig
from lan import SERVERS, SERVICE, World, get, weights

CRASHES = 5
CONNECTIONS = 120  # after each crash
PAUSE_S = 0.05
INTERVAL_S = 2
KEEPALIVED = """virtual_server {address} 80 {{
delay_loop {interval}
lb_algo rr
lb_kind {method}
protocol TCP
{servers}}}
"""
REAL_SERVER = "real_server {} 80 {{\nTCP_CHECK {{\nretry 1\ndelay_before_retry 1\n}}\n}}\n"


def keepalived(world, method):
    servers = "".join(map(REAL_SERVER.format, SERVERS))
    world.write("keepalived.conf", KEEPALIVED.format(address=SERVICE, interval=INTERVAL_S, method=method, servers=servers))
    rig.run(f"ip address add {SERVICE}/32 dev eth0")
    world.sluice.launch(["keepalived", "--dont-fork", "--check", "--log-console", "-f", world.folder + "/keepalived.conf"])


def sluice(world, method):
    world.write("web.yaml", f"""apiVersion: sluice/v1
services:
  web: {{address: {SERVICE}, ports: 80, servers: {SERVERS}, forwarding: {method}, health-check: tcp,
        health-check-interval: {INTERVAL_S}s, health-check-fall: 2, health-check-retry: 1s, health-check-rise: 1}}""")
    world.sluice.start(f"--manifests {world.folder}/web.yaml")


def fails(world):
    time.sleep(PAUSE_S)
    with world.client.entered(), contextlib.closing(http.client.HTTPConnection(SERVICE, timeout=5)) as connection:
        try:
            return get(connection) not in SERVERS
        except OSError:
            return True


def measure(start, method, world):
    for ip in SERVERS:
        world.start_nginx(ip)
        if method == "NAT":
            world.servers[ip].ip(["route replace default via 10.1.0.1"])
    start(world, method)
    failed = []
    for crash in range(CRASHES):
        rig.until(lambda: sum(weights().values()) == len(SERVERS), "a server is out of service", pause_s=0.1)
        time.sleep(INTERVAL_S * (2 + crash / CRASHES))  # each at another moment between two checks
        assert not any(fails(world) for _ in SERVERS)
        world.stop_nginx(SERVERS[0])
        failed.append(sum(fails(world) for _ in range(CONNECTIONS)))
        assert not weights().get(SERVERS[0]), "the server is still in service"
        world.start_nginx(SERVERS[0])
    print(f"{sum(failed)} of {CRASHES * CONNECTIONS} connections failed: {failed}")
    if start is sluice and method == "NAT":
        assert not any(failed)


CASES = {f"{start.__name__}-{method.lower()}": functools.partial(measure, start, method)
         for method in ("NAT", "DR") for start in (keepalived, sluice)}
sys.exit(rig.main(__doc__, CASES, lambda name: rig.play(name, World, CASES[name])))
