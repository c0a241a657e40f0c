#!/usr/bin/python3 -B
"""Firewalls that drop packets to addresses that are not local, and so to a steered load balancer's. sluice has to say what the
kernel does, and its advice has to work. $SLUICE is the program."""
import json
import os
import re
import socket
import subprocess
import sys
from typing import Callable

import rig

sys.path += [os.path.dirname(os.path.realpath(__file__)) + folder for folder in ("/../differential", "/../plugins")]
import rules  # noqa: E402
from ufw import Ufw  # noqa: E402

BALANCER, CLUSTER_IP = rig.both("203.0.113.1", "2001:db8:2::1"), rig.both("10.96.0.1", "2001:db8:5::1")
POD, PROTOCOLS = rig.both("10.244.1.2", "2001:db8:a::2"), ["tcp", "udp"]
STEER, BIND, CAUSE = "--bind-load-balancers=false", "--bind-load-balancers", "address is not local"
OPEN, CLOSED, IN_DOUBT = "", "problem", "warning"

NFT = [  # the base chain's hook and rules, and what sluice says
    ("input priority 0; meta l4proto tcp fib daddr type != local drop", CLOSED),
    ("input priority 0; fib daddr type unicast reject", CLOSED),
    ("input priority 0; fib daddr type != { local, broadcast, multicast } drop", CLOSED),
    ("input priority 0; fib daddr type vmap { local : accept, multicast : accept, unicast : drop }", CLOSED),
    ("input priority 0; policy drop; meta l4proto ipv6-icmp accept; iif lo accept; "
     "fib daddr type local tcp dport { 22, 80 } accept", CLOSED),
    ("prerouting priority -300; tcp dport 80 fib daddr type != local drop", CLOSED),
    ("input priority 0; iifname client tcp dport 80 fib daddr type != local drop", IN_DOUBT),
    ("input priority 0; fib daddr type { broadcast, multicast } tcp dport 80 drop", OPEN),
    ("input priority 0; tcp dport 80 accept; meta l4proto tcp fib daddr type != local drop", OPEN),
    ("input priority 0; tcp dport 81 fib daddr type != local drop", OPEN),
    ("input priority 0; tcp dport . fib daddr type { 81 . unicast } drop", OPEN),
    ("input priority -150; tcp dport 80 fib daddr type != local drop", OPEN),  # it sees the anchor
    ("input priority 150; tcp dport 80 fib daddr type != local drop", OPEN),  # after IPVS
]
IPTABLES = [
    (["-p tcp -m addrtype ! --dst-type LOCAL -j DROP"], CLOSED),
    (["-m addrtype --dst-type LOCAL -j ACCEPT", "-p tcp -j REJECT"], CLOSED),
    (["-p tcp -m addrtype --dst-type MULTICAST -j DROP", "-p tcp -m addrtype ! --dst-type LOCAL -j ACCEPT"], OPEN),
    (["-p tcp -m addrtype --src-type LOCAL --dst-type UNICAST -j DROP"], None),  # it passes, but sluice cannot know that
]
PROXY = """*nat
:KUBE-SERVICES -
:KUBE-SVC-WEB -
:KUBE-NODEPORTS -
-A PREROUTING -j KUBE-SERVICES
-A KUBE-SERVICES -d 10.96.0.1 -p tcp --dport 80 -j KUBE-SVC-WEB
-A KUBE-SERVICES -m addrtype --dst-type LOCAL -j KUBE-NODEPORTS
COMMIT
"""


