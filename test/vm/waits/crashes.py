#!/usr/bin/python3 -B
"""Counts the new connections that fail when one of three servers crashes, under keepalived and under sluice, with the same check.
$SLUICE is the program."""
import concurrent.futures
import contextlib
import functools
import http.client
import re
import sys
import time

import rig
from lan import ROOT, SERVERS, SERVICE, World, get, weights

CRASHES = 5
CONNECTIONS = 120  # after each crash
PAUSE_S = 0.05
INTERVAL_S = 2
CHECK = f"health-check: tcp, health-check-interval: {INTERVAL_S}s, health-check-fall: 2, health-check-retry: 1s"
KEEPALIVED = """virtual_server {address} 80 {{
{settings}
lb_algo rr
lb_kind {method}
protocol TCP
{servers}}}
"""
REAL_SERVER = "real_server {} 80 {{\nTCP_CHECK {{\nretry 1\ndelay_before_retry 1\n}}\n}}\n"


def keepalived(world, method, settings=f"delay_loop {INTERVAL_S}"):
    servers = "".join(map(REAL_SERVER.format, SERVERS))
    world.write("keepalived.conf", KEEPALIVED.format(address=SERVICE, settings=settings, method=method, servers=servers))
    rig.run(f"ip address add {SERVICE}/32 dev eth0")
    world.sluice.launch(["keepalived", "--dont-fork", "--check", "--log-console", "-f", world.folder + "/keepalived.conf"])


def sluice(world, method, settings=CHECK, options=""):
    world.write("web.yaml", f"""apiVersion: sluice/v1
services:
  web: {{address: {SERVICE}, ports: 80, servers: {SERVERS}, forwarding: {method}, health-check-rise: 1, {settings}}}""")
    world.sluice.start(f"--manifests {world.folder}/web.yaml {options}")


def fails(world):
    with world.client.entered(), contextlib.closing(http.client.HTTPConnection(SERVICE, timeout=5)) as connection:
        try:
            return get(connection) not in SERVERS
        except OSError:
            return True


def count_failures(world):
    """A connection that hangs does not delay the next."""
    with concurrent.futures.ThreadPoolExecutor(CONNECTIONS) as pool:
        tries = []
        for _ in range(CONNECTIONS):
            time.sleep(PAUSE_S)
            tries.append(pool.submit(fails, world))
        return sum(one.result() for one in tries)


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
        failed.append(count_failures(world))
        assert not weights().get(SERVERS[0]), "the server is still in service"
        world.start_nginx(SERVERS[0])
    print(f"{sum(failed)} of {CRASHES * CONNECTIONS} connections failed: {failed}")
    if start is sluice and method == "NAT":
        assert not any(failed)
    return sum(failed)


def drop_refusals(start, world):
    """The recipe of the manual. start: gets its settings."""
    with open(ROOT + "/docs/forwarding.md", encoding="utf-8") as f:
        section = f.read().split("## A crash without failed connections")[1]
    rules, settings = re.findall(r"```\w+\n(.*?)```", section, re.S)[:2]
    for server in world.servers.values():
        server.run("nft -f -", rules.replace("203.0.113.10", SERVICE))
    assert not measure(lambda world, method: start(world, ", ".join(settings.splitlines())), "DR", world)


def quick_sluice(options, world, settings):
    sluice(world, "DR", settings, options)


def tuned_keepalived(world, settings):
    rig.run("modprobe ip_vs")
    rig.sysctl("ipv4/vs/expire_nodest_conn", 1)
    keepalived(world, "DR", "delay_loop 1\ninhibit_on_failure")


CASES = {f"{start.__name__}-{method.lower()}": functools.partial(measure, start, method)
         for method in ("NAT", "DR") for start in (keepalived, sluice)}
CASES["rule-sluice"] = functools.partial(drop_refusals, functools.partial(quick_sluice, ""))
CASES["rule-sluice-untracked"] = functools.partial(drop_refusals, functools.partial(quick_sluice, "--connection-tracking=off"))
CASES["rule-keepalived"] = functools.partial(drop_refusals, tuned_keepalived)
sys.exit(rig.main(__doc__, CASES, lambda name: rig.play(name, World, CASES[name])))
