#!/usr/bin/python3 -B
"""drain_worlds.py [-l] [NAME|SEED|FIRST-LAST...]: plays each world twice, with sluice and with bare IPVS at weight 0. A world
has draining backends with a fault each, and their clients. No connection that survives with bare IPVS may be lost, unless a
capture shows that its backend got packets and sent none for the limit. -l lists the named worlds.
Needs root, IPVS, and the clock of `tools/vm-run --skip-idle`. SLUICE names the program."""
import collections
import concurrent.futures
import contextlib
import datetime
import random
import re
import socket
import struct
import sys
import tempfile
import time
from pathlib import Path

import rig
from node import FAMILIES, OUTSIDE, new_socket
from rig import sysctl, until
from waiting import Cluster, set_timeout

LIMIT_S = 10
RETRANSMISSION_S = 125
SO_TIMESTAMP, SO_RCVBUFFORCE, ETH_P_ALL = 29, 33, 3
FAULTS = ("none", "stalled", "overloaded", "paused", "lossy", "dead")
HABITS = ("idle", "chatting", "uploading", "trickling", "half-closed", "asleep", "lagged", "too-big")
# Where a client is, and its namespace. The router masquerades, forgets, and resets what it does not know.
PLACES = {"pod": "free", "node": "node", "outside": "far", "router": "home", "dropping": "listed", "rejecting": "stranger"}
FIREWALLS = {"dropping": "drop", "rejecting": "reject with tcp reset"}

# spread_s: between two overloads. has_reports: see turn_on_reports().
World = collections.namedtuple("World", "options seconds backends spread_s has_reports", defaults=[0, True])
Backend = collections.namedtuple("Backend", "fault family clients")  # clients: (place, habit)


def in_both(*backends):
    return [Backend(fault, family, clients) for fault, *clients in backends for family in FAMILIES]


IDLE = ("pod", "idle")
BUSY = in_both(("stalled", IDLE, ("outside", "uploading")), ("dead", IDLE, ("pod", "chatting")))
# These ignore a client's data, so only keepalives tell them from dead ones.
DROPPING = in_both(("stalled", IDLE, ("pod", "trickling")), ("stalled", ("pod", "trickling")),
                   ("stalled", ("outside", "trickling")),
                   ("overloaded", IDLE), ("none", IDLE, ("pod", "too-big")), ("none", ("pod", "too-big")), ("paused", IDLE))
FORGOTTEN = in_both(("none", ("router", "idle")), ("none", ("rejecting", "idle")), ("dead", IDLE, ("router", "idle")))
# These repeat their SYN-ACK after 15 and 31 seconds, and send nothing between. For some, the limit ends just after the second.
OVERLOADED = in_both(*[("overloaded", IDLE, ("pod", "too-big"))] * 10)
# In these, exactly the dead backends have to be cut. Without keepalives, an overloaded one may be silent for long enough too.
NAMED = {
    "busy": World("", 60, BUSY + DROPPING),
    "busy-without-keepalives": World("--notify-clients off", 60, BUSY),
    "overloaded-without-keepalives": World("--notify-clients off", 45, OVERLOADED, 0.5),
    "overloaded-without-reports": World("--notify-clients off", 45, OVERLOADED, 0.5, has_reports=False),
    "forgotten": World("", 25, FORGOTTEN),
    "forgotten-liberal": World("--conntrack-tcp-be-liberal", 25, FORGOTTEN),
    "lagged": World("", 150, in_both(("none", ("pod", "lagged")))),
}
# In these, sluice has to lose connections to overloaded backends, until it loses this gap of docs/next.md.
EXPECTED_FAILURES = {"overloaded-without-reports": "can cut an overloaded backend that has just sent a packet"}
PLAYS_TO_FAIL = 12  # the phase of the kernel's counters hides that failure in some plays
GAPS = Path(__file__).resolve().parents[3] / "docs/next.md"


