"""A director with keepalived and its neighbours, and the steps of docs/switch-by-hand.md that move it to sluice and back.

    outside ── router ── 192.0.2.0/24 ─┬─ eth0 director eth1 ── inside (10.8.0.2)
    198.51.100.2                       ├─ n1, n2: their gateway is the director, for NAT
    and AFFINE                         └─ d1, d2: theirs is the router, for direct routing and tunnels

Each method has an address in each family, with TCP and UDP at PORT, and TCP with persistence at STICKY_PORT."""
import array
import collections
import contextlib
import fcntl
import itertools
import os
import re
import signal
import socket
import struct
import subprocess
import threading
import time

import rig
from rig import FAMILIES, both, sysctl

PORT, STICKY_PORT, OWN_PORT, FTP_PORT, DATA_PORT = 80, 443, 22, 21, 50000
METHODS = ("NAT", "DR", "TUN")
SERVERS = {"NAT": ("n1", "n2"), "DR": ("d1", "d2"), "TUN": ("d1", "d2")}
NUMBERS = {"router": 1, "director": 2, "NAT": 10, "DR": 11, "TUN": 12, "n1": 21, "n2": 22, "d1": 31, "d2": 32}
LAN, OUTSIDE, INSIDE = both("192.0.2.", "2001:db8:2::"), both("198.51.100.", "2001:db8:1::"), both("10.8.0.", "2001:db8:8::")
AFFINE = range(100, 104)  # further addresses of the outside client

Virtual = collections.namedtuple("Virtual", "method family protocol port")
# vrrp: what remains of keepalived.conf. sessions: the option --drain-sessions, if the export names it.
# tracking: its value of --connection-tracking.
Export = collections.namedtuple("Export", "manifests notes exit_code vrrp sessions tracking")


def address(name, family):
    """Of a machine, or the service address of a method."""
    return LAN[family] + str(NUMBERS[name])


def addresses(*names):
    return [address(name, family) for name in names for family in FAMILIES]


def virtual_servers(methods):
    ports = ("tcp", PORT), ("udp", PORT), ("tcp", STICKY_PORT)
    return [Virtual(method, family, *port) for method, family, port in itertools.product(methods, FAMILIES, ports)]


def thread(function, *arguments):
    threading.Thread(target=function, args=arguments, daemon=True).start()


def compute_checksums(space, device):
    """As `ethtool -K DEVICE tx off`. Otherwise no packet between namespaces has one, and nobody notices a wrong one."""
    siocethtool, set_tx_checksum = 0x8946, 0x17
    request = array.array("I", [set_tx_checksum, 0])
    with space.socket() as s:
        fcntl.ioctl(s, siocethtool, struct.pack("16sP16x", device.encode(), request.buffer_info()[0]))


class Server:
    """Answers each line or datagram with its name and the client's address, and the end of a stream with "bye"."""

    def __init__(self, space, name, ports, udp=(), udp_ports=(PORT,)):
        self.space, self.name, self.ports = space, name, ports
        self.listen()
        for ip, port in itertools.product(udp, udp_ports):
            s = space.socket(socket.AF_INET6 if ":" in ip else socket.AF_INET, socket.SOCK_DGRAM)
            s.bind((ip, port))
            thread(self.answer_datagrams, s)

    def listen(self):
        with self.space.entered():
            self.listeners = [socket.create_server(("::", port), family=socket.AF_INET6, dualstack_ipv6=True)
                              for port in self.ports]
        for listener in self.listeners:
            thread(self.accept, listener)

    def crash(self):
        for listener in self.listeners:
            listener.shutdown(socket.SHUT_RDWR)
            listener.close()

    def reply(self, peer):
        return f"{self.name} {peer[0].removeprefix('::ffff:')}\n".encode()

    def accept(self, listener):
        with contextlib.suppress(OSError):
            while True:
                thread(self.answer_lines, *listener.accept())

    def answer_lines(self, conn, peer):
        with conn, contextlib.suppress(OSError):
            while data := conn.recv(1 << 16):
                if data == b"PASV\r\n":
                    conn.sendall(b"227 Entering Passive Mode (%s,%d,%d)\r\n" %
                                 (address(self.name, 4).replace(".", ",").encode(), *divmod(DATA_PORT, 256)))
                elif data.endswith(b"\n"):
                    conn.sendall(self.reply(peer))
            conn.sendall(b"bye\n")

    def answer_datagrams(self, s):
        while True:
            peer = s.recvfrom(1 << 16)[1]
            s.sendto(self.reply(peer), peer)


