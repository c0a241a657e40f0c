#!/usr/bin/python3 -B
"""`sluice roll` with the real ssh, sshd, nginx, sudo and doas. $SLUICE is the program. SHOW=1 prints what it says.
The users, keys and rules of a case exist only in its own mount namespace."""
import os
import re
import shutil
import subprocess
import sys
import time

import lan
import rig
from lan import CHECK, IPV4, NAMES, NO_SECOND_TRY, SERVERS, SERVICE, SERVICE6, site

CLONE_NEWNS = 0x20000
BIN = "/usr/local/bin"
PATH = BIN + ":/usr/sbin:/usr/bin:/sbin:/bin"
UID = 4242
GROUP = 4243
IDS = {"root": "uid=0(root) gid=0(root) groups=0(root)",
       "alice": f"uid={UID}(alice) gid={UID}(alice) groups={UID}(alice),{GROUP}(deploy)"}
FILES = {
    "/etc/passwd": f"root:x:0:0::/run/root:/bin/bash\nalice:x:{UID}:{UID}::/run/alice:/bin/bash\nsshd:x:99:99::/:/bin/false\n",
    "/etc/shadow": "root:*:1::::::\nalice:*:1::::::\n",
    "/etc/group": f"root:x:0:\nalice:x:{UID}:\ndeploy:x:{GROUP}:alice\n",
    "/etc/hosts": f"127.0.0.1 localhost {os.uname().nodename}\n" + "".join(f"{ip} {name}\n" for name, ip in IPV4.items()),
    "/etc/profile": "",
    # The default key exchange takes an emulated processor several seconds.
    "/etc/ssh/ssh_config": "User root\nBatchMode yes\nKexAlgorithms curve25519-sha256\n",
    "/etc/ssh/sshd_config": "HostKey /run/host_key\nAuthorizedKeysFile /run/authorized_keys\nPidFile none\n",
}
SCRIPTS = {
    # On a server. Like many units, it returns before nginx listens. $1: stop, or quit to finish the requests first.
    "restart-nginx": """set -e -- "$1" $SSH_CONNECTION
nginx="{nginx} -e {folder}/$4.log -c {folder}/$4"
$nginx -s "$1"
while [ -e "{folder}/$4.pid" ]; do sleep 0.5; done
(sleep 4; $nginx) >/dev/null 2>&1 &""",
    "identify": 'echo "I am $(id) $HOME $USER $LOGNAME"',
    "wrapper": 'exec sluice "$@"',
    "forking-wrapper": 'sluice "$@"\nexit $?',
    "careless-wrapper": "sluice $@\nexit $?",
}
IDENTIFY = "roll web web1 -- identify {}"


def mount(kind, path, options):
    rig.checked(rig.LIBC.mount(kind.encode(), path.encode(), kind.encode(), 0, options.encode()), "mount " + path)


def make_key(path):
    subprocess.run(["ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", path], check=True)


