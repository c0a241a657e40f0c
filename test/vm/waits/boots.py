#!/usr/bin/python3 -B
"""A director that boots: with broken files, before its network, beside replicas, or with an address that no client finds.
$SLUICE is the program. SHOW=1 prints what it says."""
import contextlib
import json
import os
import re
import shutil
import socket
import sys
import time

import rig
from lan import IPV6, ROOT, SERVERS, SERVICE, World, get

HEAD = f"apiVersion: sluice/v1\nservers: {{web1: {SERVERS[0]}}}\nservices:\n"
SITE = HEAD + f"""  web: {{address: {SERVICE}, ports: 80, servers: web1, health-check: tcp}}
  mail: {{address: {SERVICE}, ports: 25, servers: [web1]}}
"""
TYPO = SITE.replace("[web1]", "[wbe1]")
NO_SLICE = SITE + "---\n{apiVersion: v1, kind: Service, metadata: {name: a}, spec: {clusterIP: 10.96.0.9, ports: [port: 1]}}\n"
GATEWAY = SITE.replace(SERVICE, "10.1.0.254", 1)
NO_PORT = json.dumps({"apiVersion": "v1", "kind": "List", "items": [
    rig.service_object("web", [SERVICE], [{"port": 80}]),
    rig.slice_object("web", [{"name": "other", "port": 80}], [rig.endpoint(SERVERS[0])])]})


class Director(World):
    def restart(self, text, options=""):
        self.sluice.stop()
        os.makedirs(self.folder + "/site", exist_ok=True)
        self.write("site/site.yaml", text)
        self.sluice.start(f"--manifests {self.folder}/site --masquerade-all {options}")

    def boot(self, text, options=""):
        self.sluice.stop()
        self.expect("cleanup", 0)
        shutil.rmtree(self.sluice.run_dir, ignore_errors=True)
        self.restart(text, options)

    def reached(self, address, port):
        """The server of a new connection; "": none."""
        with self.client.socket(socket.AF_INET6 if ":" in address else socket.AF_INET) as client, contextlib.suppress(OSError):
            client.settimeout(2)
            client.connect((address, port))
            client.send(b"GET /address\r\n")
            return client.recv(99).decode()
        return ""


def complete_lasts_until_the_boot(world):
    world.restart(TYPO)
    world.expect("probe ready --timeout 20s", 0)
    world.expect("probe complete", 1, "not complete")
    world.write("site/site.yaml", SITE)
    time.sleep(5)
    world.restart(TYPO)
    world.expect("probe complete --timeout 20s", 0)
    world.sluice.stop()
    world.expect("probe complete", 1)
    world.expect("cleanup", 0)
    assert not os.path.exists(world.sluice.run_dir)


def broken_files_are_not_complete(world):
    for text in "", "# nothing\n", HEAD + "  {}\n", SITE[:-9], SITE + "maintenance: [web9]\n", NO_SLICE, GATEWAY, NO_PORT:
        world.boot(text)
        world.expect("probe live --timeout 20s", 0)
        time.sleep(3)
        world.expect("probe complete", 1, "not complete")
    world.boot(SITE.replace("tcp", "tcp, if-all-fail: refuse, health-check-first: true, scheduler-flags: wrong"))
    world.expect("probe complete --timeout 20s", 0)


def no_writer_reaches_a_replica(world):
    def writers():
        seen = set()
        for _ in range(100):
            seen.add(world.reached(SERVICE, 5432))
            time.sleep(0.05)
        return seen - {""}

    with open(ROOT + "/docs/health-checks.md") as f:
        recipe = re.search(r"## A primary with replicas.*?```yaml\n(.*?)```", f.read(), re.DOTALL)[1]
    for ip in SERVERS:
        world.start_nginx(ip, "listen 5432; listen 8008;")
    rig.run(f"ip route add prohibit {SERVICE}")  # so that clients do not wait for the address
    rig.sysctl("ipv4/icmp_ratemask", 0)
    world.write(SERVERS[1] + ".d/primary", "")
    world.restart(recipe)
    assert writers() == {SERVERS[1]}
    world.expect(f"why {SERVICE}:5432", 0)
    with world.connection_to("web2", port=5432) as connection:
        os.remove(f"{world.folder}/{SERVERS[1]}.d/primary")
        time.sleep(5)
        with contextlib.suppress(ConnectionError):
            raise AssertionError("a writer stays at " + get(connection))
    assert not writers()
    world.expect(f"why {SERVICE}:5432", 1)
    world.boot(recipe)
    assert not writers()
    world.write(SERVERS[2] + ".d/primary", "")
    assert writers() == {SERVERS[2]}


