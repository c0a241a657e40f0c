#!/usr/bin/python3 -B
"""waiting.py [-l] [NAME...]: clients that only wait hear when their connection is cut, and idle ones that live stay. The
cases of a plugin use every kind of Service, client and backend, by IPv4 and IPv6, beside its rules. -l lists the cases.
Needs root and IPVS; SLUICE names the program. CLIENTS: for the case many-clients; PODS and FLOWS: for
many-dead-pods."""
import collections
import functools
import itertools
import json
import os
import re
import resource
import select
import socket
import struct
import subprocess
import sys
import time

import matrix
import rig
import rules
from node import BACKENDS, FAMILIES, KINDS, OUTSIDE, TARGET_PORT, Call, Node, destination, new_socket, objects
from rig import run, sysctl, until

TCP_REPAIR = 19
CT_NEW, CT_DELETE, NLM_F_CREATE, NESTED = 0x100, 0x102, 0x400, 0x8000
# Like Calico on the backend's node with a policy that admits nobody any more: only open connections pass.
FIREWALL = "ct state established accept; ct state invalid drop; tcp dport %d drop" % TARGET_PORT
SILENT = "tcp dport %d drop" % TARGET_PORT

Pair = collections.namedtuple("Pair", "call client server")


class Cluster(Node):
    """sluice reads the objects from an API server."""

    def begin_to_serve(self, options, wrapper=""):
        self.start("--conntrack-max-per-core 0 " + options, cluster=True, before=wrapper.split())
        self.await_served()

    def publish_slices(self, ready):
        self.api.put(*(thing for thing in objects(ready=ready) if thing["kind"] == "EndpointSlice"))

    def offer(self, number, family, ready=True):
        """One more Service, whose backend is a port of its own at the place "there". Returns both addresses."""
        name, address = "more-%d" % number, ("10.96.1.%d" if family == 4 else "2001:db8:5::1:%d") % (number + 1)
        backend = BACKENDS["there"][family], 1100 + number
        if ready:
            self.api.put(rig.service_object(name, [address], [{"port": 80}]))
        self.api.put(rig.slice_object(name, [{"port": backend[1]}], [rig.endpoint(backend[0], ready=ready)], family))
        return (address, 80), backend

    def await_offers(self, count):
        until(lambda: len(re.findall(" serve .*/more-", self.sluice.log())) >= count, "the Services are not served", pause_s=0.5)

    def withdraw(self):
        self.publish_slices(ready=False)

    def restore(self):
        def served():
            servers = self.ask("status")["virtualServers"]
            return all(server["state"] in ("serving", "failing") for server in servers) and \
                not self.ask("drains")["drains"]

        self.publish_slices(ready=True)
        until(served, "the backends do not return", polite=True)

    def ask(self, command):
        return json.loads(run(" ".join(self.sluice.words(command + " -o json"))))

    def metric(self, name):
        _, text = rig.http(socket.create_connection(("127.0.0.1", 10249)), "GET /metrics")
        return int(re.search(r"^%s (\d+)" % name, text, re.MULTILINE)[1])

    def filter(self, where, text):
        """Replaces the input rules of these namespaces."""
        for name in where:
            self.spaces[name].run("nft -f -", "table inet t {}; delete table inet t; table inet t { chain in { "
                                              "type filter hook input priority 0; %s; }; }" % (text or "accept"))

    def connect(self, call, source=None):
        listener = next(s for s in self.servers.values() if s.type == socket.SOCK_STREAM and
                        s.getsockname()[:2] == (BACKENDS[call.place][call.family], TARGET_PORT))
        with self.spaces["far" if call.client == "outside" else call.client].entered():
            client = new_socket(call.family, "tcp")
        if not source:
            source = (OUTSIDE[call.family] if call.client == "outside" else "", *self.number([call]))
        if call.family == 6:
            client.setsockopt(socket.IPPROTO_IPV6, socket.IPV6_V6ONLY, 1)
        client.bind(source)
        client.settimeout(30)
        client.connect(destination(call))
        listener.settimeout(30)
        server = listener.accept()[0]
        listener.setblocking(False)
        server.settimeout(30)
        return Pair(call, client, server)

    def connect_all(self, plugin):
        case = matrix.Case(plugin, None, False, None)
        calls = itertools.starmap(Call, itertools.product(("free", "node", "outside"), KINDS, BACKENDS, FAMILIES, ["tcp"]))
        return [self.connect(call) for call in calls if matrix.connects(case, call)]


