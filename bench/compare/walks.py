#!/usr/bin/env python3
"""walks [ENTRIES [ADDRESSES]]: how long the daemon of a director is busy with each event that makes it walk conntrack, for IPv4
and IPv6, while conntrack has ENTRIES (200000). It runs in a virtual machine that counts instructions, and needs root.

The entries are TCP connections to port 80 of another address: answered ones, as with NAT, and then unanswered ones, as with
direct routing. VRRP brings one address, or all ADDRESSES (200).
SUITE selects the kernel (bookworm), and SLUICE another program."""
import ipaddress
import socket
import struct
import sys
import tempfile
import time
from pathlib import Path
from typing import Callable

sys.dont_write_bytecode = True
import rig
from busy_wait import cpu_s, in_guest

NETLINK_NETFILTER, CT_NEW, REQUEST_CREATE, NESTED = 12, 0x100, 0x401, 0x8000
CONFIRMED, SEEN_REPLY = 8, 2
CLIENT = b"CCCC"  # stands for the last four bytes of a client's address
BATCH = 500
CLIENTS, SERVERS = rig.both("198.51.100.", "2001:db8:1::"), rig.both("192.0.2.", "2001:db8:2::")
SERVICES = rig.both("198.18.0.0", "2001:db8:3::")
BUSY, SAME_PORT, OTHER_PORT, ADDED, FIRST_ARRIVING = range(1, 6)  # offsets in SERVICES


def attribute(kind: int, value: bytes) -> bytes:
    return struct.pack("HH", 4 + len(value), kind) + value + bytes(-len(value) % 4)


def entry(address: str, status: int) -> bytes:
    """A request for a connection from CLIENT. The numbers are those of linux/netfilter/nfnetlink_conntrack.h."""
    service = ipaddress.ip_address(address).packed
    family, source_kind = (socket.AF_INET, 1) if len(service) == 4 else (socket.AF_INET6, 3)
    ends = [(service[:-4] + CLIENT, 40_000), (service, 80)]
    body = struct.pack("B3x", family) + attribute(3, struct.pack("!I", status)) + attribute(7, struct.pack("!I", 3600))
    for direction, ((source, source_port), (target, target_port)) in (1, ends), (2, ends[::-1]):
        ips = attribute(source_kind, source) + attribute(source_kind + 1, target)
        ports = attribute(2, struct.pack("!H", source_port)) + attribute(3, struct.pack("!H", target_port))
        protocol = attribute(1, bytes([socket.IPPROTO_TCP]))
        body += attribute(NESTED | direction, attribute(NESTED | 1, ips) + attribute(NESTED | 2, protocol + ports))
    return struct.pack("IHH8x", 16 + len(body), CT_NEW, REQUEST_CREATE) + body


def fill(request: bytes, entries: int) -> None:
    rig.run("conntrack -F")
    with socket.socket(socket.AF_NETLINK, socket.SOCK_RAW, NETLINK_NETFILTER) as s:
        for first in range(0, entries, BATCH):
            s.send(b"".join(request.replace(CLIENT, struct.pack("!I", 0x0a000000 + n)) for n in range(first, first + BATCH)))
    assert int(rig.run("conntrack -C")) >= entries


class Director:
    """The server .2 works, and .3 refuses connections."""

    def __init__(self, folder: str, family: int, n_addresses: int) -> None:
        self.client, farm, self.node = rig.host(), rig.host(), rig.host(forwards=True)
        rig.link(self.node, "wan", self.client, CLIENTS[family])
        rig.link(self.node, "lan", farm, SERVERS[family])
        self.good, self.bad = SERVERS[family] + "2", SERVERS[family] + "3"
        farm.ip(rig.address_lines("eth0", rig.on_link([self.bad])))
        with farm.entered():
            kind = socket.AF_INET if family == 4 else socket.AF_INET6
            self.listeners = [socket.create_server((self.good, port), family=kind) for port in (80, 8080)]
        self.addresses = [str(ipaddress.ip_address(SERVICES[family]) + n) for n in range(FIRST_ARRIVING + n_addresses)]
        self.node.ip(rig.address_lines("wan", self.addresses[BUSY:FIRST_ARRIVING]))
        self.file = Path(folder, "lvs.yaml")
        self.write(adds=False)
        self.sluice = rig.Daemon(folder, f"--manifests {self.file} --bind-mode=vrrp --ipvs-sync-period 1h")

    def write(self, adds: bool) -> None:
        def server(ip: str, port: int) -> str:
            return f'"[{ip}]:{port}"' if ":" in ip else f"{ip}:{port}"

        direct = f'ports: 80, servers: "{self.good}", forwarding: route'
        services = {BUSY: direct, **({ADDED: direct} if adds else {})}
        for n, port in (SAME_PORT, 80), (OTHER_PORT, 8080):
            services[n] = f"ports: 80, servers: [{server(self.good, port)}, {server(self.bad, port)}], scheduler: rr"
        for n in range(FIRST_ARRIVING, len(self.addresses)):
            services[n] = f'ports: [80, 80/udp], servers: "{self.good}"'
        lines = [f'  s{n}: {{address: "{self.addresses[n]}", {rest}}}\n' for n, rest in services.items()]
        self.file.write_text("apiVersion: sluice/v1\nservices:\n" + "".join(lines))

    def busy_ms(self, event: Callable[[], object]) -> float:
        before = cpu_s(self.sluice)
        event()
        time.sleep(5)
        return 1000 * (cpu_s(self.sluice) - before)

    def eject(self, service: int) -> None:
        before = self.sluice.log().count("rs-zero")
        for _ in range(12):
            rig.connect(self.client, (self.addresses[service], 80)).close()
        rig.until(lambda: self.sluice.log().count("rs-zero") > before, self.sluice.log, pause_s=0.2)

    def arrive(self, addresses: list[str]) -> float:
        took = self.busy_ms(lambda: self.node.ip(rig.address_lines("wan", addresses)))
        self.node.ip(rig.address_lines("wan", addresses, "del"))
        time.sleep(2)
        return took

    def events(self) -> dict[str, float]:
        arriving = self.addresses[FIRST_ARRIVING:]
        return {
            "an ejection at port 80": self.busy_ms(lambda: self.eject(SAME_PORT)),
            "an ejection at port 8080": self.busy_ms(lambda: self.eject(OTHER_PORT)),
            "one address arrives": self.arrive(arriving[:1]),
            f"{len(arriving)} addresses arrive": self.arrive(arriving),
            "a new Service with direct routing": self.busy_ms(lambda: self.write(adds=True)),
        }


def measure(folder: str, entries: int = 200_000, n_addresses: int = 200) -> None:
    rig.run("modprobe nf_conntrack")
    rig.sysctl("netfilter/nf_conntrack_max", 2 * entries + 100_000)
    for family in 4, 6:
        for name, status in ("answered", CONFIRMED | SEEN_REPLY), ("unanswered", CONFIRMED):
            director = Director(tempfile.mkdtemp(dir=folder), family, n_addresses)
            time.sleep(10)
            fill(entry(director.addresses[BUSY], status), entries)
            for event, ms in director.events().items():
                print(f"IPv{family}, {name} entries, {event}: {ms:.0f} ms", flush=True)
            director.sluice.stop()
            rig.run("conntrack -F")


if __name__ == "__main__":
    in_guest(__doc__, measure)
