#!/usr/bin/python3 -B
"""tcp checks with a payload or a text, against backends that accept connections but do not work. $SLUICE is the program."""
import contextlib
import socket
import sys
import threading

import rig

SERVICE = rig.both("10.96.0.10", "fd00:96::10")
NETWORKS = rig.both("10.244.%d.", "fd00:244:%d::")


class Backend:
    """Responds to each read with its name and its reply."""

    def __init__(self, node: rig.Namespace, number: int, family: int) -> None:
        self.name, self.greeting, self.reply, self.received = f"pod{number}", b"", b"+PONG", set[bytes]()
        self.address = NETWORKS[family] % number + "2"
        pod = rig.host()
        rig.link(node, self.name, pod, NETWORKS[family] % number)
        with pod.entered():
            self.listener = socket.create_server(("", 8080), family=socket.AF_INET6, dualstack_ipv6=True)
        threading.Thread(target=self.accept, daemon=True).start()

    def accept(self) -> None:
        while True:
            threading.Thread(target=self.talk, args=(self.listener.accept()[0],), daemon=True).start()

    def talk(self, peer: socket.socket) -> None:
        with peer, contextlib.suppress(OSError):
            peer.send(self.greeting)
            while data := peer.recv(2000):
                self.received.add(data)
                peer.send(self.name.encode() + self.reply)


class World:
    def __init__(self, folder: str) -> None:
        self.folder, self.node, self.sluice = folder, rig.host(forwards=True), rig.Daemon(folder)

    def start(self, family: int, check: str, text: str, greeting: bytes = b"", key: str = "text") -> list[Backend]:
        self.family, self.client = family, rig.host()
        rig.link(self.node, "client", self.client, NETWORKS[family] % 9)
        backends = [Backend(self.node, i, family) for i in range(2)]
        for backend in backends:
            backend.greeting = greeting
        annotations = {"sluice/health-check": check, f"sluice/health-check-{key}": text, "sluice/health-check-interval": "500ms"}
        rig.write_manifest(self.folder + "/db.json",
                           rig.service("db", SERVICE[family], [b.address for b in backends], annotations=annotations))
        with self.node.entered():
            self.sluice.start(f"--manifests {self.folder}/db.json")
            self.sluice.await_ready()
        return backends

    def serving(self) -> set[str]:
        names = set()
        for _ in range(4):
            with rig.connect(self.client, (SERVICE[self.family], 80)) as client:
                client.send(b"?")
                names.add(next(line for line in client.makefile() if line.startswith("pod"))[:4])
        return names

    def expect(self, logged: str, *names: str) -> None:
        rig.until(lambda: logged in self.sluice.log(), f"the log does not say: {logged}", pause_s=0.2)
        rig.until(lambda: self.serving() == set(names), f"not exactly {names} serve", limit_s=5, pause_s=0.2)

    def stop(self) -> None:
        self.sluice.stop()


def a_wrong_response_takes_a_backend_out(world: World) -> None:
    first, second = world.start(4, "tcp:///PING%0d%0a", "+PONG")
    second.reply = b"+PONG\n"
    first.reply = b"-LOADING \033[2J\n"
    world.expect("backend=10.244.0.2:8080 check=tcp: a response, but not the text within 2s", "pod1")
    assert "LOADING" not in world.sluice.log() + world.sluice.says("status default/db")
    assert second.received == {b"PING\r\n", b"?"}, second.received
    first.reply = b"+PONG\n"
    world.expect("check-passes service=default/db backend=10.244.0.2:8080", "pod0", "pod1")


def a_missing_greeting_takes_a_backend_out(world: World) -> None:
    first, second = world.start(6, "tcp", "220 ", greeting=b"220 ready\n")
    first.reply = second.reply = b"\n"
    first.greeting = b""
    world.expect("backend=[fd00:244::2]:8080 check=tcp: connected, but no answer within 2s", "pod1")
    assert second.received == {b"?"}, second.received


def a_wrong_byte_takes_a_backend_out(world: World) -> None:
    """The bytes differ only after a NUL."""
    first, second = world.start(4, "tcp:///%00%ff", "%0a%00%01", key="bytes")
    first.reply, second.reply = b"\n\0\2", b"\n\0\1"
    world.expect("backend=10.244.0.2:8080 check=tcp: a response, but not the expected one within 2s", "pod1")
    assert second.received == {b"\0\xff", b"?"}, second.received


def a_drain_sends_no_path_as_a_payload(world: World) -> None:
    """`sluice drain` probes the backends of an https check with a SYN."""
    backends = world.start(4, "https:///healthz", "up")
    with world.node.entered():
        done = world.sluice.command("drain " + backends[0].address)
    assert done.returncode == 0, done.stderr
    assert not [data for backend in backends for data in backend.received if data.startswith(b"/healthz")]


CASES = rig.by_name(a_wrong_response_takes_a_backend_out, a_missing_greeting_takes_a_backend_out,
                    a_wrong_byte_takes_a_backend_out, a_drain_sends_no_path_as_a_payload)
sys.exit(rig.main(__doc__, CASES, lambda name: rig.play(name, World, CASES[name])))
