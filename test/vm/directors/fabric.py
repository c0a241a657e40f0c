"""The site of docs/several-directors.md, from that page's own files and commands, with 1 to 8 directors.

    clients ── router ──┬─ eth0, 10.0.0.0/24 ── eth0 of lb1 …
                        └─ eth1, 10.1.0.0/24 ── eth1 of lb1 …, web1 … web4

A director has namespaces for its network, files, name and processes, and runs the real sshd, and BIRD or FRR.
A boot makes new namespaces. $ROUTING names other versions of BIRD and FRR, from tools/routing-of."""
import os
import pathlib
import random
import re
import shutil
import socket
import time

import lab
import logins
import rig
import traffic
from lan import ROOT, Command

VIPS = rig.both("203.0.113.10", "2001:db8:5::10")
MOST_DIRECTORS = 8
FIT, LAST_RESORT = 1, 2  # lengths of the AS path
OWN_FOLDERS = ("/etc/default /etc/sluice /etc/bird /etc/frr /etc/keepalived /var/log /var/tmp "
               "/run/units /run/sluice /run/sluice-fast-path /run/bird /run/frr")
INIT = f"""hostname $0
for folder in {OWN_FOLDERS}; do mount --bind $1$folder $folder; done
trap exit TERM
echo booted
while :; do sleep 9999 & wait; done"""


def blocks_of(heading, tree=ROOT):
    section = re.search(rf"(?ms)^#+ {re.escape(heading)}\n(.*?)^##", pathlib.Path(tree, "docs/several-directors.md").read_text())
    return re.findall(r"(?ms)^```\w+\n(.*?)^```", section[1])


ROUTER_CONF, = blocks_of("3. Configure the router")


def front(host):
    return [f"10.0.0.{host}", "2001:db8::" + ("fe" if host == 254 else str(host))]


def back(host):
    return [f"10.1.0.{host}", "2001:db8:1::" + ("fe" if host == 254 else str(host))]


def install_packages():
    """In this process's mount namespace only. Returns a folder with the files of FRR's package."""
    packages = os.path.dirname(rig.run(ROOT + "/tools/unpacked").strip())
    newer = os.environ.get("ROUTING")
    logins.prepare_machine()
    os.makedirs("/run/programs/usr/bin")
    program = os.path.abspath(shutil.which(os.environ.get("SLUICE", "sluice")))
    for suffix in "", "-fast-path":
        os.symlink(program + suffix, "/run/programs/usr/bin/sluice" + suffix)
    shutil.copy(ROOT + "/test/vm/directors/systemctl", "/run/programs/usr/bin")
    roots = ["/run/programs", *(f"{packages}/{name}" for name in ("bird2", "frr", "openssh-server")), ""]
    if newer:
        roots.insert(0, newer)
        os.environ["PATH"] = f"{newer}/usr/sbin:{newer}/usr/bin:" + os.environ["PATH"]
    rig.run(f"mount -t overlay -o lowerdir={':'.join(root + '/usr' for root in roots if os.path.isdir(root + '/usr'))} none /usr")
    rig.run("mount -t tmpfs none /var")
    os.symlink("/run", "/var/run")
    for folder in OWN_FOLDERS.split():
        os.makedirs(folder, exist_ok=True)
    numbers, host_key = range(1, MOST_DIRECTORS + 1), pathlib.Path("/run/host_key.pub").read_text()
    for name, text in {
        "passwd": logins.FILES["passwd"] + "bird:x:97:97::/:/bin/false\nfrr:x:98:98::/:/bin/false\n",
        "group": "root:x:0:\nfrrvty:x:96:frr\nbird:x:97:\nfrr:x:98:\n",
        "hosts": "127.0.0.1 localhost\n" + "".join(f"{back(n)[0]} lb{n}\n" for n in numbers),
        "ssh/ssh_known_hosts": "lb* " + host_key,
        "ssh/sshd_config": "HostKey /run/host_key\nAuthorizedKeysFile /run/authorized_keys\nPidFile none\n",
    }.items():
        logins.write("/etc/" + name, text)
    frr = packages + "/frr" if os.path.isdir(packages + "/frr") else ""
    logins.write("/etc/pam.d/frr", pathlib.Path(frr + "/etc/pam.d/frr").read_text())
    if newer:
        os.makedirs("/var/lib/frr")
        os.chmod("/var/lib/frr", 0o777)
    return (newer or frr) + "/etc/frr"


