"""Two directors with systemd, keepalived and sluice, their servers and a client, each in a network namespace.

  203.0.113.0/24 and 2001:db8:2::/64 (eth0): client, d1, d2, and the servers that answer directly
  192.0.2.0/24 and 2001:db8:1::/64 (eth1):   d1, d2, and the servers behind NAT, whose gateway 192.0.2.254 moves with VRRP

A director also has its own processes, /run and configuration (see boot), so commands work as the guide prints them."""
import collections
import contextlib
import json
import os
import socket
import struct
import subprocess
import tempfile
import threading
import time

import rig
from firewalld import Firewalld

HERE = os.path.dirname(os.path.realpath(__file__))
WAIT_S = int(os.environ.get("WAIT_S", 120))  # on the slowest machine
ANSWER_S = WAIT_S / 4
WEB, WEB6, DNS, NAT = "203.0.113.10", "2001:db8:2::10", "203.0.113.53", "203.0.113.11"
CGROUPS = "/sys/fs/cgroup"


def until(condition, what):
    """what: the message, or a function that makes it."""
    rig.until(condition, what, WAIT_S, 0.2, polite=True)


def thread(function, *args):
    started = threading.Thread(target=function, args=args, daemon=True)
    started.start()
    return started


class Machine:
    all = []

    def __init__(self, name, holder=("unshare", "--net", "--mount", "sh", "-c", "echo $$; exec cat")):
        """holder: makes the namespaces, and prints the id of a process in them."""
        self.name = name
        self.holder = subprocess.Popen(holder, stdin=subprocess.PIPE, stdout=subprocess.PIPE)
        self.pid = int(self.holder.stdout.readline())
        self.children = [self.holder]
        Machine.all.append(self)
        self.sh("ip link set lo up")

    def attempt(self, script):
        return subprocess.run(["nsenter", "--target", str(self.pid), "--all", "sh", "-ec", script], text=True,
                              stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
                              env={"PATH": "/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"}, timeout=2 * WAIT_S)

    def sh(self, script):
        done = self.attempt(script)
        assert done.returncode == 0, "%s: %s\n%s" % (self.name, script, done.stdout)
        return done.stdout

    def spawn(self, *words):
        self.children.append(subprocess.Popen(["nsenter", "--target", str(self.pid), "--net", "--mount", *words]))

    def write(self, path, text):
        self.sh("cat >%s <<'END-OF-FILE'\n%s\nEND-OF-FILE" % (path, text.rstrip("\n")))

    def socket(self, family=socket.AF_INET, kind=socket.SOCK_STREAM):
        """Leaves this thread in the machine's network."""
        rig.Namespace("/proc/%d/ns/net" % self.pid).enter()
        return socket.socket(family, kind)

    def end(self):
        for child in self.children:
            child.kill()
            child.wait()


class Network(Machine):
    def __init__(self):
        super().__init__("switch")
        self.sh("for b in lan back; do ip link add $b up type bridge mcast_snooping 0; done")

    def plug(self, machine, bridge, number, device="eth0"):
        self.sh(f"ip link add {machine.name}{bridge} up master {bridge} type veth peer {device} netns {machine.pid}")
        v4, v6 = ("192.0.2.", "2001:db8:1::") if bridge == "back" else ("203.0.113.", "2001:db8:2::")
        machine.sh(f"ip link set {device} up; ip addr add {v4}{number}/24 dev {device}; "
                   f"ip addr add {v6}{number}/64 dev {device} nodad")
        return machine

    def cable(self, director, state):
        self.sh(f"ip link set {director.name}lan {state}; ip link set {director.name}back {state}")


class Director(Machine):
    def __init__(self, network, number):
        inside = "mount -t tmpfs -o mode=755 none /run; read -r pid _ </proc/self/stat; mount -t proc none /proc; "
        if "SYSTEM" in os.environ:
            inside += f"""mount --bind $SYSTEM $SYSTEM; cd $SYSTEM; for d in dev proc run sys; do mount --rbind /$d $d; done
                cp {HERE}/boot run; pivot_root . mnt; cd /; hash -r; umount --lazy /mnt; echo $pid; exec /run/boot"""
        else:
            inside += f"echo $pid; exec {HERE}/boot"
        super().__init__("d%d" % number, ["sh", "-ec", f"""
            mountpoint -q {CGROUPS} || mount -t cgroup2 none {CGROUPS}
            mkdir {CGROUPS}/director$$; echo $$ >{CGROUPS}/director$$/cgroup.procs
            exec unshare --net --mount --uts --cgroup --pid --fork --kill-child sh -ec '{inside}'"""])
        network.plug(self, "lan", 100 + number)
        network.plug(self, "back", number, "eth1")
        until(lambda: self.attempt("systemctl is-active sysinit.target").returncode == 0, "systemd does not start")

    def start_sluice(self, options, manifests):
        self.write("/etc/sluice/all.yaml", manifests)
        self.write("/etc/default/sluice", 'SLUICE_OPTIONS="--manifests /etc/sluice %s"' % options)
        self.sh("systemctl start sluice")
        assert self.states() and self.states() <= {"serving", "failing", "standby"}, "sluice does not serve"

    def start_firewalld(self, public):
        """In its network, but not under its systemd."""
        self.folder = tempfile.TemporaryDirectory()
        with rig.Namespace("/proc/%d/ns/net" % self.pid).entered():
            self.children += Firewalld(self.folder.name, public).processes

    def status(self):
        return json.loads(self.attempt("sluice status -o json").stdout)

    def states(self):
        return {vs["state"] for vs in self.status()["virtualServers"]}

    def has(self, address):
        return " %s/" % address in self.sh("ip addr show dev eth0")

    def table(self):
        return sorted(self.sh("ipvsadm -Sn").splitlines())

    def knows(self, conns):
        """Does IPVS have all these connections as open?"""
        rows = [line.split() for line in self.sh("cat /proc/net/ip_vs_conn").splitlines()]
        return {c.getsockname()[1] for c in conns} <= {int(row[2], 16) for row in rows if row[7] == "ESTABLISHED"}

    def log(self, unit):
        return self.attempt("cat /run/%s.log" % unit).stdout


