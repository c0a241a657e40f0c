"""What happens to a director in events.py, and what its clients get meanwhile.

An event is a network with a method play(). The virtual servers are the ROWS, each at a port of its own. Of their two servers,
the first one fails its check, but goes on working. A client gets "first", "second", "hangs" or "cut"."""
import collections
import contextlib
import itertools
import os
import socket
import time

import director_talks as talks
import rig
from director_network import OUTSIDE, SERVERS, Network, Server, address, addresses, thread
from rig import FAMILIES

HEALTH_PORT, PRIMARY_PORT = 8080, 8081
SOURCES = range(110, 170)  # further addresses of the outside client
SETTLE_S = 8  # both programs have a verdict by then

# sorry: the second server is the sorry server. database: only the primary passes the check.
ROWS = ["plain", "inhibit", "sticky", "sticky inhibit", "udp", "udp inhibit", "database", "sorry", "sorry sticky", "sorry udp"]
SORRY_WITH_INHIBIT = ["sorry inhibit", "sorry sticky inhibit", "sorry sticky sorry-inhibit"]
PORTS = {row: 1000 + n for n, row in enumerate(ROWS + SORRY_WITH_INHIBIT)}
SETTINGS = {"inhibit": "inhibit_on_failure", "sticky": "persistence_timeout 600", "sorry-inhibit": "sorry_server_inhibit"}


class Service(collections.namedtuple("Service", "row method family")):
    def has(self, word):
        return word in self.row.split()

    @property
    def protocol(self):
        return "udp" if self.has("udp") else "tcp"


class CheckedPort:
    """A server passes its check while this is open."""

    def __init__(self, space, port):
        with space.entered():
            self.listener = socket.create_server(("::", port), family=socket.AF_INET6, dualstack_ipv6=True)
        thread(self.accept)

    def accept(self):
        with contextlib.suppress(OSError):
            while True:
                os.close(rig.LIBC.accept(self.listener.fileno(), None, None))  # much cheaper than a socket object

    def close(self):
        self.listener.shutdown(socket.SHUT_RDWR)
        self.listener.close()


class Client:
    """One connection or flow. Without a source, it comes from an address that the Service has not seen."""

    def __init__(self, net, service, source=None):
        self.service = service
        self.source = source or OUTSIDE[service.family] + str(next(net.sources[service]))
        self.socket = net.spaces["outside"].socket(socket.AF_INET6 if service.family == 6 else socket.AF_INET,
                                                   socket.SOCK_DGRAM if service.has("udp") else socket.SOCK_STREAM)
        rig.reset_on_close(self.socket)
        self.socket.setblocking(False)
        self.socket.bind((self.source, next(talks.FRESH_PORTS)))
        self.socket.connect_ex((address(service.method, service.family), PORTS[service.row]))

    def send(self):
        with contextlib.suppress(OSError):
            self.socket.send(b"\n")

    def receive(self):
        try:
            words = self.socket.recv(9999).decode().split()
        except BlockingIOError:
            return "hangs"
        except OSError:
            return "cut"
        if not words:
            return "cut"
        server, seen = words[-2:]
        assert seen == self.source, f"{self.service}: the server sees {seen}"
        return "first" if server == SERVERS[self.service.method][0] else "second"


def ask(clients, wait_s=1):
    """All at once, so that those which hang delay no others. Twice, because IPVS drops the packet that ends a flow."""
    for _ in range(2):
        for client in clients:
            client.receive()  # a late reply
            client.send()
        time.sleep(wait_s)
    return [client.receive() for client in clients]


