"""What a client and a server do with each other. A talk runs once through a Service and once directly. It raises OSError
if something goes wrong, and may return a word for what it saw."""
import collections
import contextlib
import random
import select
import socket
import struct
import time

import network

ANSWER_S = 5
TRIES = 5  # of a datagram: each sender on its way loses one while it learns the path's MTU
SHORT_S = 6  # the time-outs of IPVS in talks that wait for them
SO_NO_CHECK = 11

Case = collections.namedtuple("Case", "talk detail way protocol family client backend")


class Talk(contextlib.ExitStack):
    """One run of a case. It closes its sockets at the end."""

    def __init__(self, net, case, direct):
        super().__init__()
        self.net, self.case, self.direct = net, case, direct
        self.way = "direct" if direct else case.way
        self.stream = case.protocol != "udp"
        self.servers = {port: self.listen(port) for port in (network.TARGET_PORT, network.SPARE_PORT)}

    def result(self):
        try:
            return self.case.talk(self, self.case.detail) or "works"
        except OSError as error:
            return "fails: %s" % error

    def socket(self, place):
        s = self.enter_context(self.net.socket(place, self.case.family, self.case.protocol))
        s.settimeout(ANSWER_S)
        return s

    def listen(self, port, address=None):
        s = self.socket(self.case.backend)
        s.bind((network.ADDRESS[self.case.backend][self.case.family] if address is None else address, port))
        if self.stream:
            s.listen()
        return s

    def dial(self, way, port):
        client = self.socket(self.case.client)
        client.bind(("", port))
        client.connect(network.destination(way, self.case.backend, self.case.family))
        return client

    def connect(self, way=None, port=None):
        """Returns both ends. Those of a UDP flow share the server's socket."""
        client = self.dial(way or self.way, port or self.net.new_port())
        server = self.servers[network.SPARE_PORT if way == "spare" else network.TARGET_PORT]
        if self.stream:
            return client, self.enter_context(server.accept()[0])
        client.send(b"hello")
        return client, Peer(server, server.recvfrom(100)[1])

    def carry(self, sender, receiver, size=100):
        data = random.randbytes(size)
        (carry_stream if self.stream else carry_datagram)(sender, receiver, data)

    def exchange(self, client, server, size=100):
        """The server speaks first, so it cannot profit from what a packet of the client repairs."""
        self.carry(server, client, size)
        self.carry(client, server, size)

    def short_timeouts(self, tcp=0, tcp_fin=0, udp=0):
        network.run("ipvsadm --set %d %d %d" % (tcp, tcp_fin, udp))
        self.callback(network.run, "ipvsadm --set 900 120 300")

    def pause(self, seconds):
        """No time-out of a direct connection is that short, so it need not wait."""
        if not self.direct:
            time.sleep(seconds)


class Peer:
    """The server's end of a UDP flow."""

    def __init__(self, server, client):
        self.fileno, self.recv, self.client = server.fileno, server.recv, client
        self.send = lambda data: server.sendto(data, client)


def carry_stream(sender, receiver, data):
    sent, got = 0, b""
    while len(got) < len(data):
        readable, writable, _ = select.select([receiver], [sender] * (sent < len(data)), [], ANSWER_S)
        if not readable and not writable:
            raise TimeoutError("nothing arrives")
        if writable:
            sent += sender.send(data[sent:sent + 16000])
        if readable:
            part = receiver.recv(len(data))
            if not part:
                raise OSError("the connection ends early")
            got += part
    if got != data:
        raise OSError("other data arrives")


def carry_datagram(sender, receiver, data, tries=TRIES):
    for _ in range(tries):
        with contextlib.suppress(OSError):  # the error of the try before
            sender.send(data)
            while select.select([receiver], [], [], ANSWER_S / TRIES / 2)[0]:
                if receiver.recv(65536) == data:
                    return
    raise TimeoutError("nothing arrives")


def expect_end(s):
    s.settimeout(ANSWER_S)
    if s.recv(1):
        raise OSError("data arrives instead of the end")


def close(client, server, how):
    """how: who begins, and whether with a reset."""
    first, second = (client, server) if how.startswith("client") else (server, client)
    if how.endswith("resets"):
        first.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))
    first.close()
    with contextlib.suppress(ConnectionResetError) if how.endswith("resets") else contextlib.nullcontext():
        expect_end(second)
    second.close()


