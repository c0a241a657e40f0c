"""busy_guest.py JOB: the load and the measurements of a busy node, in user-mode Linux. JOB is JSON, from busy.py.

It sends lines of JSON to busy.py: progress, orders to change the cluster, and at last the figures."""
import collections
import contextlib
import http.client
import itertools
import json
import os
import shutil
import socket
import statistics
import subprocess
import sys
import time
import traceback
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any, Iterator, NamedTuple

import layout
import node
import proxy
import rig

QUERIES, CONNECTIONS, CHANGES = 670, 50, 2  # a second
USED_SERVICES = 100  # these have clients, and change
LIFETIME, PATIENCE = 10, 3  # seconds: of a connection, and of its client for each step
MEASURED, WATCHED = 60, 30  # seconds: CPU time counts; then the proxy is asked for stalls
WARM_UP = 135  # seconds until the tables stop growing, without UDP in IPVS: a closed connection stays for 120
OPEN_FLOWS, OPEN_PERIOD = 10_000, 15  # these flows last for the whole run, and each has a query in that many seconds
SWITCHES = 7
IP_PKTINFO, SO_RCVBUFFORCE = 8, 33


class Batch(NamedTuple):
    """Nanoseconds for a datagram."""
    took: int
    control: int


def summary(name: str, batches: list[Batch]) -> dict[str, float]:
    low, ratio, high = statistics.quantiles(batch.took / batch.control for batch in batches)
    return {name: statistics.median(batch.took for batch in batches),
            name + "_control": statistics.median(batch.control for batch in batches),
            name + "_ratio": ratio, name + "_low": low, name + "_high": high}


def query_sockets(client: rig.Namespace, pods: rig.Namespace) -> list[socket.socket]:
    """The two ends of a path, as bench/queries takes them."""
    with client.entered():
        rig.sysctl("ipv4/ip_forward", 0)  # the answers end there
    answering = pods.socket(kind=socket.SOCK_DGRAM)
    answering.setsockopt(socket.IPPROTO_IP, IP_PKTINFO, 1)
    answering.setsockopt(socket.SOL_SOCKET, SO_RCVBUFFORCE, 1 << 22)
    answering.bind(("", layout.DNS_PORT))
    return [client.socket(kind=socket.SOCK_RAW, protocol=socket.IPPROTO_RAW), answering]


def control_path() -> tuple[rig.Namespace, rig.Namespace, rig.Namespace]:
    """A copy of the client, the node and the pods, without a proxy or conntrack. The pods have the address of DNS themselves."""
    with rig.Namespace().entered():
        client, router, pods = rig.host(), rig.host(forwards=True), rig.host()
    rig.link(router, "pods", pods, "10.244.0.")
    rig.link(router, "client", client, "10.244.1.")
    pods.ip([f"route add local {layout.DNS_ADDRESS} dev lo"])
    router.ip([f"route add {layout.DNS_ADDRESS} via 10.244.0.2", f"route add {layout.DNS_CLIENTS} via {node.CLIENT}"])
    return client, router, pods


def ticks(rate: float, seconds: int) -> Iterator[int]:
    began = time.monotonic()
    for tick in range(round(rate * seconds)):
        time.sleep(max(0, began + tick / rate - time.monotonic()))
        yield tick


def idle_seconds() -> float:
    return float(Path("/proc/uptime").read_text().split()[1])


def slowest_answer() -> float:
    """sluice answers this from its main loop, so the time includes each stall."""
    os.sched_setscheduler(0, os.SCHED_FIFO, os.sched_param(2))
    slowest = 0.0
    with contextlib.closing(http.client.HTTPConnection("127.0.0.1", 10249, timeout=600)) as server:
        for _ in ticks(50, WATCHED):
            began = time.monotonic()
            server.request("GET", "/proxyMode")
            server.getresponse().read()
            slowest = max(slowest, time.monotonic() - began)
    return slowest


def exchange(client: socket.socket, server: socket.socket) -> None:
    for sender, receiver in (client, server), (server, client):
        sender.send(b"x")
        if not receiver.recv(1):
            raise ConnectionResetError


