#!/usr/bin/python3 -B
"""boot.py [CASE...]: what a director keeps over a boot. The boot is imitated: the daemon is killed, and the run directory and
the kernel's tables go. $SLUICE is the program, and $RELEASED is 1.1.0."""
import os
import shutil
import subprocess
import sys

import rig

ADDRESS, WEB1, WEB2 = "203.0.113.10", "10.1.1.2", "10.1.2.2"
HEAD = f"apiVersion: sluice/v1\nservers: {{web1: {WEB1}, web2: {WEB2}}}\nservices:\n"
WEB = HEAD + f"  web: {{address: {ADDRESS}, ports: 80, servers: [web1, web2]}}\n"


class World:
    def __init__(self, folder: str) -> None:
        self.files, self.state, self.client = folder + "/etc", folder + "/state", rig.host()
        servers = {address: rig.host() for address in (WEB1, WEB2)}
        self.director = rig.host(forwards=True)
        rig.link(self.director, "client", self.client, "198.51.100.")
        for i, (address, server) in enumerate(servers.items()):
            rig.link(self.director, f"server{i}", server, address[:-1])
            rig.serve(server, 80, address)
        os.mkdir(self.files)
        os.mkdir(self.state)
        os.environ["STATE_DIRECTORY"] = self.state
        self.write("web.yaml", WEB)
        self.sluice = rig.Daemon(folder, "--manifests " + self.files)

    def write(self, name: str, text: str) -> None:
        with open(f"{self.files}/.new", "w") as f:
            f.write(text)
        os.rename(f.name, f"{self.files}/{name}")

    def start(self, program: str | None = None) -> None:
        self.sluice.start("--manifests " + self.files, program)
        self.sluice.await_ready()

    def switch_off(self) -> None:
        self.sluice.kill()
        shutil.rmtree(self.sluice.run_dir, ignore_errors=True)
        rig.run("ipvsadm -C")
        rig.run("nft flush ruleset")

    def boot(self) -> None:
        self.switch_off()
        self.start()

    def order(self, line: str, code: int = 0) -> str:
        done = self.sluice.command(line)
        assert done.returncode == code, done.stdout + done.stderr
        return " ".join((done.stdout + done.stderr).split())

    def reached(self) -> set[str]:
        found = set()
        try:
            for _ in range(6):
                with rig.connect(self.client, (ADDRESS, 80)) as client:
                    found.add(rig.ask(client))
        except OSError:
            return set()
        return found

    def await_reached(self, *servers: str) -> None:
        rig.until(lambda: self.reached() == set(servers), self.sluice.log, 20, 0.3)

    def stop(self) -> None:
        self.sluice.stop()


def a_drain_lasts_until_undrain(w: World) -> None:
    assert "reboot" not in w.order("drain web1")
    w.switch_off()
    w.write("web.yaml", WEB.replace("ports", "prots"))
    w.start()
    w.await_reached(WEB2)
    w.order("undrain web1")
    w.boot()
    w.await_reached(WEB1, WEB2)


def a_new_file_takes_no_port(w: World) -> None:
    w.write("web.yaml", WEB.replace("[web1, web2]", "[web1]"))
    w.write("staging.yaml", WEB.replace("  web:", "  staging:").replace("[web1, web2]", "[web2]"))
    assert "in use by default/web, of web.yaml" in w.order("reload", 1)
    assert subprocess.run([os.environ["SLUICE"], "check", w.files], capture_output=True).returncode == 1
    w.await_reached(WEB1)
    w.boot()
    w.order("reload", 1)
    w.await_reached(WEB1)
    os.remove(w.files + "/web.yaml")
    w.await_reached(WEB2)
    w.order("reload")


def cleanup_ends_a_drain(w: World) -> None:
    w.order("drain web1")
    w.stop()
    w.order("cleanup")
    assert not os.listdir(w.state)
    w.start()
    w.await_reached(WEB1, WEB2)


def a_clone_ignores_a_drain(w: World) -> None:
    """ramfs stands for a disk, because an id on tmpfs does not count."""
    def set_id(number: int) -> None:
        with open("/mnt/id", "w") as f:
            print(f"{number:032}", file=f)

    rig.run("touch /etc/machine-id")
    rig.run("mount -t ramfs none /mnt")
    set_id(1)
    rig.run("mount --bind /mnt/id /etc/machine-id")
    w.boot()
    w.order("drain web1")
    w.boot()
    w.await_reached(WEB2)
    set_id(2)
    w.boot()
    w.await_reached(WEB1, WEB2)
    rig.run("umount /etc/machine-id /mnt")


def a_bad_disk_stops_no_drain(w: World) -> None:
    w.stop()
    rig.run(f"mount -t tmpfs -o size=8k none {w.state}")  # the stamp and the text fill it
    w.start()
    assert "or a reboot" in w.order("drain web1")
    w.await_reached(WEB2)
    assert "No space left" in w.sluice.says("status")
    rig.run(f"mount -o remount,size=1m {w.state}")
    rig.until(lambda: "No space left" not in w.sluice.says("status"), w.sluice.log)
    w.boot()
    w.await_reached(WEB2)
    rig.run(f"mount -o remount,ro {w.state}")
    w.order("undrain web1")
    assert "not saved for the next boot" in w.sluice.says("status")
    w.boot()
    w.await_reached(WEB1, WEB2)
    w.stop()
    rig.run("umount " + w.state)


def a_downgrade_revives_nothing(w: World) -> None:
    for upgrade in w.stop, w.switch_off:
        w.order("drain web1")
        w.stop()
        w.start(os.environ["RELEASED"])
        w.order("undrain web1")
        upgrade()
        w.start()
        w.boot()
        w.await_reached(WEB1, WEB2)
    w.stop()
    w.start(os.environ["RELEASED"])
    w.order("drain web2")
    w.stop()
    w.start()
    w.boot()
    w.await_reached(WEB1)
    assert "damaged" not in w.sluice.log()


CASES = rig.by_name(a_drain_lasts_until_undrain, a_new_file_takes_no_port, cleanup_ends_a_drain, a_clone_ignores_a_drain,
                    a_bad_disk_stops_no_drain, a_downgrade_revives_nothing)
QUICK = "a-drain-lasts-until-undrain", "a-new-file-takes-no-port"
sys.exit(rig.main(__doc__, CASES, lambda name: rig.play(name, World, CASES[name]), QUICK))
