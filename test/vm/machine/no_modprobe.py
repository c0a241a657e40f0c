#!/usr/bin/env python3
"""no_modprobe.py: a kernel that loads no module on demand, as on Talos. The modules that the doctor names must suffice.

Only for a virtual machine, in which it is the first program."""
import json
import re
import sys
import tempfile
from pathlib import Path

sys.dont_write_bytecode = True
import rig  # noqa: E402

MODPROBE = Path("/proc/sys/kernel/modprobe")
SCHEDULER = "--ipvs-scheduler=nq"


def named_modules(sluice, level):
    checks = json.loads(sluice.command("doctor -o json " + SCHEDULER).stdout)["checks"]
    return [name for check in checks if check["level"] == level and "kernel.modprobe" in check["found"]
            for name in re.match("load (.*) at boot", check["advice"])[1].split(", ")]


def load(names):
    for name in names:
        rig.run("modprobe " + name)


def the_doctor_names_each_module(sluice):
    options = f"--manifests {sluice.folder}/web.json {SCHEDULER}"
    rig.write_manifest(sluice.folder + "/web.json", rig.service("web", "203.0.113.10", ["192.0.2.11"]))
    needed = named_modules(sluice, "problem")
    needed.remove("ip_vs_nq")
    load(needed)
    assert "load the module ip_vs_nq" in (said := sluice.says("plan " + options)), said
    for names in ["ip_vs_nq"], named_modules(sluice, "warning"):
        load(names)
        sluice.stop()
        sluice.start(options)
        sluice.await_ready()
    assert sluice.says("status --brief").startswith("OK") and "second try" not in sluice.says("status")
    assert not named_modules(sluice, "warning") and sluice.command("doctor").returncode == 0, sluice.says("doctor")


def main():
    rig.host()
    program, sluice = MODPROBE.read_text(), rig.Daemon(tempfile.mkdtemp())
    MODPROBE.write_text("\n")
    try:
        return rig.summary([rig.judge("the-doctor-names-each-module", lambda: the_doctor_names_each_module(sluice), sluice.log)])
    finally:
        MODPROBE.write_text(program)
        sluice.kill()


if __name__ == "__main__":
    sys.exit(main())
