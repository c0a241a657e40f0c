"""Servers and clients for fabric.py. One thread plays them all."""
import collections
import contextlib
import errno
import heapq
import itertools
import select
import socket
import threading
import time

import rig

PATIENCE_S = 8
BUSY_S, IDLE_S = 3, 50  # between the requests of a long connection


class Loop:
    """Other threads hold the lock while they use it."""

    def __init__(self):
        self.poll, self.handlers, self.timers, self.order = select.epoll(), {}, [], itertools.count()
        self.lock = threading.RLock()
        threading.Thread(target=self.run, daemon=True).start()

    def watch(self, s, handler, events=select.EPOLLIN):
        (self.poll.modify if s.fileno() in self.handlers else self.poll.register)(s, events)
        self.handlers[s.fileno()] = handler

    def close(self, s):
        self.poll.unregister(s)  # a child that is just starting may still have it open
        del self.handlers[s.fileno()]
        s.close()

    def after(self, seconds, call):
        heapq.heappush(self.timers, (time.monotonic() + seconds, next(self.order), call))

    def run(self):
        while True:
            events = self.poll.poll(0.1)
            with self.lock:
                for fd, _ in events:
                    if fd in self.handlers:
                        self.handlers[fd]()
                while self.timers and self.timers[0][0] <= time.monotonic():
                    heapq.heappop(self.timers)[2]()


class Server:
    """Answers "?" with its name, and HTTP with its status."""

    def __init__(self, loop, space, name):
        self.loop, self.name, self.status = loop, name, 200
        with loop.lock, space.entered():
            self.listener = socket.create_server(("", 80), family=socket.AF_INET6, dualstack_ipv6=True, backlog=1024)
            self.listener.setblocking(False)
            loop.watch(self.listener, self.accept)

    def accept(self):
        with contextlib.suppress(OSError):
            peer = self.listener.accept()[0]
            peer.setblocking(False)
            self.loop.watch(peer, lambda: self.talk(peer))

    def talk(self, peer):
        try:
            request = peer.recv(999)
            if request.startswith(b"?"):
                peer.send(self.name.encode())
                return
            if request:
                peer.send(b"HTTP/1.0 %d X\r\nContent-Length: 0\r\n\r\n" % self.status)
        except BlockingIOError:
            return
        except OSError:
            pass
        self.loop.close(peer)


class Flow:
    """A client's connection. pause_s: between its requests. requests: it closes after that many."""

    def __init__(self, site, family, pause_s, requests=None):
        self.loop, self.pause_s, self.left = site.loop, pause_s, requests
        self.server, self.fault, self.done, self.waits = None, None, False, True
        self.s = site.begin_connection(family)
        self.loop.watch(self.s, self.connected, select.EPOLLOUT)

    def connected(self):
        self.loop.watch(self.s, self.read)
        self.waits = False
        self.ask()

    def ask(self):
        if self.done or self.waits:
            return
        self.waits = True
        try:
            self.s.send(b"?")
        except OSError as error:
            self.end(errno.errorcode[error.errno])

    def read(self):
        try:
            answer = self.s.recv(9)
        except BlockingIOError:
            return
        except OSError as error:
            return self.end(errno.errorcode[error.errno])
        if not answer:
            return self.end("closed")
        self.server, self.waits = answer.decode(), False
        if self.left == 1:
            return self.end()
        if self.left:
            self.left -= 1
        self.loop.after(self.pause_s, self.ask)

    def end(self, fault=None):
        if self.done:
            return
        self.done, self.fault = True, fault
        if fault:
            rig.reset_on_close(self.s)
        self.loop.close(self.s)


class Loss(collections.namedtuple("Loss", "cut long failed short")):
    def __str__(self):
        return f"{self.cut} of {self.long} long connections cut, {self.failed} of {self.short} short ones failed"


class Load:
    """60 busy and 60 idle long connections, and short ones that ask twice within 0.3 s. Half of each use IPv6."""

    def __init__(self, site, per_s=4):
        self.site, self.loop, self.per_s, self.short = site, site.loop, per_s, []
        with self.loop.lock:
            self.long = [Flow(site, family, pause_s) for pause_s in (BUSY_S, IDLE_S) for family in rig.FAMILIES * 30]
            self.visit()
        rig.until(lambda: all(flow.server for flow in self.long), "a long connection gets no answer", 20, 0.5)
        time.sleep(9)  # until connection sync has sent them, and repeated that

    def visit(self):
        if self.per_s:
            self.short.append(Flow(self.site, rig.FAMILIES[len(self.short) % 2], 0.3, 2))
            self.loop.after(1 / self.per_s, self.visit)

    def finish(self):
        """Each long connection asks once more."""
        with self.loop.lock:
            self.per_s = 0
            for flow in self.long:
                flow.left = 1
                flow.ask()
        end, flows = time.monotonic() + PATIENCE_S, self.long + self.short
        while time.monotonic() < end and not all(flow.done for flow in flows):
            time.sleep(0.5)
        with self.loop.lock:
            for flow in flows:
                flow.end("hangs")
        cut, failed = (sum(bool(flow.fault) for flow in group) for group in (self.long, self.short))
        return Loss(cut, len(self.long), failed, len(self.short))
