#!/usr/bin/python3 -B
"""The API server's name has several addresses, and some are dead. It speaks HTTP/2, through nginx. $SLUICE is the program."""
import os
import socket
import sys
from typing import Callable, Iterable

import rig

sys.path.append(os.path.dirname(os.path.realpath(__file__)) + "/../../api")
import front  # noqa: E402

CLONE_NEWNS = 0x20000
NAME, PORT = "kube.test", 6443
V4, V6 = [f"203.0.113.{i}" for i in range(1, 7)], ["2001:db8:1::1", "2001:db8:1::2"]
KUBECONFIG = f"""current-context: x
contexts: [{{name: x, context: {{cluster: c, user: u}}}}]
clusters: [{{name: c, cluster: {{server: "https://{NAME}:{PORT}", certificate-authority: server.crt}}}}]
users: [{{name: u, user: {{token: any}}}}]
"""


class World:
    def __init__(self, folder: str) -> None:
        self.folder, self.sluice = folder, rig.Daemon(folder)
        self.node, self.far = rig.host(), rig.host()
        rig.link(self.far, "node", self.node, "192.0.2.", "2001:db8::")
        self.far.ip(rig.address_lines("lo", V4 + V6))
        self.far.run("nft -f -", "table inet t { chain input { type filter hook input priority 0; }; "
                                 "chain output { type filter hook output priority 0; }; }")
        self.api = rig.Api()
        self.api.put_node("n1", ["192.0.2.2"])
        self.api.put(*rig.service("first", "10.96.0.1", ["10.244.1.1"]))
        front.make_certificates(folder)
        self.nginx = front.start(folder, self.api.port, [f"0.0.0.0:{PORT}", f"[::]:{PORT}"])
        self.node.enter()

    def name(self, addresses: Iterable[str]) -> list[str]:
        """Returns them in the resolver's order."""
        with open(self.folder + "/hosts", "w") as f:
            f.writelines(f"{address} {NAME}\n" for address in addresses)
        rig.checked(rig.LIBC.unshare(CLONE_NEWNS), "unshare")
        rig.run("mount --make-rprivate /")
        rig.run(f"mount --bind {f.name} /etc/hosts")
        return [str(found[4][0]) for found in socket.getaddrinfo(NAME, PORT, type=socket.SOCK_STREAM)]

    def rule(self, chain: str, text: str) -> None:
        self.far.run("nft -f -", f"add rule inet t {chain} {text}")

    def block(self, addresses: Iterable[str], verdict: str = "drop") -> None:
        for address in addresses:
            family = "ip6" if ":" in address else "ip"
            self.rule("input", f"{family} daddr {address} tcp dport {PORT} {verdict}")
            if verdict == "drop":
                self.rule("output", f"{family} saddr {address} drop")

    def await_service(self, address: str) -> None:
        rig.until(lambda: f"serve vs={address}:80" in self.sluice.log(), address + " is not served", limit_s=120, pause_s=0.5)

    def start(self) -> None:
        with open(self.folder + "/config", "w") as f:
            f.write(KUBECONFIG)
        self.sluice.start(f"--kubeconfig {f.name} --kube-api-content-type application/json --hostname-override n1")
        self.await_service("10.96.0.1")

    def stop(self) -> None:
        self.sluice.stop()
        self.nginx.kill()
        self.api.stop()


def dies(world: World, addresses: list[str]) -> None:
    """All but the last, while sluice watches."""
    dead = world.name(addresses)[:-1]
    world.start()
    rig.until(lambda: world.api.ask("watching") == "3", "no watches", pause_s=0.2)
    world.block(dead)
    world.api.put(*rig.service("second", "10.96.0.2", ["10.244.1.2"]))
    world.await_service("10.96.0.2")


def the_first_of_two_dies(world: World) -> None:
    dies(world, V4[:2])


def two_of_three_die(world: World) -> None:
    dies(world, V4[:3])


def only_the_last_ipv4_address_lives(world: World) -> None:
    addresses = world.name(V6 + V4[:2])
    addresses.remove([address for address in addresses if address in V4][-1])
    world.block(addresses)
    world.start()


def only_the_last_ipv6_address_lives(world: World) -> None:
    addresses = world.name(V6 + V4[:2])
    addresses.remove([address for address in addresses if address in V6][-1])
    world.block(addresses)
    world.start()


def five_of_six_refuse(world: World) -> None:
    world.block(world.name(V4)[:-1], "reject with tcp reset")
    world.start()


def each_connection_needs_three_syns(world: World) -> None:
    world.name(V4[:1])
    for seen in "once", "twice":
        world.far.run("nft -f -", f"add set inet t {seen} {{ type inet_service; flags dynamic; }}")
        world.rule("input", f"tcp dport {PORT} tcp sport != @{seen} add @{seen} {{ tcp sport }} drop")
    world.start()


CASES: dict[str, Callable[[World], None]] = rig.by_name(
    the_first_of_two_dies, two_of_three_die, only_the_last_ipv4_address_lives, only_the_last_ipv6_address_lives,
    five_of_six_refuse, each_connection_needs_three_syns)

sys.exit(rig.main(__doc__, CASES, lambda name: rig.play(name, World, CASES[name]), quick=["two-of-three-die"]))