class World(lan.World):
    def __init__(self, folder):
        super().__init__(folder)
        self.sluice.run_dir = "/run/sluice"
        self.install_packages()
        for path, text in FILES.items():
            self.write(path + ".new", text)  # the old one may be unreadable on the host, so overlayfs could not copy it
            os.replace(path + ".new", path)
        for name, text in SCRIPTS.items():
            self.write(f"{BIN}/{name}", "#!/bin/sh\n" + text.format(nginx=shutil.which("nginx"), folder=folder) + "\n", 0o755)
        shutil.copy(os.environ["SLUICE"], BIN + "/sluice")
        for user in IDS:
            os.makedirs(f"/run/{user}/.ssh")

    def install_packages(self):
        """Lays the unpacked packages over the system's folders, which also keeps all writes away from those."""
        rig.checked(rig.LIBC.unshare(CLONE_NEWNS), "unshare")
        rig.run("mount --make-rprivate /")
        mount("tmpfs", "/run", "mode=755")
        packages = [f"{os.path.dirname(self.unpacked)}/{name}" for name in ("openssh-server", "sudo", "opendoas")]
        for path in "/etc", "/usr/bin", "/usr/sbin", "/usr/libexec", "/usr/lib/openssh", BIN:
            layers = [root + path for root in [*packages, ""] if os.path.isdir(root + path)]
            os.makedirs("/run/upper" + path)
            os.makedirs("/run/scratch" + path)
            mount("overlay", path, f"lowerdir={':'.join(layers)},upperdir=/run/upper{path},workdir=/run/scratch{path}")

    def start_sshd(self, user):
        """Only this user has a key."""
        key = f"/run/{user}/.ssh/id_ed25519"
        make_key(key)
        shutil.chown(key, user)
        shutil.copy(key + ".pub", "/run/authorized_keys")
        make_key("/run/host_key")
        self.write("/etc/ssh/ssh_known_hosts", ",".join(NAMES) + " " + self.read("/run/host_key.pub"))
        os.mkdir("/run/sshd")
        for server in self.servers.values():
            with server.entered():
                self.launch(["/usr/sbin/sshd", "-D", "-e"]).await_text("listening")

    def permit(self, *programs):
        """What alice may run as root; without arguments, all. The defaults are Debian's."""
        if os.stat("/usr/bin/sudo").st_uid != 0:  # another user has unpacked them
            rig.run("chown -R root /usr/bin/sudo /usr/bin/doas /usr/libexec/sudo /etc/sudo.conf /etc/sudoers")
            rig.run("chmod u+s /usr/bin/sudo /usr/bin/doas")
        rule = ", ".join(f"{BIN}/{program}" for program in programs) or "ALL"
        self.write("/etc/sudoers", f'Defaults env_reset, use_pty, secure_path="{PATH}"\nalice ALL=NOPASSWD: {rule}\n', 0o440)
        limits = [" cmd " + program for program in programs] or [""]
        self.write("/etc/doas.conf", "".join(f"permit nopass alice{limit}\n" for limit in limits), 0o400)

    def shell(self, user, line):
        home = "/run/" + user
        environment = {"PATH": PATH, "HOME": home, "USER": user, "LOGNAME": user, "SHELL": "/bin/bash"}
        groups = [GROUP] if user == "alice" else []
        return self.launch(["/bin/sh", "-c", line], user=user, group=user, extra_groups=groups, env=environment, cwd=home)

    def expect_user(self, user, *lines):
        """alice types each line. The command must run as that user."""
        for line in lines:
            identity = re.escape(f"I am {IDS[user]} /run/{user} {user} {user}")
            self.shell("alice", line).expect(0, identity, "back in service")
            assert not self.drains()


def restart_all(world, user, line, *clients):
    world.start_sshd(user)
    before = {ip: world.nginx_pid(ip) for ip in SERVERS}
    with world.traffic(*clients) as count:
        began = time.monotonic()
        world.shell(user, line).expect(0, limit_s=110)  # less than IPVS keeps one closed connection
        print(f"the roll took {time.monotonic() - began:.0f} s")
    assert set(count) == set(SERVERS), count
    for ip in SERVERS:
        assert world.nginx_pid(ip) != before[ip], f"{ip} was not restarted"
    assert not world.drains() and all(lan.weights().values())


def no_request_fails_with_nat(world):
    world.serve(site(NO_SECOND_TRY, families=rig.FAMILIES))
    restart_all(world, "root", "sluice roll web -- ssh {} restart-nginx stop", [SERVICE, SERVICE6] * 2)


def no_request_fails_with_direct_routing(world):
    world.serve(site({**CHECK, **NO_SECOND_TRY, "sluice/forwarding": "route"}))
    restart_all(world, "root", "sluice roll web --graceful -- ssh {} restart-nginx quit")


def ssh_has_the_key_of_the_user(world):
    world.serve(site(CHECK | NO_SECOND_TRY))
    world.permit("sluice")
    restart_all(world, "alice", "sudo sluice roll web -- ssh {} restart-nginx stop")
    world.shell("alice", "doas sluice roll web web1 -- ssh {} true").expect(0)
    world.shell("root", "sluice roll web web1 -- ssh {} true").expect(1, "Permission denied")


def a_rule_for_sluice_gives_no_root(world):
    world.serve(site({}))
    world.permit("sluice")
    world.expect_user("alice", f"sudo sluice {IDENTIFY}", f"doas sluice {IDENTIFY}")


def the_rule_for_ci_allows_only_work_on_servers(world):
    """The line of restarts.md, for alice and the path of this test."""
    world.serve(site({}))
    world.permit("sluice")
    rule = re.search(r"(?m)^ci (ALL=.*)", world.read(os.path.dirname(__file__) + "/../../../docs/restarts.md"))[1]
    world.write("/etc/sudoers", f'Defaults secure_path="{PATH}"\nalice {rule.replace("/usr/bin", BIN)}\n', 0o440)
    world.expect_user("alice", f"sudo -n sluice {IDENTIFY}")
    for words in "drain web1 --wait", "drains", "undrain web1 --wait":
        world.shell("alice", "sudo -n sluice " + words).expect(0)
    for words in "cleanup --force", "run --manifests /run/alice", "export --from /etc/shadow", "--help roll web":
        world.shell("alice", "sudo -n sluice " + words).expect(1, "a password is required")


