#!/usr/bin/env python3
"""idle [ENTRIES]: what it costs a director to keep idle connections with NAT alive, while conntrack has ENTRIES (200000) of them.
It runs in a virtual machine that counts instructions, and needs root.

The entries are made by netlink, so their clients do not answer.
SUITE selects the kernel (bookworm), and SLUICE another program."""
import socket
import struct
import sys
import time
from pathlib import Path

sys.dont_write_bytecode = True
import rig
from busy_wait import cpu_s, in_guest
from walks import CLIENT, CONFIRMED, CT_NEW, NESTED, REQUEST_CREATE, SEEN_REPLY, attribute, fill

SERVICE, SERVER, PORT = "198.18.0.1", "192.0.2.2", 80
ASSURED, ESTABLISHED = 4, 3
WATCH_S = 240  # less than the five minutes in which a connection is renewed


def entry(idle_s: int) -> bytes:
    """The numbers are those of linux/netfilter/nfnetlink_conntrack.h."""
    timeout_s = int(Path("/proc/sys/net/netfilter/nf_conntrack_tcp_timeout_established").read_text()) - idle_s
    client, service, server = (CLIENT, 40_000), (socket.inet_aton(SERVICE), PORT), (socket.inet_aton(SERVER), PORT)
    body = struct.pack("B3x", socket.AF_INET) + attribute(3, struct.pack("!I", CONFIRMED | SEEN_REPLY | ASSURED))
    body += attribute(7, struct.pack("!I", timeout_s))
    body += attribute(NESTED | 4, attribute(NESTED | 1, attribute(1, bytes([ESTABLISHED]))))
    for direction, (source, source_port), (target, target_port) in (1, client, service), (2, server, client):
        ips = attribute(1, source) + attribute(2, target)
        protocol = attribute(1, bytes([socket.IPPROTO_TCP]))
        protocol += attribute(2, struct.pack("!H", source_port)) + attribute(3, struct.pack("!H", target_port))
        body += attribute(NESTED | direction, attribute(NESTED | 1, ips) + attribute(NESTED | 2, protocol))
    return struct.pack("IHH8x", 16 + len(body), CT_NEW, REQUEST_CREATE) + body


def watch(sluice: rig.Daemon) -> str:
    """A scan is a row of busy seconds."""
    scans, was_busy, before = [], False, cpu_s(sluice)
    for second in range(WATCH_S):
        time.sleep(1)
        took_ms, before = 1000 * (cpu_s(sluice) - before), cpu_s(sluice)
        if took_ms > 50 and not was_busy:
            scans.append([second, 0.0])
        if was_busy := took_ms > 50:
            scans[-1][1] += took_ms
    return ", ".join(f"{ms:.0f} ms at {second} s" for second, ms in scans) or "no scan"


def measure(folder: str, entries: int = 200_000) -> None:
    rig.run("modprobe nf_conntrack")
    rig.sysctl("netfilter/nf_conntrack_max", 2 * entries + 100_000)
    client, server, node = rig.host(), rig.host(), rig.host(forwards=True)
    rig.link(node, "wan", client, "198.51.100.")
    rig.link(node, "lan", server, "192.0.2.")
    node.ip(["route add 10.0.0.0/8 via 198.51.100.2"])
    rig.serve(server, PORT, "web")
    node.enter()
    path = Path(folder, "web.yaml")
    path.write_text(f"apiVersion: sluice/v1\nservices:\n  web: {{address: {SERVICE}, ports: {PORT}, servers: {SERVER}}}\n")
    sluice = rig.Daemon(folder, f"--manifests {path}")
    for name, idle_s in ("in use", 0), ("all due for renewal", 600):
        fill(entry(idle_s), entries)
        with rig.connect(client, (SERVICE, PORT)):  # without a connection in IPVS, nothing is scanned
            print(f"{entries} connections, {name}: {watch(sluice)}", flush=True)
    sluice.stop()


if __name__ == "__main__":
    in_guest(__doc__, measure)