class Director:
    def __init__(self, site, number):
        self.site, self.number, self.name = site, number, f"lb{number}"
        self.folder = pathlib.Path(site.folder, self.name)
        self.space = self.init = self.pid = None

    def switch_on(self):
        """It has an empty kernel, and runs only sshd."""
        n = self.number
        shutil.rmtree(self.folder, ignore_errors=True)
        for folder in OWN_FOLDERS.split():
            os.makedirs(f"{self.folder}{folder}")
        shutil.copytree(self.site.frr_files, self.folder / "etc/frr", dirs_exist_ok=True)
        for user in "bird", "frr":
            shutil.chown(self.folder / "run" / user, user, user)
        (self.folder / "var/tmp").chmod(0o1777)
        with rig.Namespace().entered():
            self.space = rig.host()
            with self.space.entered():
                rig.sysctl("ipv4/conf/default/promote_secondaries", n % 2)  # systemd sets 1, and the kernel 0
            self.init = Command(["unshare", "--mount", "--uts", "--pid", "--fork", "--mount-proc", "--kill-child",
                                 "sh", "-ec", INIT, self.name, str(self.folder)])
        self.site.router.ip(f"link add {self.name}-{i} up master eth{i} type veth peer name eth{i} "
                            f"address 02:00:00:00:0{i}:0{n} netns {self.space.path}" for i in (0, 1))
        self.space.ip(["link set eth0 up", "link set eth1 up", *rig.address_lines("eth0", rig.on_link(front(n))),
                       *rig.address_lines("eth1", rig.on_link(back(n))), *(f"route add default via {ip}" for ip in front(254))])
        self.init.await_text("booted")
        parent = self.init.process.pid
        self.pid = int(pathlib.Path(f"/proc/{parent}/task/{parent}/children").read_text())
        self.sh("systemctl start ssh")

    def boot(self, text=None):
        """text: its configuration file, if not the site's."""
        self.switch_on()
        self.start_balancer(text or self.site.text)
        self.start_routing()

    def start_balancer(self, text):
        self.write("/etc/sluice/web.yaml", text)
        self.sh(self.site.start_sluice.replace("lb1,lb2,lb3", ",".join(d.name for d in self.site.directors)))

    def start_routing(self):
        routing = self.site.routing
        text, commands = blocks_of(routing.upper(), self.site.tree)
        self.write(f"/etc/{routing}/{routing}.conf", text.replace("router-id 10.0.0.1", "router-id " + front(self.number)[0]))
        self.sh(commands)

    def write(self, path, text):
        logins.write(f"{self.folder}{path}", text)

    def begin(self, script):
        return Command(["nsenter", "-t", str(self.pid), "-m", "-u", "-n", "-p", "sh", "-ec", script],
                       env={**os.environ, "TEST_OPTIONS": self.site.options})

    def sh(self, script, code=0):
        return self.begin(script).expect(code, limit_s=1300)

    def log(self):
        path = self.folder / "var/log/all"
        return path.read_text(errors="replace") if path.exists() else ""

    def lose_power(self):
        """The router's link stays up, so only BFD can tell."""
        self.site.router.ip(f"link del {self.name}-{i}" for i in (0, 1))
        self.init.process.kill()
        self.init.process.wait()
        self.space = None

    def take_out(self):
        self.sh("systemctl stop " + self.site.routing)
        time.sleep(5)
        self.lose_power()

    def lose_servers(self, lost=True):
        """Sync goes too."""
        self.site.router.ip([f"link set {self.name}-1 {'nomaster' if lost else 'master eth1'}"])


