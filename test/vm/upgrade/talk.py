"""Servers and clients for director.py and node.py, and the upgrade that they go through."""
import collections
import contextlib
import os
import queue
import selectors
import socket
import subprocess
import threading
import time

import release
import rig

PATIENCE_S = 10
SYSLOG_PORT = 514
LDAP_BOUND = bytes.fromhex("300c02010161070a010004000400")

# client: a namespace. source: one of its addresses, or None.
Way = collections.namedtuple("Way", "client source address port protocol")


class Servers:
    """Each answers "?" with its name, and passes the health checks of the guides. One thread plays them all.
    Syslog has no answers, so the server's name goes to a queue."""

    def __init__(self):
        self.selector, self.logged, self.primary = selectors.DefaultSelector(), queue.Queue(), None

    def add(self, space, name, addresses, ports):
        """ports: pairs of number and protocol. The first server is the primary."""
        self.primary = self.primary or name
        for address in addresses:
            for port, protocol in ports:
                s = new_socket(space, address, protocol)
                s.bind((address, port))
                if protocol == "tcp":
                    s.listen()
                self.selector.register(s, selectors.EVENT_READ, (self.accept if protocol == "tcp" else self.receive, name))

    def start(self):
        threading.Thread(target=self.run, daemon=True).start()

    def run(self):
        while True:
            for key, _ in self.selector.select():
                handler, name = key.data
                with contextlib.suppress(OSError):
                    handler(key.fileobj, name)

    def answer(self, request, name):
        if request == b"?":
            return name.encode()
        if request.startswith(b"GET"):
            is_replica = b"/primary" in request and name != self.primary
            return b"HTTP/1.0 %d X\r\nContent-Length: 0\r\n\r\n" % (503 if is_replica else 200)
        return LDAP_BOUND

    def accept(self, listener, name):
        self.selector.register(listener.accept()[0], selectors.EVENT_READ, (self.talk, name))

    def talk(self, peer, name):
        with contextlib.suppress(OSError):
            if request := peer.recv(999):
                is_dns = peer.getsockname()[1] == 53 and request != b"?"
                peer.send(request[:2] + dns_reply(request[2:]) if is_dns else self.answer(request, name))
                return
        self.selector.unregister(peer)
        peer.close()

    def receive(self, s, name):
        request, client = s.recvfrom(999)
        if s.getsockname()[1] != SYSLOG_PORT:
            s.sendto(name.encode() if request == b"?" else dns_reply(request), client)
        elif request == b"?":
            self.logged.put(name)


def dns_reply(query):
    return query[:2] + b"\x81\x80" + query[4:]


def new_socket(space, address, protocol):
    return space.socket(socket.AF_INET6 if ":" in address else socket.AF_INET,
                        socket.SOCK_STREAM if protocol == "tcp" else socket.SOCK_DGRAM)


class Clients:
    """Each way has open connections or flows, and gets new ones. A client of a sticky way connects only when it is told to."""

    def __init__(self, servers, ways, sticky_ways):
        self.servers, self.ways, self.sticky_ways = servers, ways, sticky_ways
        self.held = {s: self.ask(s) for way in ways if way.port != SYSLOG_PORT  # one-packet has no flows
                     for s in [self.connect(way) for _ in range(3)]}
        self.answers, self.pause_s = collections.Counter(), 0

    def connect(self, way):
        s = new_socket(way.client, way.address, way.protocol)
        s.settimeout(PATIENCE_S)
        rig.reset_on_close(s)
        if way.source:
            s.bind((way.source, 0))
        s.connect((way.address, way.port))
        return s

    def ask(self, s):
        is_syslog = s.getpeername()[1] == SYSLOG_PORT
        s.send(b"?")
        name = self.servers.logged.get(timeout=PATIENCE_S) if is_syslog else s.recv(99).decode()
        assert name, "the server has closed"
        return name

    def call(self, way):
        with self.connect(way) as s:
            if way.port != SYSLOG_PORT:
                self.ask(s)  # the release's passive check takes a mark's flow of one datagram for a refused connection
            return self.ask(s)

    def homes(self):
        return [self.call(way) for way in self.sticky_ways]

    def follow_moved_flows(self):
        """IPVS drops the first datagram of a flow whose server it has deleted."""
        for s in self.held:
            if s.type == socket.SOCK_DGRAM:
                try:
                    self.held[s] = self.ask(s)
                except TimeoutError:
                    self.held[s] = self.ask(s)

    def round(self):
        for s, server in self.held.items():
            with explained(f"the open {s}"):
                assert (name := self.ask(s)) == server, f"it has moved from {server} to {name}"
        for way in self.ways:
            with explained(f"a new client of {way[1:]}"):
                self.answers[self.call(way)] += 1

    @contextlib.contextmanager
    def busy(self):
        def work():
            try:
                while not over.wait(self.pause_s):
                    self.round()
                self.round()
            except AssertionError as error:
                faults.append(error)

        over, faults = threading.Event(), []
        worker = threading.Thread(target=work, daemon=True)
        worker.start()
        try:
            yield
        finally:
            over.set()
            worker.join()
        assert not faults, faults[0]


@contextlib.contextmanager
def explained(what):
    try:
        yield
    except (OSError, AssertionError, queue.Empty) as error:
        raise AssertionError(f"{what}: {error!r}") from None


class World:
    """Runs the release at first. A subclass has start()."""

    def __init__(self, folder):
        self.sluice, self.servers, self.current = rig.Daemon(folder), Servers(), os.environ["SLUICE"]
        os.environ["SLUICE"] = os.environ["RELEASED"]

    def sh(self, line):
        words = self.sluice.words(line.removeprefix("sluice ")) if line.startswith("sluice ") else line.split()
        done = subprocess.run(words, capture_output=True, text=True)
        assert done.returncode == 0, f"{line}: {done.stdout}{done.stderr}"
        return done.stdout

    def upgrade(self, clients, watch_s):
        """Under traffic. Nothing may change, also in the time after it."""
        clients.follow_moved_flows()
        clients.round()
        before = release.State(self.sh)
        clients.pause_s = 0.1
        with clients.busy():
            self.stop()
            os.environ["SLUICE"] = self.current
            self.start()
            clients.pause_s = 3
            time.sleep(watch_s)
        release.State(self.sh).assert_continues(before)
        release.assert_all_was_read(self.sluice.log())
        print(f"     {len(clients.held)} open connections and flows; new ones: {dict(clients.answers)}", flush=True)

    def stop(self):
        self.sluice.stop()


def own_folders(*folders):
    """Empty ones, which only this process and its children see. Call it before the first thread starts."""
    rig.checked(rig.LIBC.unshare(0x20000), "unshare")  # CLONE_NEWNS
    rig.run("mount --make-rprivate /")
    for folder in folders:
        rig.run("mount --mkdir -t tmpfs -o mode=755 none " + folder)
