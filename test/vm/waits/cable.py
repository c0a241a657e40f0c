"""A link between two namespaces that loses, delays and repeats chosen TCP segments."""
import collections
import contextlib
import fcntl
import os
import struct
import threading
import time

import rig

TUNSETIFF, IFF_TUN, IFF_NO_PI = 0x400454CA, 1, 0x1000
FIN, SYN, RST = 1, 2, 4

Segment = collections.namedtuple("Segment", "sender server_port seq flags size")


def parse(packet, sender):
    """None unless it is TCP. sender: "client" or "server"."""
    protocol, start = (packet[9], 20) if packet[0] >> 4 == 4 else (packet[6], 40)
    if protocol != 6:
        return None
    source, destination, seq, offset, flags = struct.unpack_from("!HHI4xBB", packet, start)
    return Segment(sender, source if sender == "server" else destination, seq, flags, len(packet) - start - offset // 16 * 4)


def open_device(space, name, addresses):
    with space.entered():
        fd = os.open("/dev/net/tun", os.O_RDWR)
        fcntl.ioctl(fd, TUNSETIFF, struct.pack("16sH22x", name.encode(), IFF_TUN | IFF_NO_PI))
    space.ip([f"link set {name} up", *rig.address_lines(name, rig.on_link(addresses))])
    return fd


def deliver(fd, packet):
    with contextlib.suppress(OSError):
        os.write(fd, packet)


def carry(source, target, sender, delays):
    while packet := os.read(source, 65536):
        segment = parse(packet, sender)
        for delay_s in delays(segment) if segment else [0]:
            if delay_s:
                threading.Timer(delay_s, deliver, (target, packet)).start()
            else:
                deliver(target, packet)


def lay(node, device, leaf, role, prefixes, delays):
    """As rig.link(). role: of the leaf. delays: gets a Segment, and returns the delay of each copy that is to arrive."""
    near = open_device(node, device, [prefix + "1" for prefix in prefixes])
    far = open_device(leaf, "eth0", [prefix + "2" for prefix in prefixes])
    leaf.ip(f"route add default via {prefix}1" for prefix in prefixes)
    for ends in (far, near, role), (near, far, "client" if role == "server" else "server"):
        threading.Thread(target=carry, args=(*ends, delays), daemon=True).start()


class Trouble:
    """Hits the segments of one kind for some seconds, from the first one on.

    kind: "fin"; "fin-ack", what follows the other end's FIN; "tail", the first of the last 3,000 bytes;
    "opening", what comes between SYN and FIN. place: on the link of the "client" or the "server"."""

    def __init__(self, effect, sender, kind, place, seconds):
        self.effect, self.sender, self.kind, self.place, self.seconds = effect, sender, kind, place, seconds
        self.first_seq, self.other_closed, self.began = 0, False, None

    def __repr__(self):
        return f"{self.sender}'s {self.kind} {self.effect} near the {self.place} for {self.seconds} s"

    def matches(self, segment, total):
        if segment.sender != self.sender:
            self.other_closed |= bool(segment.flags & FIN)
            return False
        if segment.flags & SYN:
            self.first_seq = segment.seq + 1
            return False
        offset = (segment.seq - self.first_seq) % 2**32
        return {"fin": segment.flags & FIN, "fin-ack": self.other_closed, "opening": not segment.flags & FIN,
                "tail": offset <= max(0, total - 3000) < offset + segment.size}[self.kind]

    def delays(self, segment, total):
        """None if it leaves the segment alone. total: all bytes of its sender."""
        if not self.matches(segment, total):
            return None
        self.began = self.began or time.monotonic()
        if time.monotonic() - self.began > self.seconds:
            return None
        return {"lost": [], "late": [self.seconds], "repeated": [0, 0.1]}[self.effect]
