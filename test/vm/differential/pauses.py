"""Conversations that are open for a long time. Unlike those of talks.py, many can be open at once."""
import contextlib
import random
import select
import time

import network
import talks

ANSWER_S = 0.1  # all that end after the same pause must be done before the next timeout
STREAM_S = 3  # conntrack keeps a UDP flow longer once it has lasted 2 seconds
SHORTEST_TIMEOUT_S = 30
CONNTRACK_TCP_S, IPVS_TCP_S = 120, 300  # for the proxies' options: as long as the kernel's timeouts for UDP


class Line:
    """An open connection or flow. A UDP server has its socket only while it is used, because other talks need the port."""

    def __init__(self, net, case):
        self.net, self.case, self.client = net, case, None
        with talks.Talk(net, case, False) as t, contextlib.suppress(OSError):
            client, server = t.connect()
            t.exchange(client, server)
            self.client, self.server = client.dup(), server.dup() if t.stream else server.client
        self.spoke_at = time.monotonic()

    def speak(self, first):
        """One end speaks, and then the other. Returns what has worked."""
        if not self.client:
            return set()
        with talks.Talk(self.net, self.case, False) as t:
            turns = [("the client is heard", self.client_speaks), ("the server is heard", self.server_speaks)]
            turns = turns if first == "client" else [("the server is heard first", self.server_speaks), *turns]
            worked = {name for name, turn in turns if turn(t)}
        self.spoke_at = time.monotonic()
        return worked

    def client_speaks(self, t):
        if t.stream:
            return arrives(self.client.send, self.server)
        for _ in range(2):  # IPVS drops the first datagram of a flow that has lost its backend
            if source := arrives(self.client.send, t.servers[network.TARGET_PORT]):
                self.server = source[1]
                return True
        return False

    def server_speaks(self, t):
        return arrives((self.server if t.stream else talks.Peer(t.servers[network.TARGET_PORT], self.server)).send, self.client)


def arrives(send, receiver):
    """What recvfrom() returns, or None."""
    data = random.randbytes(20)
    with contextlib.suppress(OSError):
        send(data)
        while select.select([receiver], [], [], ANSWER_S)[0] and (got := receiver.recvfrom(100))[0]:
            if got[0].endswith(data):
                return got
    return None


def pause(net, cases):
    """As the talk of a case, its detail is the seconds of silence, and who speaks first then. Returns what works, by case."""
    lines, results = [Line(net, case) for case in cases], {}
    time.sleep(STREAM_S)
    for line in lines:
        if line.case.detail[0] > 2 * SHORTEST_TIMEOUT_S:
            line.speak("client")
    for line in sorted(lines, key=lambda line: line.spoke_at + line.case.detail[0]):
        time.sleep(max(0, line.spoke_at + line.case.detail[0] - time.monotonic()))
        results[line.case] = line.speak(line.case.detail[1])
    return results