def need_alive(pairs):
    for pair in pairs:
        try:
            for sender, receiver in (pair.server, pair.client), (pair.client, pair.server):
                sender.send(b"x")
                assert receiver.recv(1) == b"x"
        except OSError as error:
            raise AssertionError("%s: %s" % (matrix.describe(pair.call), error)) from error


def await_resets(pairs, end, limit_s=60):
    """end: client or server. It sends nothing."""
    waiting, deadline = {getattr(pair, end).fileno(): pair for pair in pairs}, time.monotonic() + limit_s
    with select.epoll() as poll:
        for fd in waiting:
            poll.register(fd, select.EPOLLERR | select.EPOLLONESHOT)
        while waiting and time.monotonic() < deadline:
            for fd, _ in poll.poll(1):
                del waiting[fd]
    assert not waiting, "%d of %d %ss still wait:\n%s" % (
        len(waiting), len(pairs), end, "\n".join(matrix.describe(pair.call) for pair in list(waiting.values())[:30]))
    print("     %d %ss were reset within %.1f s" % (len(pairs), end, time.monotonic() - deadline + limit_s), flush=True)


def prompts_received(node):
    """By the pod `free`: Linux counts each SYN in an open connection."""
    with node.spaces["free"].entered(), open("/proc/thread-self/net/netstat") as f:
        names, values = (line.split() for line in f.readlines()[:2])
    return int(values[names.index("TCPSYNChallenge")])


def beside(plugin, mode, node):
    node.begin_to_serve("--dead-drain-limit 2s --service-drain-limit 1s --bind-mode " + mode)
    if matrix.PLUGINS[plugin]:
        rules.load(matrix.PLUGINS[plugin])
    node.filter(["far", "backend"], "ct state invalid drop")
    pairs = node.connect_all(plugin)
    time.sleep(2)
    assert not prompts_received(node), "the clients of a backend in service were sent something"

    node.filter(["far", "backend"], FIREWALL)
    node.withdraw()
    until(lambda: prompts_received(node), "no client is prompted")
    time.sleep(8)
    need_alive(pairs)
    node.filter(["far", "backend"], "")
    node.restore()

    node.filter(["far", "backend"], SILENT)
    node.withdraw()
    await_resets(pairs, "client")
    notified = re.findall(r"outcome=dead .* notified=(\d+)", node.sluice.log())
    assert sum(map(int, notified)) == len(pairs) == node.metric("sluice_drain_clients_notified_total"), notified
    node.filter(["far", "backend"], "")
    node.restore()

    pairs = node.connect_all(plugin)
    for thing in (thing for thing in objects() if thing["kind"] == "Service"):
        node.api.say("del services " + thing["metadata"]["name"])
    await_resets(pairs, "client")
    assert any(outcome["clientsNotified"] for outcome in node.ask("drains")["outcomes"])
    if not matrix.PLUGINS[plugin]:  # a plugin drops the segment to a backend as invalid
        await_resets(pairs, "server")


SOME = [Call(client, "cluster-ip", "there", family, "tcp") for client in ("free", "node", "outside") for family in FAMILIES]


def without_notices(options, wrapper, warnings, node):
    node.begin_to_serve("--drain-limit 1s " + options, wrapper)
    pairs = [node.connect(call) for call in SOME]
    node.withdraw()
    until(lambda: len(re.findall("outcome=limit .* cut=3 notified=0", node.sluice.log())) == 2, "the drains do not end")
    assert not select.select([pair.client for pair in pairs], [], [], 2)[0], "a client was reset"
    assert node.sluice.log().count("CAP_NET_RAW") == warnings


def a_pause_cuts_nothing(node):
    node.begin_to_serve("--dead-drain-limit 20s")
    pairs = [node.connect(call) for call in SOME]
    node.filter(["far"], SILENT)
    node.withdraw()
    until(lambda: any(drain["silentSeconds"] for drain in node.ask("drains")["drains"]), "the silence is not noticed", pause_s=1)
    node.filter(["far"], "")
    time.sleep(25)
    need_alive(pairs)


def a_backend_that_answers_no_arp_is_dead(node):
    node.begin_to_serve("--dead-drain-limit 5s")
    pairs = [node.connect(call._replace(place="host")) for call in SOME if call.client != "outside"]
    node.spaces["far"].run("ip address flush dev eth0")
    run("ip neighbour flush dev eth0")
    node.withdraw()
    await_resets(pairs, "client", 30)


