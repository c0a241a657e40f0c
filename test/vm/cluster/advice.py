#!/usr/bin/python3 -B
"""What the doctor and a plan advise on a cluster's node has to work, and to harm nobody. $SLUICE is the program."""
import json
import socket
import sys

import rig

FLOATING, POD = "192.0.2.50", "10.244.1.2"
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
        self.sluice = rig.Daemon(folder)
        self.client, self.node = rig.host(), rig.host(forwards=True)
        rig.link(self.node, "lan", self.client, "192.0.2.")
        self.node.enter()
        self.api = rig.Api()
        self.api.put_node("node", ["192.0.2.1"])
        self.options = self.api.options + " --hostname-override node "

    def start(self, option: str = "") -> None:
        self.sluice.stop()
        self.sluice.start(self.options + option)
        self.sluice.await_ready()

    def json(self, line: str) -> rig.Object:
        answer: rig.Object = json.loads(self.sluice.command(line + " -o json").stdout)
        return answer

    def findings(self, subject: str) -> list[rig.Object]:
        return [one for one in self.json("doctor")["checks"] if one["subject"].startswith(subject)]

    def answers_arp(self) -> bool:
        self.client.run("ip neighbour flush all")
        with self.client.socket(socket.AF_INET) as s:
            s.settimeout(1.5)
            s.connect_ex((FLOATING, 80))
        return "lladdr" in self.client.run("ip neighbour show " + FLOATING)

    def stop(self) -> None:
        self.sluice.stop()
        self.api.stop()


def a_floating_external_ip_is_named(world: World) -> None:
    """The other addresses are the node's own, one in no network of it, and a cluster IP in a flat network."""
    def planned(option: str = "") -> list[str]:
        problems = world.json("plan --brief " + world.options + option)["problems"]
        return [one["object"] for one in problems if "ARP" in one["text"] and "only one" not in one["text"]]

    world.api.put(*rig.service("web", "192.0.2.40", [POD], externalIPs=[FLOATING, "192.0.2.1", "203.0.113.9"]))
    assert not planned(), "nothing changes for a node that has no other mode"
    rig.run("iptables-restore", PROXY)
    assert not world.answers_arp()
    assert planned() == ["external IP " + FLOATING] and not planned("--ipvs-strict-arp")
    rig.run("iptables-restore", "*nat\nCOMMIT\n")
    world.start()
    assert world.answers_arp()
    found, = world.findings("external IP")
    assert FLOATING in found["subject"] and "only one" not in found["found"], found
    world.start(found["advice"].partition("sluice run ")[2])
    assert not world.answers_arp() and not world.findings("external IP")


def a_pair_between_bridges_gets_no_hairpin_mode(world: World) -> None:
    """As on Proxmox. With that mode at both ends, broadcasts would go in a circle."""
    rig.run("modprobe br_netfilter")
    rig.sysctl("bridge/bridge-nf-call-iptables", 1)
    world.node.ip(["link add vmbr0 up type bridge", "link add fwbr up type bridge", "link add fwln up type veth peer fwpr",
                   "link set fwln master fwbr", "link set fwpr up master vmbr0"])
    world.start()
    assert not world.findings("bridge port")
    pod = rig.host()
    rig.plug(world.node, "pod", pod, [POD + "/24"], [], bridge="vmbr0")
    world.node.enter()
    assert [one["subject"] for one in world.findings("bridge port")] == ["bridge port pod"]


CASES = rig.by_name(a_floating_external_ip_is_named, a_pair_between_bridges_gets_no_hairpin_mode)

sys.exit(rig.main(__doc__, CASES, lambda name: rig.play(name, World, CASES[name])))
