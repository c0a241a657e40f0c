"""Clients that never stop, and count what fails."""
import collections
import concurrent.futures
import contextlib
import errno
import http.client
import socket
import threading
import time

TIMEOUT, SLOW = 5, 1  # seconds


class Ports:
    """Client ports in turn. After a hand-back, a connection is cut if it has the port of one that IPVS remembers, for two minutes
    (docs/migration.md), and the kernel picks ports by chance. These follow the clock, so the next process continues the row."""

    def __init__(self, ports, per_second):
        self.ports, self.per_second, self.turn, self.lock = ports, per_second, 0, threading.Lock()

    def bind(self, client, source):
        """Gives the socket the next one that is free at this address."""
        while True:
            with self.lock:
                self.turn = max(self.turn + 1, int(time.time() * self.per_second))
                port = self.ports[self.turn % len(self.ports)]
            try:
                return client.bind((source, port))
            except OSError as e:
                if e.errno != errno.EADDRINUSE:
                    raise


# Outside the kernel's own range. Neither row repeats within 200 seconds, unless clients are faster than this.
SHORT_PORTS, KEPT_PORTS = Ports(range(11000, 32768), 100), Ports(range(61000, 65536), 5)


class Connection(http.client.HTTPConnection):
    """To a target of Clients, from one of these Ports."""

    def __init__(self, target, ports):
        address, port, self.source = target
        super().__init__(address, port, TIMEOUT)
        self.ports = ports

    def connect(self):
        self.sock = socket.socket(socket.AF_INET6 if ":" in self.host else socket.AF_INET)
        self.sock.settimeout(self.timeout)
        self.sock.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        self.ports.bind(self.sock, self.source)
        self.sock.connect((self.host, self.port))


def ask(connection):
    """Asks for a page: None, or what went wrong."""
    try:
        connection.request("GET", "/hostname")
        answer = connection.getresponse()
        return None if answer.read() and answer.status == 200 else "wrong answer"
    except ConnectionRefusedError:
        return "refused"
    except socket.timeout:
        return "timed out"
    except (ConnectionError, http.client.HTTPException):
        return "cut"
    except OSError as e:
        return e.strerror


def answers(target):
    """One connection to a target of Clients."""
    address, port, source = target
    with contextlib.closing(http.client.HTTPConnection(address, port, TIMEOUT, (source, 0))) as connection:
        return not ask(connection)


class Clients:
    """Each target (address, port, the client's address or "") gets a new connection after each pause in seconds, also while earlier ones hang. `kept`
    more connections to it stay open, and ask once a second. The file `log` gets a line for each failure and each slow connection:
    if the connections after a timeout are slow too, the server or its node has stalled."""

    def __init__(self, targets, pause, log, kept=0):
        self.log, self.results, self.over = log, [], threading.Event()
        self.threads = [threading.Thread(target=self.keep, args=(target,), daemon=True) for target in targets * kept]
        self.threads += [threading.Thread(target=self.repeat, args=(target, pause), daemon=True) for target in targets]
        for thread in self.threads:
            thread.start()

    def connect(self, target, keep=False):
        address, port, _ = target
        connection, began = Connection(target, KEPT_PORTS if keep else SHORT_PORTS), time.time()
        while not (failure := ask(connection)) and keep and not self.over.wait(1):
            began = time.time()
        connection.close()
        self.results.append(failure)
        seconds = time.time() - began
        if failure or (seconds > SLOW and not keep):
            when = "%s.%03d" % (time.strftime("%T", time.gmtime(began)), began % 1 * 1000)
            with open(self.log, "a") as f:
                print("%s %s:%d %s after %.1f s" % (when, address, port, failure or "answered", seconds), file=f)

    def keep(self, target):
        self.connect(target, keep=True)

    def repeat(self, target, pause):
        with concurrent.futures.ThreadPoolExecutor(int(2 * TIMEOUT / pause) + 1) as pool:
            while not self.over.wait(pause):
                pool.submit(self.connect, target)

    def end(self):
        """The number of failed connections, and a text."""
        self.over.set()
        for thread in self.threads:
            thread.join()
        failures = collections.Counter(filter(None, self.results))
        number, kinds = sum(failures.values()), ", ".join("%d %s" % (count, kind) for kind, count in failures.most_common())
        return number, "%d connections, %d failed%s" % (len(self.results), number, " (%s)" % kinds if kinds else "")
