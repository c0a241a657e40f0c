"""The measurements of bench/scaling, in the virtual machine.

    client ── router ──┬── eth0 of lb1 … lb8: a link for each, and a multipath route
                       └── a bridge: two servers, and eth1 of lb1 … lb8, which also carries connection sync

One thread is both client and server. Over veth, a director forwards a packet within the sender's system call, so that thread's
CPU time includes all forwarding. The sync threads and the daemons have CPU times of their own."""
import gc
import multiprocessing
import os
import resource
import socket
import sys
import tempfile
import time
from concurrent.futures import ProcessPoolExecutor
from pathlib import Path
from typing import Callable, NamedTuple

import rig
from busy_wait import cpu_s
from directors_guest import PORT, SERVERS, SERVICE, Site

CONNECTIONS = 2000  # of each kind
FLUSH_S = 4  # the kernel holds a sync message back for up to 3 s


class Pace(NamedTuple):
    pause_s: int
    trips: int


# The kernel syncs a connection again at its first packet after 30 s, and repeats that at the first one after 3.75 s more.
# BUSY spans one such cycle, with two messages. QUIET has a message for each round trip.
BUSY, QUIET = Pace(4, 9), Pace(40, 1)
TITLES = ["a short connection", *(f"a round trip, one every {pace.pause_s} s" for pace in (BUSY, QUIET))]


class SetUp(NamedTuple):
    directors: int
    syncs: bool = True

    def __str__(self) -> str:
        return f"{self.directors}" + ", without sync" * (not self.syncs)


BYPASS = SetUp(0)
SETUPS = [SetUp(1), SetUp(2), SetUp(4), SetUp(8), SetUp(1, syncs=False), SetUp(8, syncs=False)]


class Counts(NamedTuple):
    """Of one director."""
    packets: float
    sync: float  # instructions
    daemon: float

    def since(self, before: "Counts", units: int) -> "Counts":
        return Counts(*((now - then) / units for now, then in zip(self, before)))


class Cost(NamedTuple):
    """Of one connection, or one round trip, on average."""
    thread: float  # instructions of the client, the router, the servers, and all directors' forwarding
    seconds: float
    directors: list[Counts]


def sync_threads() -> set[Path]:
    """Their folders in /proc, for all namespaces."""
    def name(folder: Path) -> str:
        try:
            return (folder / "comm").read_text()
        except (FileNotFoundError, ProcessLookupError):
            return ""

    return {folder for folder in Path("/proc").glob("[0-9]*") if name(folder).startswith(("ipvs-m:", "ipvs-b:"))}


class Director:
    def __init__(self, router: rig.Namespace, number: int, setup: SetUp) -> None:
        self.space, self.address = rig.host(forwards=True), f"10.0.{number}.2"
        rig.link(router, f"front{number}", self.space, f"10.0.{number}.")
        router.ip([f"link add back{number} up master lan type veth peer name eth1 netns {self.space.path}"])
        self.space.ip(["link set eth1 up", f"address add 192.0.2.{100 + number}/24 dev eth1"])
        if setup.syncs:
            names = ",".join(f"lb{n + 1}" for n in range(setup.directors))
            options = f"--bind-mode=bgp --connection-sync=eth1:51 --directors={names} --learning-time=0s"
        else:  # the bind mode bgp requires sync
            options = "--bind-mode=vrrp"
            self.space.ip([f"address add {SERVICE} dev lo"])
        folder, others = tempfile.mkdtemp(), sync_threads()
        service = {"address": SERVICE, "ports": PORT, "servers": SERVERS, "forwarding": "route", "scheduler": "mh"}
        Path(folder, "site.yaml").write_text(f"apiVersion: sluice/v1\nservices: {{web: {service}}}\n")
        self.sluice = rig.Daemon(folder, f"--manifests {folder}/site.yaml --hostname-override lb{number} {options}")
        rig.until(lambda: len(sync_threads() - others) == 2 * setup.syncs, self.sluice.log, pause_s=1)
        self.threads = sync_threads() - others

    def rows(self, file: str) -> list[list[str]]:
        return [line.split() for line in Path(f"/proc/{self.sluice.process.pid}/net/{file}").read_text().splitlines()]

    def counts(self) -> Counts:
        return Counts(next(int(row[2]) for row in self.rows("dev") if row[0] == "eth0:"),
                      sum(int((thread / "schedstat").read_text().split()[0]) for thread in self.threads),
                      cpu_s(self.sluice) * 1e9)

    def entries(self) -> int:
        return sum(int(row[4]) + int(row[5]) for row in self.rows("ip_vs") if row[0] == "->" and row[2] == "Route")


