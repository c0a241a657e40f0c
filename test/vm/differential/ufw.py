"""Debian's ufw, from `tools/install-deps kernels`. It works on a copy of its files, so it changes only this network namespace."""
import glob
import os
import shutil
import subprocess


class Ufw:
    """Is enabled on return, with its default rules: nothing comes in, and nothing is forwarded."""

    def __init__(self, folder):
        program = shutil.which("ufw")
        assert program, "ufw is missing: run tools/install-deps kernels"
        self.root = folder + "/ufw"
        shutil.copytree(os.path.realpath(program).removesuffix("/usr/sbin/ufw"), self.root, symlinks=True)
        share = self.root + "/usr/share/ufw"
        for path in [share + "/ufw.conf", *glob.glob(share + "/iptables/*")]:  # as its installation does
            shutil.copy(path, self.root + "/etc/ufw")
        self.edit("/etc/default/ufw", "IPT_SYSCTL=", "#")  # some of those settings belong to the whole machine
        self.say("--force enable")

    def say(self, line):
        words = [self.root + "/usr/sbin/ufw", "--rootdir=" + self.root, "--datadir=" + self.root, *line.split()]
        done = subprocess.run(words, env={**os.environ, "PYTHONPATH": self.root + "/usr/lib/python3/dist-packages"},
                              text=True, stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
        assert done.returncode == 0, f"ufw {line}: {done.stdout}"
        return done.stdout

    def edit(self, path, old, new):
        """Replaces a text in one of its files, such as /etc/ufw/before.rules."""
        with open(self.root + path) as f:
            text = f.read()
        assert old in text, f"{path} has no {old}"
        with open(self.root + path, "w") as f:
            f.write(text.replace(old, new, 1))