def await_late_network(world, cut, repair):
    """The timeout and the interval are far longer than the test waits."""
    checks = ["tcp://:80", "http://:80/address", "http://:80/address, health-check-text: '10'", "udp://:7/ping"]
    settings = "health-check-first: true, health-check-rise: 1, health-check-interval: 1h, health-check-timeout: 2m"
    world.start_nginx(SERVERS[0])
    rig.serve(world.servers[SERVERS[0]], 7, "pong")
    cut()
    world.restart(HEAD + "".join(f"  s{i}: {{address: {SERVICE}, ports: {i}, servers: web1, health-check: {check}, {settings}}}\n"
                                 for i, check in enumerate(checks, 1)))
    time.sleep(40)
    assert "check-passes" not in world.sluice.log()
    repair()
    time.sleep(3)
    assert world.sluice.log().count("check-passes") == len(checks)


def lost_first_checks_are_sent_again(world):
    server = world.servers[SERVERS[0]]
    rules = "table ip t { chain c { type filter hook input priority 0; drop; }; }"
    await_late_network(world, lambda: server.run("nft -f -", rules), lambda: server.run("nft flush ruleset"))


def first_checks_wait_for_a_route(world):
    await_late_network(world, lambda: rig.run("ip link set eth0 down"), lambda: rig.run("ip link set eth0 up"))


def follow_the_advice(world, address, server):
    commands = {"status --brief": 1, "why default/web": 0, "doctor": 0}  # with their exit codes before the remedy
    world.start_nginx(SERVERS[0])
    text = f"apiVersion: sluice/v1\nservices: {{web: {{address: '{address}', ports: 80, servers: '{server}'}}}}\n"
    world.restart(text)
    world.sluice.await_ready()
    assert not world.reached(address, 80)
    remedies = {re.search(r"ip address add \S+ dev eth0( preferred_lft 0)?|$", " ".join(world.expect(*command).split()))[0]
                for command in commands.items()}
    assert len(remedies) == 1 and all(remedies), remedies
    rig.run(remedies.pop())
    time.sleep(5)
    assert world.reached(address, 80) == SERVERS[0]
    assert not any("ip address add" in world.expect(command, 0) for command in commands)
    world.boot(text)
    world.sluice.await_ready()
    assert world.reached(address, 80) == SERVERS[0]
    rig.run(f"ip address del {address} dev eth0")
    for option in "--bind-mode=vrrp", "--ipvs-strict-arp":  # this machine may be the standby
        world.boot(text, option)
        time.sleep(5)
        assert not any("ip address add" in world.sluice.command(command).stdout for command in commands), option


def an_ipv6_address_on_the_link_is_reported(world):
    follow_the_advice(world, "fd00::10", IPV6["web1"])


def arp_ignore_is_reported(world):
    rig.sysctl("ipv4/conf/all/arp_ignore", 1)
    follow_the_advice(world, "10.1.0.10", SERVERS[0])


QUICK = rig.by_name(complete_lasts_until_the_boot)
CASES = QUICK | rig.by_name(
    broken_files_are_not_complete, no_writer_reaches_a_replica, lost_first_checks_are_sent_again, first_checks_wait_for_a_route,
    an_ipv6_address_on_the_link_is_reported, arp_ignore_is_reported)
sys.exit(rig.main(__doc__, CASES, lambda name: rig.play(name, Director, CASES[name]), QUICK))