class ActiveSite(Site):
    """Without directors, the router sends straight to a server. The thread is on the client afterwards."""

    def __init__(self, setup: SetUp) -> None:
        super().__init__()
        self.router.ip(["link del director"])
        self.servers.ip([f"address add {SERVICE} dev lo"])
        self.directors = [Director(self.router, n + 1, setup) for n in range(setup.directors)]
        with self.router.entered():  # hash addresses, protocol and ports; policy 1 would take the hash of the client's socket
            rig.sysctl("ipv4/fib_multipath_hash_fields", 0x37)
            rig.sysctl("ipv4/fib_multipath_hash_policy", 3)
        hops = [director.address for director in self.directors] or SERVERS[:1]
        if len(hops) == 1:  # the router must hash in every set-up, or its work would count as the directors'
            hops *= 2
        self.router.ip([f"route add {SERVICE} " + " ".join(f"nexthop via {hop}" for hop in hops)])
        self.client.enter()

    def cost(self, work: Callable[[], None], units: int) -> Cost:
        before, began, thread = [director.counts() for director in self.directors], time.monotonic(), time.thread_time_ns()
        work()
        thread = time.thread_time_ns() - thread
        time.sleep(FLUSH_S)
        return Cost(thread / units, (time.monotonic() - began) / units,
                    [director.counts().since(then, units) for director, then in zip(self.directors, before)])

    def talk(self, pairs: list[tuple[socket.socket, socket.socket]], pace: Pace) -> None:
        began = time.monotonic()
        for n in range(pace.trips):
            time.sleep(max(0, began + (n + 1) * pace.pause_s - time.monotonic()))
            for client, server in pairs:
                self.trip(client, server)
                client.setsockopt(socket.IPPROTO_TCP, socket.TCP_QUICKACK, 1)  # or a timer acknowledges, outside this thread

    def visits(self) -> None:
        for _ in range(CONNECTIONS):
            self.visit(SERVICE)

    def play(self) -> list[Cost]:
        """The costs of all traffic, in the order of TITLES."""
        pairs = [self.connect(SERVICE) for _ in range(CONNECTIONS)]
        self.talk(pairs, BUSY._replace(trips=1))  # the first round trip differs
        time.sleep(FLUSH_S)
        long = [self.cost(lambda: self.talk(pairs, pace), CONNECTIONS * pace.trips) for pace in (BUSY, QUIET)]
        return [self.cost(self.visits, CONNECTIONS), *long]


def measure(setup: SetUp) -> list[Cost]:
    gc.disable()
    site = ActiveSite(setup)
    try:
        time.sleep(10)  # until the daemons have done the rest, and the kernel has removed the previous site
        costs = site.play()
        entries = [director.entries() for director in site.directors]
        if setup.syncs:
            assert all(n == 2 * CONNECTIONS for n in entries), f"sync has lost connections: the directors have {entries}"
        else:
            assert sum(entries) == 2 * CONNECTIONS, f"connections have changed their director: they have {entries}"
        return costs
    finally:
        for director in site.directors:
            director.sluice.stop()


def measure_apart(setup: SetUp) -> list[Cost]:
    """In a process of its own, with which the namespaces end."""
    print(f"measuring; directors: {setup}", file=sys.stderr, flush=True)
    with ProcessPoolExecutor(1, multiprocessing.get_context("fork")) as process:
        return process.submit(measure, setup).result()


def cell(cost: Cost, bypass: Cost) -> str:
    """For the busiest director."""
    forwarding, packets = cost.thread - bypass.thread, sum(director.packets for director in cost.directors)
    busiest = max(cost.directors, key=lambda director: forwarding * director.packets / packets + director.sync)
    share = busiest.packets / packets
    return f"{(forwarding * share + busiest.sync) / 1e3:.1f} ({busiest.sync / 1e3:.1f}); {share:.1%}"


def main() -> None:
    Path("/proc/sys/kernel/randomize_va_space").write_text("0")  # or QEMU translates a program again at each start
    resource.setrlimit(resource.RLIMIT_NOFILE, (3 * CONNECTIONS, 3 * CONNECTIONS))
    rig.run("modprobe -a veth dummy nf_conntrack")
    rig.run("modprobe ip_vs conn_tab_bits=20")  # all directors share the table, so keep its chains short
    bypass = measure_apart(BYPASS)
    results = {setup: measure_apart(setup) for setup in SETUPS}
    print("Thousands of instructions of the busiest director (of which in its sync threads), for each connection or round trip "
          f"of the whole site; its share of the packets. Linux {os.uname().release}.\n")
    rows = [[str(setup), *map(cell, costs, bypass)] for setup, costs in results.items()]
    for row in ["directors", *TITLES], ["---"] * (len(TITLES) + 1), *rows:
        print("|", " | ".join(row), "|")
    daemon = max(director.daemon / cost.seconds for costs in results.values() for cost in costs for director in cost.directors)
    print(f"\nNot included: a daemon takes up to {daemon / 1e3:,.0f} thousand instructions a second.")


if __name__ == "__main__":
    main()
