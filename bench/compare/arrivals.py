#!/usr/bin/env python3
"""arrivals [ENTRIES [ADDRESSES]]: how long the daemon of a director is busy when VRRP brings one address, or all its
ADDRESSES (200), while conntrack has ENTRIES (200000). It runs in a virtual machine that counts instructions, and needs root.

The entries are answered ones, as with NAT, and then unanswered ones, as with direct routing.
SUITE selects the kernel (bookworm), and SLUICE another program."""
import ipaddress
import socket
import struct
import sys
import time
from pathlib import Path

sys.dont_write_bytecode = True
import rig
from busy_wait import cpu_s, in_guest

NETLINK_NETFILTER, CT_NEW, REQUEST_CREATE, NESTED = 12, 0x100, 0x401, 0x8000
CONFIRMED, SEEN_REPLY = 8, 2
CLIENT, SERVER = b"CCCC", socket.inet_aton("192.0.2.9")
BATCH = 500


def attribute(kind: int, value: bytes) -> bytes:
    return struct.pack("HH", 4 + len(value), kind) + value + bytes(-len(value) % 4)


def entry(status: int) -> bytes:
    """A request for a UDP flow from CLIENT. The numbers are those of linux/netfilter/nfnetlink_conntrack.h."""
    ports = attribute(NESTED | 2, attribute(1, bytes([socket.IPPROTO_UDP])) + attribute(2, b"\1\1") + attribute(3, b"\1\1"))
    body = struct.pack("B3x", socket.AF_INET) + attribute(3, struct.pack("!I", status)) + attribute(7, struct.pack("!I", 3600))
    for direction, source, destination in (1, CLIENT, SERVER), (2, SERVER, CLIENT):
        body += attribute(NESTED | direction, attribute(NESTED | 1, attribute(1, source) + attribute(2, destination)) + ports)
    return struct.pack("IHH8x", 16 + len(body), CT_NEW, REQUEST_CREATE) + body


def fill(entries: int, status: int) -> None:
    rig.run("conntrack -F")
    request = entry(status)
    with socket.socket(socket.AF_NETLINK, socket.SOCK_RAW, NETLINK_NETFILTER) as s:
        for first in range(0, entries, BATCH):
            s.send(b"".join(request.replace(CLIENT, struct.pack("!I", 0x0a000000 + n)) for n in range(first, first + BATCH)))
    assert int(rig.run("conntrack -C")) >= entries


def busy_ms(sluice: rig.Daemon, addresses: list[str]) -> float:
    before = cpu_s(sluice)
    rig.Namespace().ip(rig.address_lines("eth0", addresses))
    time.sleep(10)
    took = cpu_s(sluice) - before
    rig.Namespace().ip(rig.address_lines("eth0", addresses, "del"))
    time.sleep(2)
    return 1000 * took


def measure(folder: str, entries: int = 200_000, n_addresses: int = 200) -> None:
    rig.run("modprobe nf_conntrack")
    rig.sysctl("netfilter/nf_conntrack_max", 2 * entries + 100_000)
    rig.host(forwards=True).ip(["link add eth0 up type dummy", "address add 192.0.2.1/24 dev eth0"])
    addresses = [str(ipaddress.ip_address("198.18.0.1") + n) for n in range(n_addresses)]
    services = [f"  s{n}: {{address: {ip}, ports: [80, 80/udp], servers: [192.0.2.9]}}\n" for n, ip in enumerate(addresses)]
    Path(folder, "lvs.yaml").write_text("apiVersion: sluice/v1\nservices:\n" + "".join(services))
    sluice = rig.Daemon(folder, f"--manifests {folder}/lvs.yaml --bind-mode=vrrp --ipvs-sync-period 1h")
    time.sleep(10)
    for name, n, status in ("no", 0, 0), ("answered", entries, CONFIRMED | SEEN_REPLY), ("unanswered", entries, CONFIRMED):
        fill(n, status)
        one, many = busy_ms(sluice, addresses[:1]), busy_ms(sluice, addresses)
        print(f"{name} entries: {one:.0f} ms for one address, {many:.0f} ms for {n_addresses}", flush=True)
    sluice.stop()


if __name__ == "__main__":
    in_guest(__doc__, measure)