def an_indirect_start_gives_no_root(world):
    world.serve(site({}))
    os.symlink("sluice", BIN + "/lb")
    world.permit("sluice", "lb", "wrapper", "forking-wrapper")
    world.expect_user("alice", f"sudo -b sluice {IDENTIFY} | cat", f"script -qec 'sudo sluice {IDENTIFY}' /dev/null")
    for program in "lb", "wrapper", "forking-wrapper":
        world.expect_user("alice", f"sudo {program} {IDENTIFY}", f"doas {program} {IDENTIFY}")


def unquoted_arguments_give_no_root(world):
    world.serve(site({}))
    world.permit("careless-wrapper")
    world.write("/run/alice/roll", "")
    world.write(BIN + "/identify", world.read(BIN + "/identify") + "exit 1\n", 0o755)  # saves the rest of each roll
    for tool in "sudo", "doas":
        for words in "'roll\t' web", "'roll web'", "'r?ll' web", "'[q-s]oll' web", '"$(printf %5000s)" roll web':
            world.shell("alice", f"{tool} careless-wrapper {words} web1 -- identify {{}}").expect(1, re.escape(IDS["alice"]))


def noexec_stops_the_command(world):
    world.serve(site({}))
    world.permit("sluice")
    world.write("/etc/sudoers", world.read("/etc/sudoers").replace("NOPASSWD:", "NOPASSWD:NOEXEC:"), 0o440)
    assert "I am" not in world.shell("alice", "sudo sluice " + IDENTIFY).expect(1, "Permission denied")
    assert not world.drains()
    world.shell("alice", "sudo sluice drain web1 --wait").expect(0)


def a_root_shell_stays_root(world):
    world.serve(site({}))
    world.permit()
    for shell in "sudo -i", "sudo -s", "doas -s":
        world.expect_user("root", f"echo 'sluice {IDENTIFY}' | {shell}")
    world.write("/run/alice/script", f"#!/bin/sh\nsluice {IDENTIFY}\n", 0o755)
    world.expect_user("root", f"sudo -i sluice {IDENTIFY}", "sudo ./script", f"doas sh -ec 'sluice {IDENTIFY}; exit'")
    world.expect_user("root", *(f"{tool} ./script payroll 'web*' '[fd00::5]'" for tool in ("sudo", "doas")))


def the_printed_command_resumes(world):
    world.serve(site({}))
    world.permit("sluice")
    for tool in "sudo", "doas":
        line = f"{tool} sluice roll web web1 -- sh -c 'test -e /run/{tool}-fixed && identify {{}}'"
        said = world.shell("alice", line).expect(1)
        assert world.drains() == {IPV4["web1"]}
        world.write(f"/run/{tool}-fixed", "")
        world.expect_user("alice", re.findall(r"(?:sudo |doas )?\S*sluice roll .* -- .*", said)[-1])


def a_group_needs_no_root(world):
    world.serve(site())
    world.shell("alice", "sluice " + IDENTIFY).expect(1, "only root may")
    world.write("/run/sluice/roll.lock", "")
    for path in "/run/sluice/sluice.sock", "/run/sluice/roll.lock":
        os.chown(path, 0, GROUP)
        os.chmod(path, 0o660)
    world.expect_user("alice", "sluice " + IDENTIFY)
    world.shell("root", f"setpriv --reuid {UID} --regid {UID} --clear-groups sluice status").expect(1, "and the group deploy")


QUICK = rig.by_name(no_request_fails_with_nat, a_rule_for_sluice_gives_no_root, unquoted_arguments_give_no_root)
CASES = QUICK | rig.by_name(no_request_fails_with_direct_routing, ssh_has_the_key_of_the_user, an_indirect_start_gives_no_root,
                            a_root_shell_stays_root, the_printed_command_resumes, a_group_needs_no_root, noexec_stops_the_command,
                            the_rule_for_ci_allows_only_work_on_servers)
if __name__ == "__main__":
    sys.exit(rig.main(__doc__, CASES, lambda name: rig.play(name, World, CASES[name]), QUICK))