def draw(seed):
    r = random.Random(seed)
    return World(r.choice(["", "", "--conntrack-tcp-be-liberal", "--notify-clients off"]), r.choice([40, 150]), [
        Backend(r.choice(FAULTS), r.choice(FAMILIES),
                [(r.choice(list(PLACES)), r.choice(HABITS)) for _ in range(r.randint(1, 4))])
        for _ in range(12)])


def add_router(node):
    for n, (name, upper) in enumerate((("router", "node"), ("home", "router"))):
        node.spaces[name] = rig.host(forwards=True)
        rig.link(node.spaces[upper], "lower", node.spaces[name], "198.18.%d." % n, "2001:db8:f%d::" % n)
    node.spaces["router"].run("nft -f -", 'table inet n { chain n { type nat hook postrouting priority 100; masquerade; }; }')
    node.enter("router")
    sysctl("netfilter/nf_conntrack_tcp_timeout_established", 3)
    node.enter("node")


def dial(node, place, family, address):
    with node.spaces[PLACES[place]].entered():
        client = new_socket(family, "tcp")
    client.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
    client.setsockopt(socket.SOL_SOCKET, socket.SO_SNDBUF, 32768)
    client.bind((OUTSIDE[family] if place == "outside" else "", *node.number([place])))
    client.settimeout(30)
    client.connect(address)
    client.setblocking(False)
    return client


class Connection:
    def __init__(self, place, habit, client, server):
        self.place, self.habit, self.client, self.server, self.port = place, habit, client, server, client.getsockname()[1]
        self.unproven = [(server, client)] if habit == "half-closed" else [(client, server), (server, client)]
        self.broken = self.asked = False
        server.setblocking(False)
        if habit == "trickling":
            server.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 2048)  # less than its window: it drops data when it is full
        if habit == "half-closed":
            client.shutdown(socket.SHUT_WR)

    def attempt(self, call, argument):
        try:
            return call(argument)
        except BlockingIOError:
            return None
        except OSError:
            self.broken = True
            return None

    def work(self, second, server_reads):
        sizes = {"chatting": [20] * (second % 4 == 0), "uploading": [30000] * (second < 9),
                 "trickling": [100] * 20 * (second < 9), "too-big": [1300] * (second == 0)}
        for size in sizes.get(self.habit, []):
            self.attempt(self.client.send, bytes(size))
        if server_reads and second % 2 and (self.attempt(self.server.recv, 65536) or self.habit == "half-closed"):
            self.attempt(self.server.send, bytes(200))
            self.attempt(self.client.recv, 65536)

    def is_settled(self):
        """Sends a byte each way, behind all earlier data."""
        if self.unproven and not self.broken:
            sender, receiver = self.unproven[0]
            self.asked = self.asked or self.attempt(sender.send, b"!")
            self.broken |= bool(sender.getsockopt(socket.SOL_SOCKET, socket.SO_ERROR))
            while data := self.attempt(receiver.recv, 65536):
                if data.endswith(b"!"):
                    self.unproven, self.asked = self.unproven[1:], False
        return self.broken or not self.unproven