class Site:
    """Its directors are off until boot(). options: more for sluice, from its next start. The thread stays on the router."""
    director_class = Director

    def __init__(self, folder, routing="bird", directors=3, options=""):
        self.folder, self.routing, self.options = folder, routing, options
        self.follow(ROOT)
        self.random, self.sluice = random.Random(1), self  # rig.play() shows self.sluice.log()
        rig.run("modprobe -a ip_vs ip_vs_mh dummy")
        self.frr_files = install_packages()
        self.loop, self.client, self.router = traffic.Loop(), rig.host(), rig.host(forwards=True)
        for i, net in enumerate((front, back)):
            rig.add_bridge(self.router, f"eth{i}", rig.on_link(net(254)), f"address 02:00:00:00:0{i}:fe")
        self.add_clients()
        self.spaces = {f"web{n}": self.add_server(n) for n in (1, 2, 3, 4)}
        self.servers = [traffic.Server(self.loop, space, name) for name, space in self.spaces.items()]
        self.router.enter()
        self.directors = [self.director_class(self, n + 1) for n in range(directors)]
        more = [f"protocol bgp lb{n}_{family} from director{family} {{ neighbor {ip} as 65001; }}\n"
                for n in range(4, MOST_DIRECTORS + 1) for family, ip in zip(rig.FAMILIES, front(n))]
        logins.write(folder + "/router.conf", ROUTER_CONF + "".join(more))
        self.bird = Command(["/usr/sbin/bird", "-f", "-c", folder + "/router.conf", "-s", folder + "/router.ctl"])

    def follow(self, tree):
        """From now on, directors get the files and commands of the page in this source tree."""
        self.tree = tree
        self.text, self.start_sluice = blocks_of("1. Start sluice", tree)

    def add_clients(self):
        """They have many addresses, which is all that the router hashes by default."""
        rig.link(self.router, "client", self.client, "198.51.100.", "2001:db8:3::")
        self.client.ip(["route add local 198.18.0.0/16 dev lo", "route add local 2001:db8:4::/64 dev lo"])
        self.router.ip(["route add 198.18.0.0/16 via 198.51.100.2", "route add 2001:db8:4::/64 via 2001:db8:3::2"])
        with self.client.entered():
            rig.sysctl("ipv6/ip_nonlocal_bind", 1)

    def add_server(self, n):
        space = lab.quiet_host()
        rig.plug(self.router, f"web{n}", space, rig.on_link(back(10 + n)), back(254), "eth1")
        space.ip(rig.address_lines("lo", VIPS.values()))
        return space

    def begin_connection(self, family, port=80):
        """From a new address. It does not block."""
        a, b = self.random.randrange(256), self.random.randrange(1, 255)
        s = self.client.socket(socket.AF_INET if family == 4 else socket.AF_INET6)
        s.setblocking(False)
        s.bind((f"198.18.{a}.{b}" if family == 4 else f"2001:db8:4::{a}:{b}", 0))
        s.connect_ex((VIPS[family], port))
        return s

    def set_status(self, status):
        """Of all health checks. The servers keep serving."""
        for server in self.servers:
            server.status = status

    def running(self):
        return [d for d in self.directors if d.space]

    def boot(self):
        """Starts the directors that are off, and waits until the router uses all."""
        for d in self.directors:
            if not d.space:
                d.boot()
        self.await_paths({d: FIT for d in self.directors}, 1100)

    def paths(self):
        """What the router knows: the length of the AS path, by session, such as "lb1_4"."""
        with socket.socket(socket.AF_UNIX) as s, s.makefile() as lines:
            if s.connect_ex(self.folder + "/router.ctl"):
                return {}
            s.send(b"show route all\n")
            found = {}
            for line in lines:
                if line.startswith("0000"):
                    break
                if route := re.search(r"\[(lb\d_\d) ", line):
                    session = route[1]
                if re.search(r"(as|bgp)_path:", line):  # BIRD 2, BIRD 3
                    found[session] = line.count("65001")
        return found

    def hops(self, family):
        """The directors to which the router's kernel sends."""
        routes = self.router.run(f"ip -{family} route show {VIPS[family]}")
        return sorted("lb" + n for n in re.findall(r"via \S+[.:](\d) ", routes))

    def await_paths(self, lengths, limit_s):
        """lengths: by director, for both families. The router must then use all of the shortest, and no others."""
        wanted = {f"{d.name}_{family}": length for d, length in lengths.items() for family in rig.FAMILIES}
        rig.until(lambda: self.paths() == wanted, lambda: f"the router has {self.paths()}, not {wanted}", limit_s, 0.5)
        best = sorted(d.name for d, length in lengths.items() if length == min(lengths.values()))
        for family in rig.FAMILIES:
            rig.until(lambda: self.hops(family) == best, lambda: f"IPv{family} goes to {self.hops(family)}, not {best}", 2, 0.5)

    def log(self):
        return "".join(f"\n-- {d.name}\n{d.log()[-500:]}" for d in self.directors) + "\n-- router\n" + self.bird.said[-300:]

    def stop(self):
        for d in self.running():
            d.lose_power()
        self.bird.process.kill()
        self.bird.process.wait()
