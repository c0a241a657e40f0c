"""Debian's firewalld, from `tools/install-deps kernels`. It has a bus and a configuration of its own, so it changes only this
network namespace."""
import os
import shutil
import subprocess

import rig

BUS = """<busconfig><type>system</type><listen>unix:path=%s</listen><policy context="default">
<allow user="*"/><allow own="*"/><allow send_destination="*"/><allow receive_sender="*"/></policy></busconfig>"""
ZONE = '<?xml version="1.0" encoding="utf-8"?><zone><service name="ssh"/>%s</zone>'


class Firewalld:
    """Has loaded its rules on return. public: what its default zone has besides ssh, as in firewalld.zone(5)."""

    def __init__(self, folder, public):
        program = shutil.which("firewalld")
        assert program, "firewalld is missing: run tools/install-deps kernels"
        root = os.path.realpath(program).removesuffix("/usr/sbin/firewalld")
        config, bus = folder + "/firewalld", folder + "/bus"
        shutil.copytree(root + "/etc/firewalld", config)
        for path, text in (config + "/zones/public.xml", ZONE % public), (bus + ".conf", BUS % bus):
            with open(path, "w") as f:
                f.write(text)
        self.processes = [subprocess.Popen(["dbus-daemon", "--nofork", f"--config-file={bus}.conf"], stderr=subprocess.DEVNULL)]
        rig.until(lambda: os.path.exists(bus), "dbus-daemon does not start", pause_s=0.2)
        self.processes.append(subprocess.Popen(
            [program, "--nofork", "--nopid", "--system-config", config, "--default-config", root + "/usr/lib/firewalld",
             "--log-target", "file", "--log-file", folder + "/firewalld.log"],
            env={**os.environ, "DBUS_SYSTEM_BUS_ADDRESS": "unix:path=" + bus}))
        rig.until(lambda: "dport 22" in rig.run("nft list ruleset"), "firewalld loads no rules", 300, 3)

    def stop(self):
        """Its rules stay."""
        for process in reversed(self.processes):
            process.kill()
            process.wait()
