#!/usr/bin/python3 -B
"""`sluice status` reports a marking rule that is missing. $SLUICE is the program. SHOW=1 prints what it says."""
import sys
import time

import rig
from lan import SERVICE, World

GRACE_S = 10
GONE = "default/shop: FWM:7 gets no new connections: the firewall rule that set its mark has gone"
PLAIN = f"  web: {{address: {SERVICE}, ports: 81, servers: [10.1.0.5]}}\n"
SHOP = f"  shop: {{firewall-mark: 7, address: {SERVICE}, servers: [10.1.0.5]}}\n"
MARKING = f"PREROUTING -d {SERVICE} -p tcp --dport 80 -j MARK --set-mark 7"


def load(*actions):
    rules = "".join(f"ip daddr {SERVICE} {action}\n" for action in actions)
    rig.run("nft -f -", "flush ruleset\ntable inet shop { chain marking { type filter hook prerouting priority mangle\n"
            + rules + "}; }")


def write(world, services):
    world.write("all.yaml", "apiVersion: sluice/v1\nservices:\n" + services)


def start(world, options=""):
    rig.run(f"ip addr add {SERVICE}/32 dev eth0")
    write(world, PLAIN + SHOP)
    world.sluice.start(f"--manifests {world.folder}/all.yaml --bind-mode=vrrp {options}")
    world.sluice.await_ready()


def expect_ok(world):
    time.sleep(2)
    world.expect("status --brief", 0)


def expect_loss(world):
    expect_ok(world)
    time.sleep(GRACE_S + 1)
    world.expect("status --brief", 1, GONE)


def expect_no_loss(world):
    expect_ok(world)
    time.sleep(GRACE_S + 1)
    expect_ok(world)


def a_flushed_rule_is_reported(world):
    """The first flush comes before any sync period has ended."""
    load("meta mark set 7")
    start(world)
    load()
    expect_loss(world)
    world.expect("why shop", 0, r"has\s+gone")
    load("meta mark set 7")
    assert "gone" not in world.expect("why shop", 0)
    load()
    expect_ok(world)
    load("meta mark set 7")
    expect_no_loss(world)
    load("meta mark set tcp dport map { 80 : 7 }")
    expect_no_loss(world)
    load()
    expect_loss(world)
    write(world, PLAIN)
    world.expect("reload", 0)
    expect_ok(world)
    write(world, PLAIN + SHOP)
    world.expect("reload", 0)
    time.sleep(2)
    world.expect("status --brief", 1, "default/shop: FWM:7 gets no connections: no firewall rule sets its mark")
    for line in "why shop", "probe ready", "probe complete":
        world.expect(line, 0)
    load("meta mark set 7")
    expect_ok(world)


def a_standby_needs_no_rule_yet(world):
    start(world)
    rig.run(f"ip addr delete {SERVICE}/32 dev eth0")
    expect_ok(world)


def rules_of_iptables_count(world):
    rig.run("iptables-nft -t mangle -A " + MARKING)
    start(world)
    rig.run("iptables-nft -t mangle -F")
    expect_loss(world)
    rig.run("iptables-legacy -t mangle -A " + MARKING)
    expect_ok(world)
    rig.run("iptables-legacy -t mangle -F")
    expect_loss(world)
    rig.run("iptables-legacy -t mangle -A PREROUTING -j CONNMARK --restore-mark")
    expect_ok(world)


def a_large_firewall_is_watched_without_a_command(world):
    others = [f"tcp dport {port} accept" for port in range(1000, 7000)]
    load("meta mark set 7", *others)
    start(world, "--ipvs-sync-period 5s")
    time.sleep(30)
    assert "has gone" not in world.sluice.log()
    load(*others)
    rig.until(lambda: "has gone" in world.sluice.log(), world.sluice.log, 90, 2)


QUICK = rig.by_name(a_flushed_rule_is_reported, a_standby_needs_no_rule_yet)
CASES = QUICK | rig.by_name(rules_of_iptables_count, a_large_firewall_is_watched_without_a_command)
if __name__ == "__main__":
    sys.exit(rig.main(__doc__, CASES, lambda name: rig.play(name, World, CASES[name]), QUICK))
