"""What a client and a server say while the server drains, how they close, and what the network does to that."""
import contextlib
import dataclasses
import random
import socket
import time

import rig
from cable import Trouble

ENDS = ("client", "server")
PATIENCE_S = 50  # of a reader; longer than any trouble
PARTS = 4

# The steps of the client and of the server. "read" takes the other's bytes, "eof" its FIN; "shut" is a half-close.
STYLES = {
    "client-closes": ("write read close", "read write eof close"),
    "server-closes": ("write read eof close", "read write close"),
    "both-close": ("write read close", "read write close"),
    "client-half-closes": ("write shut read eof close", "read eof write close"),
    "server-half-closes": ("read eof write close", "write shut read eof close"),
    "both-half-close": ("write shut read eof close", "write shut read eof close"),
    "client-resets": ("write read reset", "read write eof close"),
}


@dataclasses.dataclass
class End:
    size: int = 100  # what it writes
    write_pause_s: float = 0  # before each of the PARTS
    read_pause_s: float = 0
    got: int = 0

    def write(self, s):
        for _ in range(PARTS):
            time.sleep(self.write_pause_s)
            s.sendall(bytes(self.size // PARTS))

    def read(self, s, size):
        for part in range(1, PARTS + 1):
            time.sleep(self.read_pause_s)
            while (missing := part * size // PARTS - self.got) and (data := s.recv(missing)):
                self.got += len(data)

    def play(self, s, steps, other):
        actions = {"write": lambda: self.write(s), "read": lambda: self.read(s, other.size), "eof": lambda: s.recv(1),
                   "shut": lambda: s.shutdown(socket.SHUT_WR), "close": s.close, "reset": lambda: rig.reset_on_close(s)}
        s.settimeout(PATIENCE_S)
        with s, contextlib.suppress(OSError):
            for step in steps.split():
                actions[step]()


@dataclasses.dataclass
class Conversation:
    style: str
    troubles: list
    client: End
    server: End
    origin: str = "pod"
    door: str = "cluster-ip"
    family: int = 4
    wait: str = "drain"
    flush_s: float = 0  # conntrack loses its entry after this time; 0: never
    fast_open: bool = False  # the SYN carries a byte, so the server may answer and close before the handshake is complete
    cause: str = ""  # the wait has to print this

    def is_provable(self):
        return not self.flush_s and all(trouble.kind != "opening" for trouble in self.troubles)


def draw_trouble(dice):
    effect, kind = dice.choice(("lost", "lost", "late", "repeated")), dice.choice(("fin", "fin-ack", "fin-ack", "tail", "tail"))
    return Trouble(effect, dice.choice(ENDS), kind, dice.choice(ENDS), dice.choice((0.3, 1, 5)))


def draw_end(dice):
    return End(dice.choice((100, 8000, 40000)), dice.choice((0, 0, 0.5, 2, 7)), dice.choice((0, 0, 2)))


def draw(seed):
    dice = random.Random(seed)
    style = dice.choice([*STYLES, "client-half-closes", "client-half-closes"])
    client, server = draw_end(dice), draw_end(dice)
    if style == "both-half-close":
        client.size = 100  # or both could block in their writes
    return Conversation(style, [draw_trouble(dice) for _ in range(dice.randrange(4))], client, server,
                        dice.choice(("pod", "outside", "node")), dice.choice(("cluster-ip", "node-port", "balancer")),
                        dice.choice(rig.FAMILIES), dice.choice(("drain", "wait", "cluster", "ignore-time-wait")))


def repeated_fin(sender):
    return Trouble("repeated", sender, "fin", sender, 1)


def lost_tail(sender, place):
    return Trouble("lost", sender, "tail", place, 15)


# Each misleads one piece of evidence.
NAMED = {
    "client-repeats-its-fin": Conversation("client-half-closes", [repeated_fin("client")], End(), End(8000, 7)),
    "server-repeats-its-fin": Conversation("server-half-closes", [repeated_fin("server")], End(8000, 7), End()),
    "fin-overtakes-the-answer": Conversation("client-half-closes", [lost_tail("server", "client")], End(), End(4000)),
    "fin-overtakes-the-upload": Conversation("server-half-closes", [lost_tail("client", "server")], End(4000), End()),
    "fin-ends-the-handshake": Conversation(
        "client-half-closes", [Trouble("lost", "client", "opening", "client", 0.5), repeated_fin("client")],
        End(0), End(8000, 7), cause="during the handshake"),
    "fast-open": Conversation(
        "server-closes", [Trouble("lost", "client", "opening", "client", 0.5)],
        End(0), End(), fast_open=True, cause="TCP Fast Open"),
    "half-closed-and-flushed": Conversation("client-half-closes", [], End(), End(8000, 9), flush_s=1),
    "overtaken-and-flushed": Conversation("client-half-closes", [lost_tail("server", "client")], End(), End(4000), flush_s=1),
}