class World:
    def __init__(self, folder: str) -> None:
        self.folder, self.sluice = folder, rig.Daemon(folder)
        self.client, pod, self.node = rig.host(), rig.host(), rig.host(forwards=True)
        rig.link(self.node, "client", self.client, "198.51.100.", "2001:db8:3::")
        rig.link(self.node, "pod", pod, "10.244.1.", "2001:db8:a::")
        self.node.ip(["route add default via 198.51.100.2", "route add default via 2001:db8:3::2"])
        with pod.entered():
            self.listener = socket.create_server(("", 8080), family=socket.AF_INET6, dualstack_ipv6=True, backlog=1000)
        self.api = rig.Api()
        self.api.put_node("node", ["198.51.100.1"])
        self.api.put(*(rig.slice_object("web", rig.named_ports(PROTOCOLS, 8080), [rig.endpoint(POD[f])], f, f"-{f}")
                       for f in POD))
        self.publish(list(BALANCER.values()))
        self.options = self.api.options + " --hostname-override node "

    def publish(self, balancers: list[str], protocol: str = "tcp") -> None:
        self.api.put(rig.service_object("web", CLUSTER_IP.values(), rig.named_ports([protocol], 80), balancers,
                                        type="LoadBalancer"))

    def start(self, option: str) -> None:
        self.sluice.stop()
        self.sluice.start(self.options + option)
        self.sluice.await_ready()

    def connects(self, family: int) -> bool:
        with self.client.socket(socket.AF_INET if family == 4 else socket.AF_INET6) as s:
            s.settimeout(2.5)
            rig.reset_on_close(s)
            return s.connect_ex((BALANCER[family], 80)) == 0

    def json(self, line: str) -> rig.Object:
        answer: rig.Object = json.loads(self.sluice.command(line + " -o json").stdout)
        return answer

    def plan(self, option: str) -> list[rig.Object]:
        return [one for one in self.json("plan --brief " + self.options + option)["problems"] if CAUSE in one["text"]]

    def expect(self, level: str, family: int = 4, what: object = "") -> str:
        """The kernel, doctor, status and why agree. Returns the advice."""
        target = f"{BALANCER[4]}:80" if family == 4 else f"[{BALANCER[6]}]:80"
        assert self.connects(family) == (level == OPEN), (what, level)
        checks = self.json("doctor")["checks"]
        found = [one for one in checks if CAUSE in one["found"]]
        assert [one["level"] for one in found] == [level] * bool(level), (what, found)
        assert all(target in one["found"] for one in found), found
        assert any(one["level"] == "problem" for one in checks) == (level == CLOSED), (what, checks)
        status, why = self.sluice.command("status"), self.sluice.command("why " + target)
        for said in status, why:
            assert (CAUSE in " ".join(said.stdout.split())) == bool(level), (what, said.stdout)
        assert why.returncode == (level == CLOSED), (what, why.stdout)
        if level == CLOSED:
            assert [one["reason"] for one in self.json("status")["problems"]] == ["NodeProblem"], what
            assert self.json("why " + target)["ways"][0]["end"] == "dropped", what
        return str(found[0]["advice"]) if found else ""

    def follow(self, advice: str) -> None:
        subprocess.run(advice.partition("; or")[0], shell=True, check=True)

    def stop(self) -> None:
        self.sluice.stop()
        self.api.stop()


def open_ufw(world: World) -> Ufw:
    ufw = Ufw(world.folder)
    ufw.say("allow 80")
    return ufw


def ufw_with_an_exception(world: World) -> None:
    ufw = open_ufw(world)
    world.start(STEER)
    advice = world.expect(CLOSED)
    assert world.connects(6) and world.sluice.command(f"why [{BALANCER[6]}]:80").returncode == 0
    assert world.sluice.command(f"why {CLUSTER_IP[4]}:80").returncode == 0
    assert world.sluice.command(f"why {BALANCER[4]}:80 --from 198.51.100.1").returncode == 0  # the node itself
    ufw.say(f"prepend allow to {BALANCER[4]} port 80 proto tcp")
    world.expect(CLOSED)
    found = re.match(r'add `(.*)` below "(.*)" in (\S+), then: ufw (\w+);', advice)
    assert found, advice
    ufw.edit(found[3], found[2], found[2] + "\n" + found[1])
    for _ in range(2):
        ufw.say(found[4])
        world.expect(OPEN)
    assert not world.plan(STEER)


