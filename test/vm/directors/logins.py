"""The site of lab.py, with the real ssh between its directors. Users, names and keys exist only in its mount namespace."""
import os
import shutil
import subprocess

import lab
import rig
from lab import CHECK, VIP
from lan import ROOT, Command

CLONE_NEWNS = 0x20000
FILES = {
    "passwd": "root:x:0:0::/run/root:/bin/sh\nsshd:x:99:99::/:/bin/false\n",
    "shadow": "root:*:1::::::\n",
    "hosts": "127.0.0.1 localhost\n" + "".join(f"10.1.0.{n} lb{n}\n" for n in (1, 2, 3)),
    # The default key exchange takes an emulated processor several seconds.
    "ssh/ssh_config": "KexAlgorithms curve25519-sha256\n",
}
KEY = "/run/root/.ssh/id_ed25519"


def write(path, text):
    with open(path + ".new", "w") as f:
        f.write(text)
    os.replace(f.name, path)


def prepare_machine():
    packages = os.path.dirname(rig.run(ROOT + "/tools/unpacked").strip())
    rig.checked(rig.LIBC.unshare(CLONE_NEWNS), "unshare")
    rig.run("mount --make-rprivate /")
    rig.run("mount -t tmpfs -o mode=755 none /run")
    for path in "/etc", "/usr/sbin", "/usr/lib/openssh":
        layers = ":".join(root + path for root in (packages + "/openssh-server", "") if os.path.isdir(root + path))
        for folder in "upper", "scratch":
            os.makedirs(f"/run/{folder}{path}")
        rig.run(f"mount -t overlay -o lowerdir={layers},upperdir=/run/upper{path},workdir=/run/scratch{path} none {path}")
    for name, text in FILES.items():
        write("/etc/" + name, text)
    os.makedirs(os.path.dirname(KEY))
    os.mkdir("/run/sshd")
    for key in KEY, "/run/host_key":
        subprocess.run(["ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", key], check=True)
    shutil.copy(KEY + ".pub", "/run/authorized_keys")
    with open("/run/host_key.pub") as f:
        write("/etc/ssh/ssh_known_hosts", "lb1,lb2,lb3 " + f.read())


class Director(lab.Director):
    waits_here = False

    def __init__(self, site, number):
        super().__init__(site, number)
        self.set_login(" ".join(self.daemon.words("relay")))
        write(self.folder + "/sshd_config", "HostKey /run/host_key\nAuthorizedKeysFile /run/authorized_keys\nPidFile none\n"
                                            f"ForceCommand /bin/sh {self.folder}/login\n")
        with self.space.entered():
            self.sshd = Command(["/usr/sbin/sshd", "-D", "-e", "-f", self.folder + "/sshd_config"])
        site.commands.append(self.sshd)
        self.sshd.await_text("listening")

    def set_login(self, script):
        """What a login runs. All directors share one file system, so the relay needs this one's run directory."""
        write(self.folder + "/login", script + "\n")

    def logins(self):
        return self.sshd.said.count("Accepted publickey")

    def join(self, options="--connection-sync eth0"):
        names = ",".join(d.name for d in self.site.directors)
        self.start(f"--hostname-override {self.name} --directors {names} {options}")

    def drains(self):
        """The addresses with an operator drain."""
        return {drain["backend"] for drain in self.daemon.request("GET /v1/drains")["byHand"]}

    def unplug(self, unplugged=True):
        self.site.router.ip([f"link set {self.name} {'nomaster' if unplugged else 'master lan'}"])


class Site(lab.Site):
    director_class = Director

    def __init__(self, folder, directors=2):
        prepare_machine()
        super().__init__(folder, directors)


def service(name="web", address=VIP, key="ports: [80]", servers="web1, web2, web3"):
    return f'{name}: {{address: "{address}", {key}, servers: [{servers}], forwarding: route, {CHECK}}}'


def start(s, *services, options="--connection-sync eth0"):
    for d in s.directors:
        d.write(*services or [service()])
        d.join(options)
    s.activate(s.directors[0])
    return s.directors
