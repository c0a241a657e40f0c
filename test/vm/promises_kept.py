#!/usr/bin/python3 -B
"""What scripts rely on is the same after an upgrade from $RELEASED to $SLUICE, in the middle of an operator's drain.
cases/vm_upgrade.c checks the connections, the names of metrics, and the JSON of the other commands."""
import json
import os
import socket
import subprocess
import sys
import time
from typing import Iterator

import rig

SERVICE, METRICS = ("10.96.0.1", 80), ("127.0.0.1", 10249)
PODS = ["10.244.0.2", "10.244.1.2"]
SETTLE_S = 12  # until it serves, and each periodic check has run. The first release has no `probe ready`
# Each of these has an exit status, and those with JSON have fields. {files} and {drained} are filled in.
COMMANDS = ["status", "status --brief", "drains", "doctor", "export", "plan --strict {files}", "probe ready",
            "why 10.96.0.99:80", "wait drained {drained} --timeout 1s",
            "history default/web -o json", "why 10.96.0.1:80 -o json", "probe up -o json", "plan {files} -o json",
            "config {files} -o json"]
UNKNOWN = ": exit status 2"  # wrong usage: the version does not have that command or option
# Wrong results of a release, and the right ones, which all other releases give. docs/releases.md names each.
CORRECTED = {"0.8.0": {"export: exit status 1": "export: exit status 0"}}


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
        os.mkdir(folder + "/manifests")  # the first release takes no single file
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
    corrected = CORRECTED.get(json.loads(rig.run(os.environ["RELEASED"] + " version -o json"))["version"], {})
    before = {corrected.get(line, line) for line in world.promises(drained)}
    world.start(current)
    after = world.promises(drained)
    assert not (unknown := [line for line in after if line.endswith(UNKNOWN)]), unknown
    lost = [line for line in before - after if not line.endswith(UNKNOWN)]
    assert not lost, f"of {len(before)} promises, these are broken:\n" + "\n".join(sorted(lost))
    assert rig.ask(held) == drained, "the connection that holds the drain is cut"


CASES = rig.by_name(an_upgrade_keeps_all_promises)
sys.exit(rig.main(__doc__, CASES, lambda name: rig.play(name, World, CASES[name])))