def a_dead_backend_is_found_without_the_estimator(node):
    node.begin_to_serve("--dead-drain-limit 5s")
    if os.path.exists("/proc/sys/net/ipv4/vs/run_estimation"):  # from Linux 5.17 on
        sysctl("ipv4/vs/run_estimation", 0)
    dead, alive = ([node.connect(call._replace(place=place)) for call in SOME] for place in ("there", "here"))
    node.filter(["far"], SILENT)
    node.withdraw()
    await_resets(dead, "client", 30)
    need_alive(alive)


def a_silence_limit_needs_no_node(node):
    """The only other backend is on this node, so nothing shows whether probes get through. Only an open connection fails,
    so that is reset, and the real server stays."""
    node.begin_to_serve("")
    address, ends = ("10.96.1.1", 80), [rig.endpoint(BACKENDS["there"][4], "far"), rig.endpoint(BACKENDS["here"][4], "node")]
    node.api.put(rig.service_object("more-0", address[:1], [{"port": 80}], annotations={"sluice/silence-limit": "20s"}),
                 rig.slice_object("more-0", [{"port": TARGET_PORT}], ends))
    node.await_offers(1)
    clients = [rig.connect(node.spaces["free"], address) for _ in ends]
    time.sleep(3)
    node.filter(["far"], SILENT)
    for client in clients:
        client.send(b"request")
    reset = select.select(clients, [], [], 60)[0]
    assert len(reset) == 1 and reset[0].getsockopt(socket.SOL_SOCKET, socket.SO_ERROR), node.sluice.log()
    until(lambda: "cut=1 (resets connections" in node.sluice.log(), "the log does not have the reset")
    assert "rs-del" not in node.sluice.log() and node.sluice.log().count("why=trial") == 1, node.sluice.log()


def no_keepalive_proves_nothing(node):
    """The node's firewall drops the keepalives, before IPVS or after it, or the clients' firewalls drop the prompts."""
    node.begin_to_serve("--dead-drain-limit 2s")
    pairs = [node.connect(Call("free", "cluster-ip", "there", family, "tcp")) for family in FAMILIES]
    pairs.append(node.connect(Call("free", "cluster-ip", "here", 4, "tcp")))
    run("nft -f -", f"""table ip t {{
        chain in {{ type filter hook input priority 0; meta priority set "1:1"; }}
        chain before {{ type filter hook output priority -150; ip daddr {destination(pairs[0].call)[0]} drop; }}
        chain after {{ type filter hook postrouting priority 0; tcp dport {TARGET_PORT} meta priority != "1:1" drop; }}
    }}""")
    node.filter(["free"], "meta nfproto ipv6 tcp flags & syn == syn drop")
    node.withdraw()
    time.sleep(12)
    reasons = [drain.get("livenessUnknown", "") for drain in node.ask("drains")["drains"] if drain["now"]["active"]]
    assert len(reasons) == 3 and all("no keepalive could be sent" in reason for reason in reasons), reasons
    need_alive(pairs)


def notices_follow_rules_for_their_source(node):
    node.begin_to_serve("--drain-limit 1s")
    pairs = [node.connect(call) for call in SOME if call.client == "outside"]
    for pair in pairs:
        family = pair.call.family
        run("ip -%d -batch -" % family, f"""rule add from {destination(pair.call)[0]} table 7
            route add default via {BACKENDS["host"][family]} table 7
            route add {OUTSIDE[family]} dev califree\n""")
    need_alive(pairs)
    node.withdraw()
    await_resets(pairs, "client")


def a_removed_pod_resets_its_clients(node):
    """Calico deletes its route, and its entries in conntrack. One client of each family sends."""
    node.begin_to_serve("--dead-drain-limit 5s")
    rules.load(matrix.PLUGINS["calico"])
    pairs = [node.connect(call._replace(place="here")) for call in SOME]
    node.spaces["node"].ip(["link del calibackend", *("route add blackhole " + a for a in BACKENDS["here"].values())])
    tell_conntrack(CT_DELETE, 0, [bytes(4)])
    node.withdraw()
    for pair in pairs[:2]:
        pair.client.send(b"x")
    await_resets(pairs, "client")


def attr(kind, value):
    return struct.pack("HH", 4 + len(value), kind) + value + bytes(-len(value) % 4)


def tuple_attr(kind, family, *ends):
    first = 1 if family == socket.AF_INET else 3
    ips = b"".join(attr(first + i, socket.inet_pton(family, end[0])) for i, end in enumerate(ends))
    ports = attr(1, b"\6") + b"".join(attr(2 + i, struct.pack("!H", end[1])) for i, end in enumerate(ends))
    return attr(NESTED | kind, attr(NESTED | 1, ips) + attr(NESTED | 2, ports))