def upload(t, size):
    t.net.forget_mtus({t.case.client, "node"})
    t.carry(*t.connect(), size)


def download(t, size):
    t.net.forget_mtus({t.case.backend, "node"})
    t.carry(*reversed(t.connect()), size)


def first_datagram(t, size):
    t.net.forget_mtus({t.case.client, "node"})
    carry_datagram(*t.connect(), bytes(size), tries=1)


def any_address(t, _):
    """The server is bound to no address, so its kernel chooses the source of replies."""
    t.servers[network.TARGET_PORT].close()
    t.servers[network.TARGET_PORT] = t.listen(network.TARGET_PORT, "")
    t.exchange(*t.connect())


def no_checksum(t, _):
    client, server = t.connect()
    for s in (client, t.servers[network.TARGET_PORT]):
        s.setsockopt(socket.SOL_SOCKET, SO_NO_CHECK, 1)
    t.exchange(client, server)


def refused(t, _):
    t.servers[network.TARGET_PORT].close()
    try:
        client = t.dial(t.way, t.net.new_port())
        client.send(b"hello")
        client.recv(1)
    except ConnectionRefusedError:
        return "refused"
    return "answered"


def port_again(t, how):
    port = t.net.new_port()
    for _ in range(3):
        began = time.monotonic()
        ends = t.connect(port=port)
        if time.monotonic() - began > 2.5:
            raise TimeoutError("it has to try again")
        t.exchange(*ends)
        close(*ends, how)


def open_two(t, other, other_first):
    """Two connections from one port. Directly, that needs two ports of the backend."""
    port, other = t.net.new_port(), "spare" if t.direct else other
    ends = {way: t.connect(way, port) for way in ((other, t.way) if other_first else (t.way, other))}
    for pair in ends.values():
        t.exchange(*pair)
    return ends[t.way], ends[other]


def two_ways(t, detail):
    other, order, how = detail
    ours, others = open_two(t, other, order == "before")
    if t.stream:
        close(*others, how)
    t.exchange(*ours)


def two_ways_idle(t, other):
    t.short_timeouts(tcp_fin=SHORT_S)
    ours, others = open_two(t, other, False)
    close(*others, "server-closes")
    t.pause(1.5 * SHORT_S)
    t.exchange(*ours)


def half_close(t, detail):
    who, seconds = detail
    done, sending = t.connect()[::1 if who == "client" else -1]
    done.shutdown(socket.SHUT_WR)
    expect_end(sending)
    t.pause(seconds)
    t.carry(sending, done, 5000)
    sending.close()
    expect_end(done)


def idle(t, share):
    """Twice, so that the connection gets older than the time-out."""
    t.short_timeouts(tcp=SHORT_S, udp=SHORT_S)
    ends = t.connect()
    for _ in range(2):
        t.exchange(*ends)
        t.pause(share * SHORT_S)
    t.exchange(*ends)


def other_address(t, _):
    """The node gets another address, and loses it."""
    ends = t.connect()
    for verb in ("add", "delete"):
        t.net.ip("node", network.addresses(verb, "eth0", network.both("198.18.0.1", "2001:db8:7::1")))
        t.pause(0.5)
        t.exchange(*ends)


def renewal(t, _):
    """The node loses its address for a moment, as with some DHCP clients."""
    ends = t.connect()
    t.exchange(*ends)
    t.net.ip("node", network.addresses("delete", "eth0", network.ADDRESS["node"], network.LINK_BITS))
    t.net.ip("node", network.uplink("node", "router"))
    time.sleep(1)
    t.net.await_served()
    t.exchange(*ends)


def is_possible(case):
    ways = [case.way]
    if case.talk in (two_ways, two_ways_idle):
        ways.append(case.detail[0] if case.talk is two_ways else case.detail)
    dropped = case.client == "outside" and case.backend == "there" and any(way.endswith("local") for way in ways)
    return len(set(ways)) == len(ways) and not dropped


def describe(case):
    return "%s %s: %s/IPv%d from %s by %s to %s" % (
        case.talk.__name__, case.detail, case.protocol, case.family, case.client, case.way, case.backend)


def result(net, case, direct):
    with Talk(net, case, direct) as t:
        return t.result()