def ufw_with_a_local_address(world: World) -> None:
    ufw = open_ufw(world)
    world.start(STEER)
    assert f"sluice run {BIND} (beside MetalLB or kube-vip, sluice also needs --ipvs-strict-arp)" in world.expect(CLOSED)
    rig.run(f"ip route add local {BALANCER[4]} dev client")  # as a cloud's agent does
    world.expect(OPEN)
    assert not world.plan(STEER)
    rig.run(f"ip route del local {BALANCER[4]} dev client")
    ufw.say("disable")
    world.expect(OPEN)
    ufw.say("--force enable")
    world.start(BIND)
    world.expect(OPEN)
    ufw.say("reload")
    world.expect(OPEN)
    assert world.plan(STEER) and not world.plan(BIND)


def ufw_before_a_take_over(world: World) -> None:
    open_ufw(world)
    rig.run("iptables-restore --noflush", PROXY)
    checks = world.json("doctor")["checks"]
    assert [one["level"] for one in checks if "ufw-not-local" in one["subject"] or one["level"] == "problem"] == ["note"], checks
    assert [(one["reason"], BIND in one["advice"]) for one in world.plan(STEER)] == [("NodeProblem", True)]
    assert not world.plan(BIND)
    world.publish([BALANCER[4]], "udp")
    assert [one["reason"] for one in world.plan(STEER)] == ["NodeProblem"]
    world.publish([])
    assert not world.plan(STEER)


def network_plugins(world: World) -> None:
    """They ask for local addresses too. Before ufw, their rules may accept any packet."""
    world.start(STEER)
    for plugin in rules.kube_router, rules.calico:
        rig.run("iptables-restore", rules.restore_text(plugin(4), 4))
        assert CAUSE not in json.dumps([world.json("doctor"), world.json("status")]) and not world.plan(STEER), plugin
    rig.run("nft flush table ip filter")
    rig.run("nft flush table ip raw")
    open_ufw(world)
    rig.run("iptables -I INPUT -m mark --mark 0x20000/0x20000 -j ACCEPT")
    assert "before.rules" in world.expect(IN_DOUBT)
    assert [one["reason"] for one in world.plan(STEER)] == ["NodeWarning"]
    rig.run(f"iptables -I ufw-not-local -i client -d {BALANCER[4]} -j ACCEPT")
    world.expect(OPEN)


def nftables(world: World) -> None:
    world.start(STEER)
    for (text, level), (family, name) in ((row, kind) for row in NFT for kind in ((4, "ip"), (6, "ip6"))):
        rig.run("nft -f -", f"table {name} wall {{ chain c {{ type filter hook {text}; }}; }}")
        if advice := world.expect(level, family, text):
            world.follow(advice)
            world.expect(OPEN, family, advice)
        rig.run(f"nft delete table {name} wall")


def iptables(world: World, kind: str) -> None:
    world.start(STEER)
    for (lines, level), (family, name) in ((row, kind) for row in IPTABLES for kind in ((4, "ip"), (6, "ip6"))):
        rig.run(f"{name}tables-{kind}-restore", "*filter\n" + "".join(f"-A INPUT {line}\n" for line in lines) + "COMMIT\n")
        if level is None:
            assert world.connects(family) and not world.json("doctor")["problems"], lines
        elif advice := world.expect(level, family, lines):
            world.follow(advice)
            world.expect(OPEN, family, advice)
        rig.run(f"{name}tables-{kind} -F")


CASES: dict[str, Callable[[World], None]] = {
    **rig.by_name(ufw_with_an_exception, ufw_with_a_local_address, ufw_before_a_take_over, network_plugins, nftables),
    "iptables-nft": lambda world: iptables(world, "nft"), "iptables-legacy": lambda world: iptables(world, "legacy")}

sys.exit(rig.main(__doc__, CASES, lambda name: rig.play(name, World, CASES[name])))