class Director:
    """keepalived and sluice on one machine. The thread must be on that machine."""

    def __init__(self, folder):
        self.folder = folder
        self.tracking = None  # "on" or "off", in place of the export's choice
        self.conf, self.manifests = folder + "/keepalived.conf", folder + "/lvs.yaml"
        self.keepalived, self.sluice = None, rig.Daemon(folder)

    def load_keepalived(self, text):
        """Starts or reloads it, and does not wait."""
        with open(self.conf, "w") as f:
            f.write(text)
        if self.keepalived:
            self.keepalived.send_signal(signal.SIGHUP)
        else:
            with open(self.folder + "/keepalived.log", "w") as log:
                self.keepalived = subprocess.Popen(
                    f"keepalived -nl -f {self.conf} -p {self.folder}/pid -r {self.folder}/vrrp -c {self.folder}/checkers".split(),
                    stdout=log, stderr=log, start_new_session=True)

    def await_addresses(self):
        rig.until(lambda: address("TUN", 6) in rig.run("ip address show eth0"),
                  lambda: "VRRP assigns no address: " + rig.run(f"tail {self.folder}/keepalived.log"), pause_s=1)

    def runs_sluice(self):
        return bool(self.sluice.processes) and self.sluice.is_running()

    def export(self):
        table, vrrp, options = (subprocess.run([os.environ["SLUICE"], "export", "--from", self.conf, *words],
                                               capture_output=True, text=True) for words in ([], ["--vrrp-only"], ["--options"]))
        assert options.stdout.startswith("SLUICE_OPTIONS="), options.stderr
        sessions = "".join(re.findall(r"--drain-sessions=\w+", options.stdout))
        tracking = "off" if "--connection-tracking=off" in options.stdout else "on"
        return Export(table.stdout, table.stderr, table.returncode, vrrp.stdout, sessions, tracking)

    def common_options(self, exported):
        """Of `run` and `doctor`."""
        return "--bind-mode=vrrp --connection-tracking=" + (self.tracking or exported.tracking)

    def launch_sluice(self, exported):
        """Does not wait."""
        with open(self.manifests, "w") as f:
            f.write(exported.manifests)
        self.sluice.start(f"--manifests {self.manifests} {self.common_options(exported)} {exported.sessions}")

    def start_sluice(self, exported, settle_s=3):
        self.launch_sluice(exported)
        self.sluice.await_ready()
        time.sleep(settle_s)

    def stop(self):
        self.sluice.kill()
        if self.keepalived:
            os.killpg(self.keepalived.pid, signal.SIGKILL)
            self.keepalived.wait()


