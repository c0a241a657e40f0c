#!/usr/bin/python3 -B
"""What scripts rely on is the same after an upgrade from $RELEASED to $SLUICE, in the middle of an operator's drain.
On a sound machine, each command of both versions has the exit status that docs/stability.md promises.
cases/vm_upgrade.c checks the connections, the names of metrics, and the JSON of the other commands."""
import json
import os
import re
import socket
import subprocess
import sys
import time
from typing import Iterator

import rig

SERVICE, METRICS = ("10.96.0.1", 80), ("127.0.0.1", 10249)
PODS = ["10.244.0.2", "10.244.1.2"]
SETTLE_S = 12  # until it serves, and each periodic check has run
# Each of these has an exit status, and those with JSON have fields. {files} and {drained} are filled in.
COMMANDS = ["status", "status --brief", "drains", "doctor", "export", "plan --strict {files}", "probe ready",
            "why 10.96.0.99:80", "wait drained {drained} --timeout 1s",
            "history default/web -o json", "why 10.96.0.1:80 -o json", "probe up -o json", "plan {files} -o json",
            "config {files} -o json"]
UNKNOWN = ": exit status 2"  # wrong usage: the version does not have that command or option
# Commands and their exit statuses on a sound machine, in this order. A connection to {busy} is open.
WHILE_SERVING = [
    ("version", 0), ("help", 0), ("completion bash", 0), ("example 10.96.0.2:80 10.244.0.2:80", 0), ("prepare", 0),
    ("check {files}", 0), ("config {files}", 0), ("plan --strict {files}", 0), ("reload", 0), ("doctor", 0), ("export", 0),
    ("status", 0), ("status --brief", 0), ("drains", 0), ("traffic", 0), ("history", 0), ("why web", 0),
    ("probe live", 0), ("probe ready", 0), ("probe up", 0), ("probe complete", 0), ("relay", 0),
    ("why 10.96.0.99:80", 1), ("check /nonexistent", 1), ("undrain {idle}", 1), ("run {files}", 1), ("cleanup", 1),
    ("drain {idle}", 0), ("wait drained {idle}", 0), ("drain {busy}", 1), ("undrain {idle}", 0),
    ("drain --wait --timeout 1s {busy}", 3), ("wait drained --timeout 1s {busy}", 3), ("wait quiet {busy}", 0),
    ("status --brief", 0), ("undrain {busy}", 0),
    ("roll web {idle} -- true {{}}", 0), ("roll web {idle} -- false {{}}", 1),
]
AFTER_THE_STOP = [("status", 1), ("probe live", 1), ("reload", 1), ("drain {idle}", 1), ("cleanup", 0)]
NEED_SYSTEMD = {"take-over", "hand-back", "run-checks"}  # pair/pair.py runs them; here they only get a wrong option


def fields(value: object, path: str) -> Iterator[str]:
    """The path of each member. Those of all elements of a list count together."""
    yield path
    if isinstance(value, dict):
        for key, member in value.items():
            yield from fields(member, f"{path}.{key}")
    elif isinstance(value, list):
        for element in value:
            yield from fields(element, path + "[]")


class World:
    def __init__(self, folder: str) -> None:
        self.client, node = rig.host(), rig.host(forwards=True)
        rig.link(node, "client", self.client, "198.51.100.")
        self.pods = [rig.host() for _ in PODS]
        for i, pod in enumerate(self.pods):
            rig.link(node, f"pod{i}", pod, f"10.244.{i}.")
            rig.serve(pod, 8080, PODS[i])
        os.mkdir(folder + "/manifests")
        rig.write_manifest(folder + "/manifests/web.json", rig.service("web", SERVICE[0], PODS))
        self.files = f"--manifests {folder}/manifests"
        node.enter()
        self.sluice = rig.Daemon(folder)

    def stop(self) -> None:
        self.sluice.stop()

    def start(self, program: str) -> None:
        """The commands are those of the same version from now on."""
        self.sluice.stop()
        os.environ["SLUICE"] = program
        self.sluice.start(self.files)
        time.sleep(SETTLE_S)

    def promises(self, drained: str) -> set[str]:
        metrics = rig.http(socket.create_connection(METRICS), "GET /metrics")[1].splitlines()
        found = {"metric " + line.rsplit(" ", 1)[0] for line in metrics if line[0] != "#" and "build_info" not in line}
        for line in COMMANDS:
            words = self.sluice.words(line.format(files=self.files, drained=drained))
            done = subprocess.run(words[:2] if line == "export" else words, capture_output=True, text=True)  # it has no --run-dir
            found.add(f"{line}: exit status {done.returncode}")
            if line.endswith("json") and done.stdout:
                found.update(fields(json.loads(done.stdout), line + ": "))
        history = self.sluice.command("history default/web").stdout
        return found | {"history: " + line.split("  ")[-1] for line in history.splitlines()}


def an_upgrade_keeps_all_promises(world: World) -> None:
    current = os.environ["SLUICE"]
    world.start(os.environ["RELEASED"])
    held = rig.connect(world.client, SERVICE)
    drained = rig.ask(held)
    assert world.sluice.command(f"drain --limit 1h {drained}").returncode == 0
    time.sleep(SETTLE_S)
    before = world.promises(drained)
    world.start(current)
    after = world.promises(drained)
    assert not (unknown := [line for line in after if line.endswith(UNKNOWN)]), unknown
    lost = before - after
    assert not lost, f"of {len(before)} promises, these are broken:\n" + "\n".join(sorted(lost))
    assert rig.ask(held) == drained, "the connection that holds the drain is cut"


def commands_of(program: str) -> set[str]:
    return set(re.findall(r"(?m)^  ([a-z-]+)  ", rig.run(program + " --help")))


def wrong_statuses(world: World, program: str) -> Iterator[str]:
    def run(rows: list[tuple[str, int]]) -> Iterator[str]:
        for line, promised in rows:
            words = line.format(files=world.files, busy=busy, idle=idle).split()
            if words[0] in commands:
                done = subprocess.run([program, *words], input="", capture_output=True, text=True, timeout=120)
                if done.returncode != promised:
                    yield f"{program} {line}: exit status {done.returncode}, not {promised}\n{done.stdout}{done.stderr}"

    commands = commands_of(program)
    assert "run" in commands, commands
    world.start(program)
    with rig.connect(world.client, SERVICE) as held:
        busy = rig.ask(held)
        idle, = set(PODS) - {busy}
        yield from run(WHILE_SERVING + [(command + " --no-such-option", 2) for command in sorted(commands)])
    world.stop()
    if world.sluice.process.returncode:
        yield f"{program} run: exit status {world.sluice.process.returncode} after SIGTERM"
    yield from run(AFTER_THE_STOP)


def each_command_keeps_its_exit_status(world: World) -> None:
    released, current = os.environ["RELEASED"], os.environ["SLUICE"]
    listed = {line.split()[0] for line, _ in WHILE_SERVING} | NEED_SYSTEMD
    assert not (odd := listed ^ commands_of(current)), f"WHILE_SERVING and --help differ in {odd}"
    world.sluice.run_dir = "/run/sluice"  # the default, as not each command has --run-dir
    wrong = [*wrong_statuses(world, released), *wrong_statuses(world, current)]
    assert not wrong, "\n".join(wrong)


CASES = rig.by_name(an_upgrade_keeps_all_promises, each_command_keeps_its_exit_status)
sys.exit(rig.main(__doc__, CASES, lambda name: rig.play(name, World, CASES[name])))
