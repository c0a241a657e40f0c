#!/usr/bin/python3 -B
"""`sluice wait` and `sluice wait --cluster` give the same answer on a single node. $SLUICE is the program.
With $RELEASED, its commands and its daemon each work with those of $SLUICE."""
import os
import socket
import subprocess
import sys
from typing import Callable

import rig

SERVICE, BACKEND, OTHER = ("10.96.0.10", 80), "10.1.1.2", "10.1.2.2"
REACHED, NOT_REACHED = 0, 3
LONG = "--timeout 100s"


class World:
    def __init__(self, folder: str) -> None:
        self.client, node = rig.host(), rig.host(forwards=True)
        rig.link(node, "client", self.client, "198.51.100.")
        self.pods = [rig.host() for _ in range(2)]
        for i, pod in enumerate(self.pods, 1):
            rig.link(node, f"pod{i}", pod, f"10.1.{i}.")
        rig.serve(self.pods[1], 8080, "other")
        with self.pods[0].entered():
            self.listener = socket.create_server(("", 8080))
        node.enter()
        self.sluice = rig.Daemon(folder)

    def start(self, annotations: dict[str, str] | None = None, program: str | None = None) -> None:
        path = self.sluice.folder + "/web.json"
        rig.write_manifest(path, rig.service("web", SERVICE[0], [BACKEND, OTHER], annotations=annotations))
        self.sluice.start(f"--manifests {path}", program)
        self.sluice.await_ready()

    def stop(self) -> None:
        self.sluice.stop()

    def expect(self, code: int, line: str, words: str = "", program: str | None = None) -> None:
        done = subprocess.run(self.sluice.words(line, program), capture_output=True, text=True)
        assert done.returncode == code and words in done.stdout + done.stderr, done

    def expect_waits(self, code: int, words: str = "", program: str | None = None) -> None:
        timeout = LONG if code == REACHED else "--timeout 1s"
        for condition in "quiet", "drained":
            for scope in "", "--cluster":
                self.expect(code, f"wait {condition} {BACKEND} {timeout} {scope}", words, program)

    def await_status(self, word: str) -> None:
        rig.until(lambda: word in self.sluice.says("status -o json"), f"status does not say {word}", pause_s=0.5)


def an_ejected_backend_is_not_quiet(w: World) -> None:
    w.start()
    w.expect_waits(NOT_REACHED)
    w.listener.close()
    for _ in range(4):
        rig.connect(w.client, SERVICE).close()
    w.await_status("BackendEjected")
    w.expect_waits(NOT_REACHED, "ejected")
    w.expect(REACHED, f"drain {BACKEND} --wait {LONG}", "is drained")
    w.expect_waits(REACHED)


def a_failing_backend_can_be_drained(w: World) -> None:
    w.start({"sluice/health-check": "tcp"})
    w.listener.close()
    w.await_status('"failing"')
    w.expect_waits(REACHED)
    w.expect(REACHED, f"drain {BACKEND} --wait {LONG}", "is drained")
    w.expect_waits(REACHED)


def waits_outlast_a_restart(w: World) -> None:
    w.start()
    waits = [subprocess.Popen(w.sluice.words(f"wait drained {BACKEND} {LONG} {scope}"), stdout=subprocess.PIPE, text=True)
             for scope in ("", "--cluster")]
    for wait in waits:
        assert wait.stdout and BACKEND in wait.stdout.readline()
    w.sluice.stop()
    w.start()
    w.expect(REACHED, f"drain {BACKEND}")
    assert [wait.wait() for wait in waits] == [REACHED, REACHED]


def prove_closed(w: World, ask: Callable[[], object]) -> None:
    """IPVS counts a closed connection for two minutes. ask() has to start the proof that ends the drain before."""
    w.start()
    for _ in range(2):
        with w.client.entered():
            socket.create_connection(SERVICE, 10).close()
    w.listener.accept()[0].close()
    assert w.sluice.request(f"POST /v1/drain?address={BACKEND}")
    ask()
    assert w.sluice.request("GET /v1/drains")["drains"][0]["now"]["inactive"] == 1


def a_wait_starts_the_proof(w: World) -> None:
    prove_closed(w, lambda: w.expect(REACHED, f"wait drained {BACKEND} {LONG}"))


def a_cluster_wait_starts_the_proof(w: World) -> None:
    prove_closed(w, lambda: w.expect(REACHED, f"wait drained {BACKEND} {LONG} --cluster"))


def drains_starts_the_proof(w: World) -> None:
    prove_closed(w, lambda: rig.until(lambda: "may be stopped" in w.sluice.says("drains"), "no proof", pause_s=0.5))


def drain_with(w: World, daemon: str | None, command: str | None) -> None:
    w.start(program=daemon)
    clients = [rig.connect(w.client, SERVICE) for _ in range(2)]
    w.expect_waits(NOT_REACHED, program=command)
    w.expect(NOT_REACHED, f"drain {BACKEND} --wait --timeout 3s", "the drain continues", command)
    w.expect(REACHED, f"wait quiet {BACKEND} {LONG}", "is quiet", command)
    for client in clients:
        client.close()
    w.expect_waits(REACHED, program=command)


def the_daemon_is_older(w: World) -> None:
    drain_with(w, os.environ["RELEASED"], None)


def the_command_is_older(w: World) -> None:
    drain_with(w, None, os.environ["RELEASED"])


CASES = rig.by_name(an_ejected_backend_is_not_quiet, a_failing_backend_can_be_drained, waits_outlast_a_restart,
                    a_wait_starts_the_proof, a_cluster_wait_starts_the_proof, drains_starts_the_proof)
if "RELEASED" in os.environ:
    CASES |= rig.by_name(the_daemon_is_older, the_command_is_older)
sys.exit(rig.main(__doc__, CASES, lambda name: rig.play(name, World, CASES[name])))