class Event(Network):
    """paths: pairs of a method and a family. exported: for sluice; None for keepalived.
    seen: what clients got, by Service, moment and kind of client."""
    rows, timing = ROWS, ["delay_loop 5"]

    def __init__(self, folder, exported, paths, nodest=0, template=0):
        super().__init__(folder, [Service(row, *path) for row in self.rows for path in paths])
        self.exported, self.seen, self.checked = exported, {}, {}
        self.sources = {service: itertools.cycle(SOURCES) for service in self.table}
        self.spaces["outside"].ip(rig.address_lines("lo", [OUTSIDE[f] + str(n) for f in FAMILIES for n in SOURCES]))
        self.spaces["router"].ip([f"route add {OUTSIDE[6]}100/120 via {OUTSIDE[6]}2"])
        tcp, udp = ({PORTS[s.row] for s in self.table if s.protocol == protocol} for protocol in ("tcp", "udp"))
        for name in SERVERS["NAT"] + SERVERS["DR"]:
            self.servers[name] = Server(self.spaces[name], name, tcp, addresses("DR" if name in SERVERS["DR"] else name), udp)
        self.pass_checks(healthy=(0, 1), primary=(0,))
        rig.run("modprobe ip_vs")
        rig.sysctl("ipv4/vs/expire_nodest_conn", nodest)
        rig.sysctl("ipv4/vs/expire_quiescent_template", template)

    def check_port(self, service):
        return PRIMARY_PORT if service.has("database") else HEALTH_PORT

    def block(self, service, drained=()):
        port = PORTS[service.row]
        servers = [f"{address(name, service.family)} {port}" for name in SERVERS[service.method]]
        lines = [f"virtual_server {address(service.method, service.family)} {port} {{", *self.timing,
                 "lb_algo rr", f"lb_kind {service.method}", f"protocol {service.protocol.upper()}"]
        if service.has("sorry"):
            lines.append("sorry_server " + servers.pop())
        lines += [setting for word, setting in SETTINGS.items() if service.has(word)]
        for server in servers:
            lines += [f"real_server {server} {{", "TCP_CHECK {", f"connect_port {self.check_port(service)}", "connect_timeout 2",
                      "retry 0", "}", "}"]
        return "\n".join([*lines, "}\n"])

    def pass_checks(self, healthy, primary):
        """Each lists the servers that pass from now on: 0 is the first of each method, and 1 the second."""
        wanted = {(SERVERS[method][n], port) for method in ("NAT", "DR")
                  for port, numbers in ((HEALTH_PORT, healthy), (PRIMARY_PORT, primary)) for n in numbers}
        for key in set(self.checked) - wanted:
            self.checked.pop(key).close()
        for name, port in wanted - set(self.checked):
            self.checked[name, port] = CheckedPort(self.spaces[name], port)

    def boot(self):
        if self.exported:
            self.load_keepalived(self.exported.vrrp)
            self.launch_sluice(self.exported)
        else:
            self.load_keepalived(self.configuration())

    def clients_at(self, server, services):
        """One for each Service."""
        clients = [Client(self, service) for service in services for _ in range(2)]
        found = {client.service: client for client, got in zip(clients, ask(clients, 0.2)) if got == server}
        assert len(found) == len(services), f"no client reaches the {server} server of {set(services) - set(found)}"
        return list(found.values())

    def note(self, moment, kind, client, got):
        self.seen.setdefault((client.service, moment, kind), set()).add(got)

    def observe(self, moment, returning=(), **open_ones):
        """returning: clients that connect again, if they have affinity. Two new clients reach both servers, if both serve."""
        kinds = {"new": [Client(self, service) for service in self.table for _ in range(2)]}
        for client in kinds["new"]:
            client.send()  # is scheduled before any flow that moves
        kinds["returning"] = [Client(self, old.service, old.source) for old in returning if old.service.has("sticky")]
        kind_of = {client: kind for kind, clients in {**kinds, **open_ones}.items() for client in clients}
        for client, got in zip(kind_of, ask(kind_of)):
            self.note(moment, kind_of[client], client, got)


class FailingCheck(Event):
    """The first server fails its check for 15 s, and later for a minute. Meanwhile the second one is the primary database."""

    def fail(self):
        self.pass_checks(healthy=(1,), primary=(1,))

    def recover(self):
        self.pass_checks(healthy=(0, 1), primary=(0,))

    def play(self):
        self.boot()
        time.sleep(SETTLE_S)
        busy, idle = self.clients_at("first", self.table), self.clients_at("first", self.table)
        self.fail()
        time.sleep(SETTLE_S)
        self.observe("short failure", busy, busy=busy)
        time.sleep(5)
        self.recover()
        time.sleep(20)  # TCP repeats what was lost
        self.observe("after the short failure", busy, busy=busy, idle=[c for c in idle if not c.service.has("udp")])

        busy = self.clients_at("first", self.table)
        self.fail()
        time.sleep(50)
        self.observe("lasting failure", busy, busy=busy)

        busy = self.clients_at("second", self.table)
        self.recover()
        time.sleep(SETTLE_S)
        self.observe("recovery", busy, busy=busy)
        time.sleep(40)
        self.observe("long after the recovery", busy, busy=busy)


class FailureAlone(FailingCheck):
    """No server of weight 0 keeps its clients meanwhile."""
    rows = [row for row in ROWS if row != "sticky inhibit"]


class FailureDuringDrain(FailingCheck):
    rows = ["sticky", "sticky inhibit"]


class SorryWithInhibit(FailingCheck):
    rows = [row for row in SORRY_WITH_INHIBIT if "inhibit" in row.split()]


class InhibitedSorryServer(FailingCheck):
    """Alone: beside a Service with inhibit, it would be a FailureDuringDrain."""
    rows = ["sorry sticky sorry-inhibit"]


class LateLink(Event):
    """The servers become reachable 5 s after the director's start. keepalived serves at once, and sluice may need 3 s more."""
    rows = ["plain", "sticky inhibit", "udp", "sorry"]
    # keepalived sends its first check at a random time within warmup, and is at its best if that is after the link.
    timing = ["delay_loop 60", "warmup 1000000"]

    def play(self):
        names = SERVERS["NAT"] + SERVERS["DR"]
        self.spaces["router"].ip(f"link set {name} nomaster" for name in names)
        self.boot()
        time.sleep(5)
        self.spaces["router"].ip(f"link set {name} master lan" for name in names)
        time.sleep(3)
        self.observe("3 s after the link")
