#!/usr/bin/python3 -B
"""A silence limit where no probe gets through, and no new connection comes. $SLUICE is the program."""
import select
import socket
import sys
import threading
import time

import rig

SERVICE = rig.both("10.96.0.10", "fd00:96::10")
NETWORKS = rig.both("10.244.%d.", "fd00:244:%d::")
LIMIT_S = 10


class Pod:
    """Accepts connections, and leaves the rest to its kernel."""

    def __init__(self, node: rig.Namespace, number: int, family: int) -> None:
        self.space, self.address, self.peers = rig.host(), NETWORKS[family] % number + "2", list[socket.socket]()
        rig.link(node, f"pod{number}", self.space, NETWORKS[family] % number)
        with self.space.entered():
            self.listener = socket.create_server(("", 8080), family=socket.AF_INET6, dualstack_ipv6=True)
        threading.Thread(target=self.accept, daemon=True).start()

    def accept(self) -> None:
        while True:
            self.peers.append(self.listener.accept()[0])

    def drop(self, match: str) -> None:
        self.space.run("nft -f -", "table inet t { chain t { type filter hook input priority 0; %s drop; }; }" % match)


class World:
    def __init__(self, folder: str) -> None:
        self.folder, self.node, self.sluice = folder, rig.host(forwards=True), rig.Daemon(folder)

    def start(self, family: int, connections: int, options: str = "") -> list[socket.socket]:
        """By its affinity, the client has all connections with one pod."""
        client = rig.host()
        rig.link(self.node, "client", client, NETWORKS[family] % 9)
        self.pods = [Pod(self.node, i, family) for i in range(2)]
        rig.write_manifest(self.folder + "/db.json",
                           rig.service("db", SERVICE[family], [pod.address for pod in self.pods], sessionAffinity="ClientIP",
                                       annotations={"sluice/silence-limit": f"{LIMIT_S}s"}))
        with self.node.entered():
            self.sluice.start(f"--manifests {self.folder}/db.json {options}")
            self.sluice.await_ready()
        pool = [rig.connect(client, (SERVICE[family], 80)) for _ in range(connections)]
        time.sleep(3)
        return pool

    def ignore(self, match: str) -> None:
        for pod in self.pods:
            pod.drop("tcp dport 8080 " + match)

    def stop(self) -> None:
        self.sluice.stop()


def are_reset(pool: list[socket.socket]) -> int:
    return len(select.select(pool, [], [], 0)[0])


def ignored_connections_are_reset(world: World, family: int = 4, options: str = "") -> None:
    pool = world.start(family, 20, options)
    world.ignore("")
    pool[0].send(b"?")
    time.sleep(LIMIT_S)
    assert not are_reset(pool), "a reset has come before the limit"
    rig.until(lambda: are_reset(pool) == len(pool), lambda: f"{are_reset(pool)} are reset", pause_s=0.5)
    assert "has ignored for the silence limit" in world.sluice.log()
    assert "rs-del" not in world.sluice.log() and "rs-zero" not in world.sluice.log(), "clients with affinity have moved"


def masqueraded_ones_are_reset_over_ipv6(world: World) -> None:
    ignored_connections_are_reset(world, 6, "--masquerade-all")


def a_live_connection_among_forgotten_ones_stays(world: World) -> None:
    pool = world.start(4, 300)
    live = pool.pop()
    world.ignore(f"tcp sport != {live.getsockname()[1]}")
    pool[0].send(b"?")
    time.sleep(4 * LIMIT_S)
    assert "is failing" in world.sluice.says("history db"), "sluice has suspected nothing"
    assert not are_reset([live]), "the live connection is cut"


CASES = rig.by_name(ignored_connections_are_reset, masqueraded_ones_are_reset_over_ipv6,
                    a_live_connection_among_forgotten_ones_stays)
sys.exit(rig.main(__doc__, CASES, lambda name: rig.play(name, World, CASES[name]), ["ignored-connections-are-reset"]))
