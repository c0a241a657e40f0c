"""The cases of bench/requests, and their clients."""
import collections
import random
import select
import socket
import time
from typing import NamedTuple

PODS, PORT = 4, 80
WORK = 0.1, 0.3  # seconds that a request takes, evenly distributed
SLOW_FACTOR = 3
PATIENCE = 5  # seconds after which a client gives up
DURATION = 120  # seconds; IPVS counts a closed connection that long, and some schedulers look at this count
JOINS_AT = 90


class Case(NamedTuple):
    title: str
    load: float  # of what four good pods can do
    nodes: int = 1
    odd_pod: str = ""  # the last one is "slow", "failing" or "new"
    pools: bool = False
    warmed_up: bool = False  # each node has had some connections; otherwise all may begin with the same pod

    @property
    def counts_failures(self) -> bool:
        return self.odd_pod in ("slow", "failing")


CASES = {"even": Case("80 % load: 99th percentile, ms", 0.8),
         "even-10": Case("… clients on 10 nodes", 0.8, nodes=10),
         "even-100": Case("… on 100 nodes", 0.8, nodes=100, warmed_up=True),
         "pools": Case("… on one node, with a pool", 0.8, pools=True),
         "low": Case("10 % load", 0.1),
         "new": Case("60 % load, after the fourth pod has joined", 0.6, odd_pod="new"),
         "slow": Case("55 % load, one pod is three times slower: failed requests, %", 0.55, odd_pod="slow"),
         "slow-10": Case("… clients on 10 nodes", 0.55, nodes=10, odd_pod="slow"),
         "failing": Case("55 % load, one pod fails at once", 0.55, odd_pod="failing")}


class Request(NamedTuple):
    due: float  # seconds from the start
    address: str
    work: float


class Answer(NamedTuple):
    request: Request
    took: float
    good: bool


def draw(case: Case, addresses: list[str], seed: int) -> list[Request]:
    """Requests come at random times, whether or not earlier ones have ended. A seed gives each proxy the same ones."""
    dice, requests, due = random.Random(seed), [], 0.0
    rate = case.load * PODS / (sum(WORK) / 2)
    while (due := due + dice.expovariate(rate)) < DURATION:
        requests.append(Request(due, addresses[int(dice.random() * len(addresses))], dice.uniform(*WORK)))
    return requests


class Clients:
    """HTTP/1.1 without threads. A pool reuses its most recent idle connection, and opens another one if it has none."""

    def __init__(self, pools: bool) -> None:
        self.pools, self.began, self.poller = pools, time.monotonic(), select.epoll()
        self.idle: dict[str, list[socket.socket]] = collections.defaultdict(list)
        self.waiting: dict[int, tuple[socket.socket, Request]] = {}  # by descriptor, the oldest first
        self.answers: list[Answer] = []

    def now(self) -> float:
        return time.monotonic() - self.began

    def begin(self, request: Request) -> None:
        if self.idle[request.address]:
            client = self.idle[request.address].pop()
        else:
            client = socket.socket(type=socket.SOCK_STREAM | socket.SOCK_NONBLOCK)
            client.connect_ex((request.address, PORT))
        self.waiting[client.fileno()] = client, request
        self.poller.register(client, select.EPOLLOUT)

    def end(self, descriptor: int, good: bool) -> None:
        client, request = self.waiting.pop(descriptor)
        self.answers.append(Answer(request, self.now() - request.due, good))
        if good and self.pools:
            self.poller.unregister(client)
            self.idle[request.address].append(client)
        else:
            client.close()

    def advance(self, descriptor: int, events: int) -> None:
        client, request = self.waiting[descriptor]
        try:
            if events & select.EPOLLOUT:
                client.send(f"HEAD /?usual={request.work:.3f}&slow={request.work * SLOW_FACTOR:.3f} HTTP/1.1\r\nHost: app\r\n"
                            f"Connection: {'keep-alive' if self.pools else 'close'}\r\n\r\n".encode())
                self.poller.modify(client, select.EPOLLIN)
            else:
                self.end(descriptor, client.recv(4096).startswith(b"HTTP/1.1 200"))
        except OSError:
            self.end(descriptor, False)

    def wait(self, until: float) -> None:
        """Until that time or the next event."""
        for descriptor, (_, request) in self.waiting.items():
            if self.now() >= request.due + PATIENCE:
                return self.end(descriptor, False)
            until = min(until, request.due + PATIENCE)
            break
        for descriptor, events in self.poller.poll(max(0, until - self.now())):
            self.advance(descriptor, events)

    def play(self, requests: list[Request]) -> list[Answer]:
        for request in requests:
            while self.now() < request.due:
                self.wait(request.due)
            self.begin(request)
        while self.waiting:
            self.wait(self.now() + PATIENCE)
        for pool in self.idle.values():
            for client in pool:
                client.close()
        return self.answers


def figure(case: Case, answers: list[Answer]) -> float:
    """A failed request counts as one that took the client's whole patience."""
    if case.counts_failures:
        return 100 * sum(not answer.good for answer in answers) / len(answers)
    since = JOINS_AT if case.odd_pod == "new" else 0
    times = sorted(answer.took if answer.good else PATIENCE for answer in answers if answer.request.due >= since)
    return 1000 * times[len(times) * 99 // 100]