def tell_conntrack(kind, flags, bodies):
    """The bodies have one length."""
    head = struct.pack("IHHII", 16 + len(bodies[0]), kind, 1 | flags, 0, 0)
    with socket.socket(socket.AF_NETLINK, socket.SOCK_RAW, 12) as s:
        s.send(head + head.join(bodies))
        assert not select.select([s], [], [], 0)[0], "conntrack refuses the request"


def set_timeout(client, seconds):
    """Of its entry in conntrack. `conntrack -U` would also stop the tracking of its windows."""
    ends = tuple_attr(1, client.family, client.getsockname(), client.getpeername())
    tell_conntrack(CT_NEW, 0, [bytes([client.family, 0, 0, 0]) + ends + attr(7, struct.pack("!I", seconds))])


def fill_conntrack(count):
    """With open connections through a Service that stays."""
    client, call = ("198.18.0.0", 40000), Call("free", "cluster-ip", "there", 4, "tcp")
    body = (bytes([socket.AF_INET, 0, 0, 0]) + tuple_attr(1, socket.AF_INET, client, destination(call)) +
            tuple_attr(2, socket.AF_INET, (BACKENDS["there"][4], TARGET_PORT), client) + attr(7, struct.pack("!I", 86000)) +
            attr(NESTED | 4, attr(NESTED | 1, attr(1, b"\3"))))
    parts, numbers = body.split(socket.inet_aton(client[0])), range(0xc6120000, 0xc6120000 + count)
    for first in range(0, count, 500):
        tell_conntrack(CT_NEW, NLM_F_CREATE, [n.to_bytes(4, "big").join(parts) for n in numbers[first:first + 500]])


def vanished_clients_are_forgotten(node):
    def active():
        with open("/proc/thread-self/net/ip_vs") as f:
            return sum(int(line.split()[-2]) for line in f if " Masq " in line)

    node.begin_to_serve("--ipvs-sync-period 5s")
    rules.load(matrix.PLUGINS["calico"])
    calls = [Call("outside", "node-port", "there", family, "tcp") for family in FAMILIES]
    idle, paused, gone = ([node.connect(call) for call in calls] for _ in range(3))
    ports = [pair.client.getsockname()[1] for pair in paused + gone]
    node.filter(["far"], "tcp dport { %s } drop" % ", ".join(map(str, ports)))
    for pair in paused + gone:
        pair.server.send(b"x")
        pair.server.setsockopt(socket.IPPROTO_TCP, TCP_REPAIR, 1)
        pair.server.close()  # as after its last retransmission: without FIN or reset
    node.filter(["far"], "tcp dport { %s } drop" % ", ".join(map(str, ports[2:])))
    for pair in paused + gone:  # instead of waiting for minutes
        set_timeout(pair.client, 74 if pair in gone else 160)
    assert active() == 6
    await_resets(paused, "client", 90)
    until(lambda: active() == 2, "IPVS still counts the clients that have vanished", pause_s=1)
    assert node.metric("sluice_vanished_connections_total") == 2
    need_alive(idle)


def an_early_connection_is_served(node):
    """Its first SYN leaves by the default route, because the node does not know the Service yet."""
    node.begin_to_serve("")
    with node.spaces["far"].entered():
        server = socket.create_server((BACKENDS["there"][4], 1100))
    client = node.spaces["free"].socket(kind=socket.SOCK_STREAM | socket.SOCK_NONBLOCK)
    client.connect_ex(("10.96.1.1", 80))
    time.sleep(0.3)
    node.offer(0, 4)
    assert select.select([server], [], [], 10)[0], "the connection hangs"


def a_wait_ends_under_steady_traffic(node):
    """IPVS forgets closed connections later than conntrack, so after two minutes their counts never agree."""
    def visit():
        with node.spaces["free"].entered():
            return socket.create_connection(address), server.accept()[0]

    node.begin_to_serve("")
    address, backend = node.offer(0, 4)
    node.await_offers(1)
    with node.spaces["far"].entered():
        server = socket.create_server(backend)
    for _ in range(520):
        for end in visit():
            end.close()
        time.sleep(0.25)
    client, half_closed = visit()
    client.close()
    wait = subprocess.Popen(node.sluice.words("drain %s:%d --force --wait --timeout 15s" % backend), stdout=subprocess.DEVNULL)
    time.sleep(10)
    assert wait.poll() is None, "the wait has ended although the server may still send"
    half_closed.close()
    assert wait.wait() == 0, "the wait outlasts the last connection"