class BusyNode:
    def __init__(self, job: dict[str, Any], host: socket.socket) -> None:
        self.job, self.host = job, host
        self.node = node.Node()
        if job["small_table"]:
            node.run("modprobe", "ip_vs")  # as an installer does at boot, before sluice can choose
        self.proxy = proxy.named(job["proxy"], job["program"])
        rig.run(f"ip route add {layout.DNS_CLIENTS} via {node.CLIENT}")
        client, self.router, pods = control_path()  # the router lasts only as long as its object
        self.sockets = query_sockets(self.node.client, self.node.pods) + query_sockets(client, pods)
        self.sent = self.lost = 0

    def tell(self, **message: Any) -> None:
        self.host.sendall(json.dumps(message).encode() + b"\n")

    def query(self, first: int, flows: int, rate: int = 0) -> list[Batch]:
        """Like an interrupt, the sender goes before all processes."""
        sockets = [each.fileno() for each in self.sockets]
        words = ["chrt", "--fifo", 1, self.job["bench"] + "/queries", *sockets, layout.DNS_ADDRESS, first, flows, rate]
        batches = []
        for line in subprocess.check_output(list(map(str, words)), pass_fds=sockets).splitlines():
            took, lost, control, control_lost = map(int, line.split())
            if control_lost:
                raise SystemExit("the control has lost queries")
            batches.append(Batch(took, control))
            self.lost += lost
        self.sent += flows
        return batches

    def start(self) -> None:
        self.tell(progress=f"Linux {os.uname().release}; the proxy starts")
        self.proxy.changes = self.job["services"]
        self.proxy.start(self.job["kubeconfig"], self.job["options"])
        last = layout.service_address(self.job["services"] - 1)
        rig.until(lambda: self.proxy.settle(lambda: None) and self.node.reached(last), "Services do not answer", 600)

    def switch(self, earlier: int, tap: node.Tap) -> float:
        """Seconds from the first packet of a watch event until a connection reaches the new endpoint. The proxy was idle."""
        address, wanted = layout.service_address(layout.SWITCH), layout.endpoint_address(layout.SWITCH, earlier + 1)
        self.proxy.changes += 1
        tap.forget()
        self.tell(order="remove", number=layout.SWITCH)
        tap.await_event()
        began = time.monotonic()
        while self.node.reached(address) != wanted:
            if time.monotonic() - began > 60:
                raise self.proxy.failure("the new endpoint gets no connection")
            time.sleep(0.0005 + (time.monotonic() - began) / 50)  # leaves the processor to the proxy
        took = time.monotonic() - began
        self.proxy.settle(lambda: None)
        return took

    def keep_open(self, seconds: int) -> list[list[Batch]]:
        """The batches of each round."""
        return [self.query(0, OPEN_FLOWS) for _ in ticks(1 / OPEN_PERIOD, seconds)]

    def ask(self, warm_up: int, seconds: int) -> list[Batch]:
        """Each query is a new flow. The batches after the warm-up."""
        self.query(OPEN_FLOWS, QUERIES * warm_up, QUERIES)
        return self.query(OPEN_FLOWS + QUERIES * warm_up, QUERIES * (seconds - warm_up), QUERIES)

    def change(self, seconds: int) -> None:
        for tick in ticks(CHANGES, seconds):
            self.tell(order="replace", number=layout.FIRST_PLAIN + tick % USED_SERVICES)

    def connect(self, seconds: int) -> int:
        """Returns how many connections failed. Each one carries data at its start and at its end. Departed pods still answer."""
        self.node.client.enter()
        socket.setdefaulttimeout(PATIENCE)
        self.node.listener.settimeout(PATIENCE)
        pairs: collections.deque[tuple[socket.socket, socket.socket]] = collections.deque()
        services, good = itertools.cycle(range(layout.FIRST_PLAIN, layout.FIRST_PLAIN + USED_SERVICES)), 0
        for tick in ticks(CONNECTIONS, seconds + LIFETIME):
            with contextlib.suppress(OSError):
                if tick < CONNECTIONS * seconds:
                    client = socket.socket()
                    client.connect((layout.service_address(next(services)), layout.PORT))
                    server = self.node.listener.accept()[0]
                    exchange(client, server)
                    pairs.append((client, server))
            if pairs and tick >= CONNECTIONS * LIFETIME:
                client, server = pairs.popleft()
                with contextlib.suppress(OSError), server, client:
                    exchange(client, server)
                    good += 1
        return CONNECTIONS * seconds - good

    def cpu_shares(self) -> dict[str, float]:
        began, own, idle = time.monotonic(), self.proxy.instructions(), idle_seconds()
        time.sleep(MEASURED)
        took = time.monotonic() - began
        return {"cpu": (self.proxy.instructions() - own) / 1e9 / took, "machine_cpu": 1 - (idle_seconds() - idle) / took}

    def udp_timeout(self) -> int:
        """Of IPVS, in seconds; 0 if the proxy does not use it."""
        return 0 if self.job["proxy"] == "nftables" else int(node.run("ipvsadm", "-L", "--timeout").split()[-1])

    def under_load(self) -> dict[str, float]:
        if self.job["other_udp"]:
            self.node.send_flows(layout.service_address(layout.FLOWS), 1)
            time.sleep(5)  # until sluice has noticed it
        warm_up = max(WARM_UP, self.udp_timeout())
        seconds, memory = warm_up + MEASURED + WATCHED, node.kernel_memory()
        self.tell(progress=f"{seconds} s of queries, connections and changes")
        with ThreadPoolExecutor(5) as pool:
            rounds = pool.submit(self.keep_open, warm_up + MEASURED)  # a later round would be taken for a stall of the proxy
            queries = pool.submit(self.ask, warm_up, seconds)
            changes, failed = pool.submit(self.change, seconds), pool.submit(self.connect, seconds)
            time.sleep(warm_up)
            figures = {**self.cpu_shares(), "flow_memory": node.kernel_memory() - memory, "memory": self.proxy.memory(),
                       "stall": pool.submit(slowest_answer).result(), **summary("first_packet", queries.result()),
                       **summary("packet", sum(rounds.result()[warm_up // OPEN_PERIOD:], []))}
            changes.result()
            return {**figures, "flows": node.remembered_flows(), "failed": failed.result(), "connections": CONNECTIONS * seconds}

    def measure(self) -> dict[str, float]:
        self.start()
        tap = node.Tap(self.job["api_port"])
        switches = [self.switch(earlier, tap) for earlier in range(SWITCHES)]
        tap.socket.close()
        self.tell(progress="a change takes " + ", ".join(f"{each * 1e3:.1f}" for each in switches) + " ms")
        return {"switch": statistics.median(switches), **self.under_load(), "queries": self.sent, "lost": self.lost}


def main() -> None:
    job = json.loads(sys.argv[1])
    rig.Namespace().ip(["address add 10.0.2.15/24 dev eth0", "link set eth0 up"])
    node.run("prlimit", f"--pid={os.getpid()}", "--nofile=65536")
    with socket.create_connection((layout.HOST, job["port"])) as host:
        try:
            busy = BusyNode(job, host)
            figures = busy.measure()
            shutil.copy(proxy.LOG, job["log"])
            busy.tell(figures=figures)
        except (Exception, SystemExit):
            traceback.print_exc()  # before the connection closes: the host then switches this machine off


if __name__ == "__main__":
    main()