def service(name, address, backends, annotations="", port=80):
    return f"""---
{{apiVersion: v1, kind: Service, metadata: {{name: {name}, annotations: {{{annotations}}}}},
 spec: {{clusterIP: "{address}", ports: [{{port: {port}}}]}}}}
---
{{apiVersion: discovery.k8s.io/v1, kind: EndpointSlice, addressType: IPv{6 if ":" in address else 4}, ports: [{{port: {port}}}],
 metadata: {{name: {name}, labels: {{kubernetes.io/service-name: {name}}}}},
 endpoints: [{", ".join('{addresses: ["%s"]}' % backend for backend in backends)}]}}
"""


class Server:
    """Port 80 answers HTTP, or each line with the machine's name. Port 53 answers queries, with the name at the end."""

    def __init__(self, machine, udp=()):
        self.machine, self.name, self.well = machine, machine.name.encode(), True
        self.status, self.delay_s = 200, 0  # of its page, while it is well
        listener = machine.socket(socket.AF_INET6)
        listener.bind(("::", 80))
        listener.listen(100)
        thread(self.accept, listener)
        for address in udp:
            s = machine.socket(kind=socket.SOCK_DGRAM)
            s.bind((address, 53))
            thread(self.resolve, s)

    def accept(self, listener):
        while True:
            thread(self.talk, listener.accept()[0])

    def talk(self, conn):
        with conn, contextlib.suppress(OSError):
            while request := conn.recv(4096):
                if request.startswith(b"GET"):
                    time.sleep(self.delay_s)
                    conn.sendall(b"HTTP/1.0 %d X\r\nContent-Length: 2\r\n\r\nok" % (self.status if self.well else 503))
                    return
                if request == b"reset\n":
                    reset(conn)
                    return
                conn.sendall(self.name + b"\n")

    def resolve(self, s):
        while True:
            query, client = s.recvfrom(512)
            if self.well:
                s.sendto(query[:2] + b"\x81\x80" + query[4:] + b" " + self.name, client)


def reset(conn):
    conn.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))
    conn.close()


def ask(conn):
    conn.sendall(b"?\n")
    name = conn.recv(99).decode().strip()
    if not name:
        raise ConnectionAbortedError
    return name


def connect(machine, address):
    conn = machine.socket(socket.AF_INET6 if ":" in address else socket.AF_INET)
    conn.settimeout(ANSWER_S)
    conn.connect((address, 80))
    return conn


def call(machine, address):
    """The name of the server that answers a new connection or query, or the error."""
    try:
        if address == DNS:
            with machine.socket(kind=socket.SOCK_DGRAM) as s:
                s.settimeout(ANSWER_S)
                s.sendto(b"id\1\0\0\1" + bytes(7) + b"\0\1\0\1", (address, 53))
                return s.recv(512).split()[-1].decode()
        with connect(machine, address) as conn:
            return ask(conn)
    except OSError as e:
        return "failed: %r" % e


def calls(machine, address, n):
    return collections.Counter(call(machine, address) for _ in range(n))


class Held:
    """Open connections, each with the name of its server."""

    def __init__(self, machine, addresses):
        self.conns = {conn: ask(conn) for conn in [connect(machine, address) for address in addresses]}

    def use(self, when):
        for conn, server in self.conns.items():
            try:
                assert ask(conn) == server
            except OSError as e:
                raise AssertionError("%s: the connection to %s was cut: %r" % (when, server, e)) from None


@contextlib.contextmanager
def load(machine, addresses, held, when):
    """New connections, and packets on open ones, all the time. None may fail. Gives the count of each answer."""
    results, over = collections.Counter(), threading.Event()

    def work():
        pause = 0
        while not over.wait(0.05 + pause):
            began = time.monotonic()
            results.update(call(machine, address) for address in addresses)
            try:
                held.use(when)
            except AssertionError as e:
                results["failed: %s" % e] += 1
            pause = min(4 * (time.monotonic() - began), 1)

    worker = thread(work)
    try:
        yield results
    finally:
        over.set()
        worker.join()
    print("     %s: %s" % (when, dict(results)), flush=True)
    assert results and not any(name.startswith("failed") for name in results), when