class Play:
    def __init__(self, world, node):
        self.world, self.node, self.connections, self.ports, self.kept, self.filters = world, node, [], [], [], {}
        offers = [node.offer(i, backend.family) for i, backend in enumerate(world.backends)]
        node.await_offers(len(offers))
        for backend, (address, target) in zip(world.backends, offers):
            with node.spaces["far"].entered():
                listener = socket.create_server(target, family=new_socket(backend.family, "tcp").family, backlog=4)
            self.connections.append([Connection(place, habit, dial(node, place, backend.family, address), listener.accept()[0])
                                     for place, habit in backend.clients])
            self.ports.append(target[1])
            self.kept.append(listener)
            if backend.fault == "overloaded":  # more handshakes complete at once than its queue takes
                node.filter(["far"], "tcp dport %d tcp flags != syn drop" % target[1])
                self.kept += [dial(node, "pod", backend.family, address) for _ in range(10)]
                for client in self.kept[-10:]:
                    client.send(b"hello")
                time.sleep(world.spread_s)
        node.filter(["far"], "")
        self.capture = node.spaces["far"].socket(socket.AF_PACKET, socket.SOCK_DGRAM | socket.SOCK_NONBLOCK)
        self.capture.setsockopt(socket.SOL_SOCKET, SO_RCVBUFFORCE, 64 << 20)
        self.capture.setsockopt(socket.SOL_SOCKET, SO_TIMESTAMP, 1)
        self.capture.bind(("vxlan", ETH_P_ALL))

    def rules(self, second):
        """Pairs of a namespace and a rule for both its input and its output."""
        for backend, port, connections in zip(self.world.backends, self.ports, self.connections):
            silent = backend.fault == "dead" or backend.fault == "paused" and second % 40 < LIMIT_S - 1
            for side in ("sport", "dport"):
                if silent or backend.fault == "lossy":
                    yield "far", "tcp %s %d %s drop" % (side, port, "" if silent else "numgen inc mod 7 { 0, 1, 4 }")
            for c in connections:
                if c.habit == "too-big":
                    yield "far", "tcp dport %d meta length > 1200 drop" % port
                if c.habit in ("asleep", "lagged"):
                    yield PLACES[c.place], "tcp dport %d drop" % c.port
                elif c.place in FIREWALLS:
                    yield PLACES[c.place], "tcp dport %d tcp flags & syn == syn %s" % (c.port, FIREWALLS[c.place])

    def set_rules(self, rules):
        for name in PLACES.values():
            text = "".join(rule + "\n" for where, rule in rules if where == name)
            if text != self.filters.get(name, ""):
                self.filters[name] = text
                chains = ("chain on_%s { type filter hook %s priority 0\n%s}\n" % (h, h, text) for h in ("input", "output"))
                self.node.spaces[name].run("nft -f -",
                                           "table inet w\ndelete table inet w\ntable inet w {\n%s}\n" % "".join(chains))

    def withdraw(self, bare):
        for i, backend in enumerate(self.world.backends):
            self.node.offer(i, backend.family, ready=False)
        if bare:
            until(lambda: self.node.sluice.log().count(": draining") == len(self.ports), "the backends do not drain", pause_s=0.2)
            self.node.sluice.kill()

    def run(self, bare):
        """Returns for each backend whether each of its connections has survived."""
        every = sum(self.connections, [])
        time.sleep(4)  # the router forgets
        for c in every:
            if c.habit == "lagged" and c.place != "router":
                set_timeout(c.client, 120)  # as three minutes after duplicate ACKs
        for second in range(self.world.seconds):
            if second % 40 in (0, LIMIT_S - 1):
                self.set_rules(list(self.rules(second)))
            if second == 1:
                self.withdraw(bare)
            for backend, connections in zip(self.world.backends, self.connections):
                for c in connections:
                    c.work(second, backend.fault not in ("stalled", "overloaded"))
            time.sleep(1 - time.monotonic() % 1)
        self.set_rules([])
        for c in every:
            c.server.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 1 << 20)
        for _ in range(RETRANSMISSION_S):
            every = [c for c in every if not c.is_settled()]
            time.sleep(bool(every))
        return [[not c.unproven for c in connections] for connections in self.connections]

    def cuts(self):
        """For each backend that was declared dead, by its index: does the capture bear that out?"""
        sent, got, cuts = collections.defaultdict(list), collections.defaultdict(list), {}
        with contextlib.suppress(BlockingIOError):
            while True:
                packet, ((_, _, stamp),), _, _ = self.capture.recvmsg(44, 64)
                protocol, start = (packet[9], 20) if packet[0] >> 4 == 4 else (packet[6], 40)
                if protocol == socket.IPPROTO_TCP:
                    seconds, micro = struct.unpack("ll", stamp)
                    for times, port in zip((sent, got), struct.unpack_from("!HH", packet, start)):
                        times[port].append(seconds + micro / 1e6)
        for stamp, index in re.findall(r"^(\S+) .*/more-(\d+) outcome=dead", self.node.sluice.log(), re.MULTILINE):
            cut, port = datetime.datetime.fromisoformat(stamp).timestamp(), self.ports[int(index)]
            last = max((t for t in sent[port] if t < cut - 0.1), default=0)
            cuts[int(index)] = cut - last >= LIMIT_S and any(last < t < cut for t in got[port])
        return cuts


