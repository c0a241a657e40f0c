#!/usr/bin/python3 -B
"""given_up.py [CASE...]: a single director is started again with --bind-mode=vrrp, which removes the address that it has bound.
$SLUICE is the program."""
import os
import subprocess
import sys

import rig

ADDRESS = rig.both("203.0.113.10", "2001:db8:1::10")
NETWORK = rig.both("192.0.2.", "2001:db8:2::")
# It hears no other director, but stays the standby for two minutes.
STANDBY = "vrrp_instance lb {\n interface web\n virtual_router_id 51\n advert_int 40\n virtual_ipaddress {\n %s\n }\n}\n"


class World:
    def __init__(self, folder: str, family: int) -> None:
        self.folder, self.address, self.keepalived = folder, ADDRESS[family], None
        self.server, self.director = rig.host(), rig.host(forwards=True)
        rig.link(self.director, "web", self.server, NETWORK[family])
        rig.write_manifest(folder + "/web.json", rig.service("web", self.address, [NETWORK[family] + "2"]))
        self.sluice = rig.Daemon(folder, f"--manifests {folder}/web.json")

    def restart(self, mode: str) -> None:
        self.sluice.stop()
        self.sluice.start(f"--manifests {self.folder}/web.json --bind-mode={mode}")
        self.sluice.await_ready()

    def start_standby(self) -> None:
        with open(self.folder + "/keepalived.conf", "w") as f:
            f.write(STANDBY % self.address)
        self.keepalived = subprocess.Popen(["keepalived", "-nP", "-f", f.name, "-p", f.name + ".pid", "-r", f.name + ".vrrp"])
        rig.until(lambda: ":0070 " in rig.run("cat /proc/net/raw /proc/net/raw6"), "keepalived has no socket", pause_s=0.2)

    def has_address(self) -> bool:
        return self.address + "/" in rig.run("ip address")

    def expect_problem(self) -> None:
        assert not self.has_address() and self.sluice.command("status --brief").returncode
        for command in "status", "why web":
            said = " ".join(self.sluice.says(command).split())
            assert f"removed the address {self.address} because of --bind-mode=vrrp" in said, said

    def expect_none(self) -> None:
        rig.until(lambda: not self.sluice.command("status --brief").returncode, lambda: self.sluice.says("status"), 5, 0.2)
        rig.until(lambda: not os.path.exists(self.sluice.run_dir + "/given-up"), "the file stays", pause_s=0.2)

    def stop(self) -> None:
        self.sluice.stop()
        if self.keepalived:
            self.keepalived.terminate()
            self.keepalived.wait()


def it_lasts_until_a_remedy(w: World) -> None:
    for _ in range(2):
        w.restart("vrrp")
        w.expect_problem()
    w.restart("address")
    assert w.has_address()
    w.expect_none()
    w.restart("vrrp")
    w.expect_problem()
    w.start_standby()
    w.expect_none()
    assert not w.has_address()


def a_standby_has_none(w: World) -> None:
    w.start_standby()
    w.restart("vrrp")
    w.expect_none()
    assert not w.has_address() and "VRRP daemon" not in w.sluice.log()


CASES = {f"{name}-ipv{family}": (case, family)
         for name, case in rig.by_name(it_lasts_until_a_remedy, a_standby_has_none).items() for family in rig.FAMILIES}


def passes(name: str) -> bool:
    case, family = CASES[name]
    return rig.play(name, lambda folder: World(folder, family), case)


sys.exit(rig.main(__doc__, CASES, passes, ["it-lasts-until-a-remedy-ipv4"]))
