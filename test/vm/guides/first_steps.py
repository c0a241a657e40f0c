#!/usr/bin/python3 -B
"""What a director says to a new user who has left out a step. $SLUICE is the program."""
import os
import subprocess
import sys
from pathlib import Path

import rig

DEFAULTS = Path("/etc/default/sluice")
WEB = "web: {address: 10.96.0.10, ports: [80], servers: [10.1.0.5, 10.1.0.6]}"


class World:
    def __init__(self, folder: str) -> None:
        self.files, self.node, self.sluice = folder + "/files", rig.host(forwards=True), rig.Daemon(folder)
        self.options = f"--manifests {self.files}"
        os.mkdir(self.files)
        subprocess.run(["mount", "-t", "tmpfs", "none", DEFAULTS.parent], check=True)

    def write(self, service: str) -> None:
        Path(self.files, "a.yaml").write_text(f"apiVersion: sluice/v1\nservices:\n  {service}\n")

    def start(self) -> None:
        with self.node.entered():
            self.sluice.start(self.options)
            self.sluice.await_ready()

    def reload(self) -> str:
        done = self.sluice.command("reload")
        assert done.returncode == 0, done.stderr
        return done.stderr

    def stop(self) -> None:
        self.sluice.stop()
        subprocess.run(["umount", DEFAULTS.parent], check=True)


def an_empty_folder_needs_a_file(world: World) -> None:
    world.start()
    said = world.sluice.says("status")
    assert "write a file there" in said and "kubectl" not in said, said


def edited_options_need_a_restart(world: World) -> None:
    DEFAULTS.write_text(f'SLUICE_OPTIONS="{world.options}"\n')
    world.write(WEB)
    world.start()
    DEFAULTS.write_text(f"# a comment\nSLUICE_OPTIONS='{world.options}'\n")
    assert world.reload() == ""
    DEFAULTS.write_text(f'SLUICE_OPTIONS="{world.options} --masquerade-all"\n')
    said = world.reload()
    assert "systemctl restart sluice" in said and "systemctl restart sluice" in world.sluice.log(), said
    assert world.sluice.command("status --brief").returncode == 0
    assert "systemctl restart sluice" in world.sluice.says("status")
    DEFAULTS.write_text(f'SLUICE_OPTIONS="{world.options}"\n')
    assert world.reload() == ""


def another_daemons_options_do_not_count(world: World) -> None:
    DEFAULTS.write_text('SLUICE_OPTIONS="--manifests /etc/sluice"\n')
    world.write(WEB)
    world.start()
    DEFAULTS.write_text('SLUICE_OPTIONS="--manifests /etc/sluice --masquerade-all"\n')
    assert world.reload() == ""


def a_reload_names_a_mark_that_is_not_served(world: World) -> None:
    world.write(WEB)
    world.start()
    world.write(WEB + "\n  shop: {firewall-mark: 7, servers: [10.1.0.5]}")
    said = world.reload()
    assert "default/shop: it is not served" in said, said


def status_translates_a_scheduler(world: World) -> None:
    world.write(WEB)
    world.start()
    world.write(WEB.replace("}", ", scheduler: leastconn}"))
    rig.until(lambda: "has no scheduler" in world.sluice.says("status"), "the scheduler is not missed", pause_s=0.2)
    said = world.sluice.says("status")
    assert "set `scheduler` to lc, or wlc" in said and "modprobe" not in said, said


def a_wait_asks_for_a_drain(world: World) -> None:
    world.write(WEB)
    world.start()
    done = world.sluice.command("wait drained 10.1.0.5 --timeout 4s")
    assert done.returncode == 3 and done.stderr.count("a wait starts no drain") == 1, done.stderr
    assert "default/web still uses 10.1.0.5" in done.stderr, done.stderr
    assert "still in service: use `sluice drain` first" in done.stderr, done.stderr


def doctor_says_where_options_go(world: World) -> None:
    DEFAULTS.write_text("")
    world.write(WEB)
    world.start()
    with world.node.entered():
        said = world.sluice.says("doctor -o json")
    assert "sluice run --ipvs-strict-arp. Add options to /etc/default/sluice" in said and "kubectl" not in said, said


def no_port_is_open_to_clients(world: World) -> None:
    world.write(WEB)
    world.start()
    listeners = [line.split()[3] for line in world.node.run("ss -Hltn").splitlines()]
    assert "127.0.0.1:10256" in listeners and all(at.startswith(("127.0.0.1:", "[::1]:")) for at in listeners), listeners


CASES = rig.by_name(an_empty_folder_needs_a_file, edited_options_need_a_restart, another_daemons_options_do_not_count,
                    a_reload_names_a_mark_that_is_not_served, a_wait_asks_for_a_drain, doctor_says_where_options_go,
                    status_translates_a_scheduler, no_port_is_open_to_clients)
sys.exit(rig.main(__doc__, CASES, lambda name: rig.play(name, World, CASES[name])))