def may_fall_silent(world, backend):
    return backend.fault == "overloaded" and "--notify-clients off" in world.options


def turn_on_reports(node):
    """Only a report shows a repeated SYN-ACK in time. The filter has no rule for reports until a Service has two backends."""
    pods = [rig.endpoint("10.244.1.%d" % host) for host in (20, 21)]
    node.api.put(rig.service_object("pair", ["10.96.2.1"], [{"port": 80}]), rig.slice_object("pair", [{"port": 80}], pods))


def play(world, bare):
    with tempfile.TemporaryDirectory(dir="/run") as directory:
        node = Cluster(directory, bridge=False)
        try:
            add_router(node)
            node.begin_to_serve("%s --dead-drain-limit %s" % (world.options, "none" if bare else "%ds" % LIMIT_S))
            if world.has_reports and any(may_fall_silent(world, backend) for backend in world.backends):
                turn_on_reports(node)
            game = Play(world, node)
            return game.run(bare), game.cuts()
        finally:
            node.stop()


def survives_by_chance(backend, client):
    """The router resets a reply that is repeated too late. Any keepalive changes which packets are lost."""
    return backend.fault == "lossy" and client == ("router", "chatting")


def compare(name):
    """Returns the complaints, and apart from them the expected ones."""
    world, wrong, expected = NAMED.get(name) or draw(int(name)), [], []
    with concurrent.futures.ProcessPoolExecutor(2) as pool:
        (ours, cuts), (bare, _) = pool.map(play, [world] * 2, [False, True])
    for i, backend in enumerate(world.backends):
        lost = [client for client, here, there in zip(backend.clients, ours[i], bare[i])
                if there and not here and not survives_by_chance(backend, client)]
        if lost and not cuts.get(i):
            is_expected = name in EXPECTED_FAILURES and i in cuts
            (expected if is_expected else wrong).append("%s loses %s" % (backend, lost))
        if name in NAMED and not may_fall_silent(world, backend) and (i in cuts) != (backend.fault == "dead"):
            wrong.append("%s is %s" % (backend, "cut" if i in cuts else "not cut"))
        if name in NAMED and not all(bare[i]):
            wrong.append("%s loses a connection with bare IPVS" % (backend,))
    print("     of %d connections, %d survive with bare IPVS and %d with sluice; cut as silent: %s" % (
        sum(map(len, bare)), sum(map(sum, bare)), sum(map(sum, ours)),
        ", ".join(world.backends[i].fault for i in cuts) or "no backend"), flush=True)
    return wrong, expected


def complaints(name):
    for _ in range(PLAYS_TO_FAIL):
        wrong, expected = compare(name)
        yield from wrong
        if name not in EXPECTED_FAILURES:
            return
        if expected:
            print("     expected failure: %d backends are cut before they were silent for the limit" % len(expected))
            if EXPECTED_FAILURES[name] not in " ".join(GAPS.read_text().split()):
                yield "docs/next.md does not list this failure"
            return
    yield "the expected failure is gone: make this an ordinary world, and delete its gap in docs/next.md"


def passes(name):
    return rig.report(name, complaints(name))


def expand(word):
    seeds = re.fullmatch(r"(\d+)-(\d+)", word)
    return map(str, range(int(seeds[1]), int(seeds[2]) + 1)) if seeds else [word]


if __name__ == "__main__":
    WORDS = [name for word in sys.argv[1:] for name in expand(word)]
    sys.exit(rig.main(__doc__, [*NAMED, *filter(str.isdigit, WORDS)], passes, words=WORDS))