def many_clients(node):
    """Prints how long the cut takes, and the slowest answer of sluice meanwhile."""
    count, call = int(os.environ.get("CLIENTS", 3000)), Call("free", "cluster-ip", "there", 6, "tcp")
    with open("/proc/sys/net/netfilter/nf_conntrack_max") as f:
        assert int(f.read()) > count, "the machine has too little memory"
    resource.setrlimit(resource.RLIMIT_NOFILE, (2 * count + 1000,) * 2)
    node.begin_to_serve("--drain-limit 0s")
    calls = [call, call._replace(family=4)]
    pairs = [node.connect(calls[i % 2], ("", 12000 + i // 2)) for i in range(count)]
    node.withdraw()
    began, slowest = time.monotonic(), 0.0
    for notified in iter(lambda: node.metric("sluice_drain_clients_notified_total"), count):
        assert time.monotonic() < began + 120, "only %d clients were notified" % notified
        time.sleep(0.02)
        asked = time.monotonic()
        node.metric("sluice_drain_clients_notified_total")
        slowest = max(slowest, time.monotonic() - asked)
    took = time.monotonic() - began
    await_resets(pairs, "client")
    print("     %d clients in %.1f s; the slowest answer of sluice took %.2f s" % (count, took, slowest))


def many_dead_pods(node):
    """Prints when their clients are reset, and the slowest answer of sluice's loop meanwhile. Each pod has four clients."""
    def cpu_s():
        with open("/proc/%d/schedstat" % node.sluice.process.pid) as f:
            return int(f.read().split()[0]) / 1e9

    def answer_s():
        asked = time.monotonic()
        with socket.socket() as s:
            s.connect(("127.0.0.1", 10249))
            s.send(b"GET /proxyMode HTTP/1.0\r\n\r\n")
            s.recv(999)
        return time.monotonic() - asked

    pods, flows = int(os.environ.get("PODS", 20)), int(os.environ.get("FLOWS", 2000))
    node.begin_to_serve("")
    offers, sockets, poll = [node.offer(i, 4) for i in range(pods)], [], select.epoll()
    node.await_offers(pods)
    for address, backend in offers:
        with node.spaces["far"].entered():
            sockets.append(socket.create_server(backend))
        with node.spaces["free"].entered():
            sockets += [socket.create_connection(address) for _ in range(4)]
        for client in sockets[-4:]:
            poll.register(client, select.EPOLLERR | select.EPOLLONESHOT)
    fill_conntrack(flows)
    node.filter(["far"], "meta l4proto tcp drop")
    time.sleep(3)
    began, cpu_before, slowest, times = time.monotonic(), cpu_s(), 0.0, []
    for i in range(pods):
        node.offer(i, 4, ready=False)
    while len(times) < 4 * pods or time.monotonic() < began + times[-1] + 4:
        assert time.monotonic() < began + 600, "only %d clients were reset" % len(times)
        times += [time.monotonic() - began for _ in poll.poll(0.01)]
        slowest = max(slowest, answer_s())
    print("     %d pods, %d other connections: resets after %.1f to %.1f s; slowest answer %.0f ms; %.1f s of CPU time" % (
        pods, flows, times[0], times[-1], slowest * 1000, cpu_s() - cpu_before))


CASES = {"%s-%s" % (plugin, mode): functools.partial(beside, plugin, mode)
         for plugin in matrix.PLUGINS for mode in ("address", "route")}
CASES["switched-off"] = functools.partial(without_notices, "--notify-clients off", "", 0)
CASES["without-the-capability"] = functools.partial(without_notices, "", "setpriv --bounding-set -net_raw", 1)
CASES.update(rig.by_name(
    a_pause_cuts_nothing, a_backend_that_answers_no_arp_is_dead, no_keepalive_proves_nothing,
    a_dead_backend_is_found_without_the_estimator, a_silence_limit_needs_no_node,
    notices_follow_rules_for_their_source, a_removed_pod_resets_its_clients, vanished_clients_are_forgotten,
    an_early_connection_is_served, a_wait_ends_under_steady_traffic, many_clients, many_dead_pods))


def passes(name):
    def make(folder):
        node = Cluster(folder, bridge=name.startswith(("flannel", "kube-router")))
        sysctl("ipv4/ip_local_port_range", "2000 9999")  # the clients' ports are above
        return node

    return rig.play(name, make, CASES[name])


if __name__ == "__main__":
    sys.exit(rig.main(__doc__, CASES, passes))