class Network(Director):
    """The thread is on the director afterwards. Before keepalived starts, a set-up may change the table of virtual servers,
    and the methods whose addresses the director holds."""

    def __init__(self, folder, table):
        super().__init__(folder)
        self.table, self.holds, self.others = table, METHODS, []
        self.out = ()  # servers in maintenance
        self.spaces, self.servers = {"router": rig.host(forwards=True, limits_icmp=False)}, {}
        rig.add_bridge(self.spaces["router"], "lan", rig.on_link(addresses("router")))
        self.add_leaf("router", "wan", "outside", OUTSIDE)
        compute_checksums(self.spaces["outside"], "eth0")
        self.spaces["outside"].ip(rig.address_lines("eth0", [OUTSIDE[f] + str(n) for f in FAMILIES for n in AFFINE]))
        for name in SERVERS["NAT"]:
            self.add_server(name, "director", [])
        for name in SERVERS["DR"]:
            self.add_server(name, "router", addresses("DR", "TUN"))
        self.add_machine("director", "router", forwards=True)
        sysctl("ipv4/conf/all/send_redirects", 0)
        self.servers["director"] = Server(self.spaces["director"], "director", [OWN_PORT])
        self.add_leaf("director", "eth1", "inside", INSIDE)
        self.spaces["router"].ip([f"route add {INSIDE[4]}0/24 via {address('director', 4)}",
                                  f"route add {INSIDE[6]}/64 via {address('director', 6)}"])
        self.spaces["director"].enter()

    def add_leaf(self, router, device, name, prefixes):
        self.spaces[name] = rig.host()
        rig.link(self.spaces[router], device, self.spaces[name], *prefixes.values())

    def add_machine(self, name, gateway, forwards=False):
        self.spaces[name] = rig.host(forwards, limits_icmp=False)
        for key in "ipv4/conf/all", "ipv4/conf/default", "ipv6/conf/default":
            sysctl(key + "/accept_redirects", 0)
        rig.plug(self.spaces["router"], name, self.spaces[name], rig.on_link(addresses(name)), addresses(gateway), "lan")

    def add_server(self, name, gateway, shared):
        """shared: service addresses that it has too, as docs/forwarding.md says."""
        self.add_machine(name, gateway)
        if shared:
            rig.run("modprobe -a ipip ip6_tunnel")
            sysctl("ipv4/conf/all/arp_ignore", 1)
            sysctl("ipv4/conf/all/arp_announce", 2)
            self.spaces[name].ip([*rig.address_lines("lo", shared), "link set tunl0 up", "link set ip6tnl0 up",
                                  f"address add {address('TUN', 4)} dev tunl0"])
        self.servers[name] = Server(self.spaces[name], name, [PORT, STICKY_PORT, FTP_PORT, DATA_PORT], addresses(name) + shared)

    # ---- keepalived ----

    def block(self, vs, drained):
        check = "TCP_CHECK {\n connect_timeout 2\n }" if vs.protocol == "tcp" else ""
        servers = "".join(f" real_server {address(name, vs.family)} {vs.port} {{\n weight {int(name not in drained)}\n"
                          f" {check}\n }}\n" for name in SERVERS[vs.method])
        sticky = vs.port == STICKY_PORT or (vs.port, vs.method) == (FTP_PORT, "DR")
        return (f"virtual_server {address(vs.method, vs.family)} {vs.port} {{\n delay_loop 20\n lb_algo wrr\n"
                f" lb_kind {vs.method}\n protocol {vs.protocol.upper()}\n"
                f" {'persistence_timeout 3000' * sticky}\n{servers}}}\n")

    def configuration(self, drained=()):
        v4, v6 = ("".join(f"  {address(method, family)}\n" for method in self.holds) for family in FAMILIES)
        vrrp = ("vrrp_instance lb {\n interface eth0\n state MASTER\n virtual_router_id 51\n priority 255\n advert_int 20\n"
                f" virtual_ipaddress {{\n{v4} }}\n virtual_ipaddress_excluded {{\n{v6} }}\n}}\n")
        return vrrp + "".join(self.block(vs, drained) for vs in self.table)

    def configure(self, text):
        self.load_keepalived(text)
        time.sleep(3)
        self.await_addresses()

    def take_out(self, *names):
        """For maintenance. Without names, all servers return."""
        if not self.runs_sluice():
            self.configure(self.configuration(names))
        else:
            listed = {address(name, vs.family) for vs in self.table for name in SERVERS[vs.method] if name in (names or self.out)}
            said = self.sluice.command(" ".join(["drain" if names else "undrain", *listed]))
            assert said.returncode == 0, said.stderr
        self.out = names

    # ---- the move ----

    def keep_only_vrrp(self, vrrp):
        with open(self.folder + "/checkers") as f:
            checker = int(f.read())
        os.kill(checker, signal.SIGSTOP)
        self.configure(vrrp)
        os.kill(checker, signal.SIGKILL)

    def switch_over(self, exported):
        self.keep_only_vrrp(exported.vrrp)
        self.start_sluice(exported)

    def switch_back(self):
        self.sluice.stop()
        self.configure(self.configuration())
        said = self.sluice.command("cleanup --hand-over")
        assert said.returncode == 0, said.stdout + said.stderr

    def stop(self):
        super().stop()
        for other in self.others:
            other.stop()
