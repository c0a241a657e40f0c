#!/usr/bin/env python3
"""busy-wait [ENTRIES [BITS]]: how long `sluice drain --wait` takes after the last close, on a node whose IPVS table has
ENTRIES (24000) in 2**BITS (18) buckets. It runs in a virtual machine that counts instructions, and needs root.

Two servers have had 15 connections a second each for over two minutes; the other entries are UDP flows.
SUITE selects the kernel (bookworm), and SLUICE another program."""
import os
import socket
import struct
import subprocess
import sys
import tempfile
import time
from pathlib import Path
from typing import Callable

sys.dont_write_bytecode = True
import rig

ROOT = Path(__file__).resolve().parents[2]
RATE, SECONDS, PORTS = 15, 125, 60_000
SERVER = "10.244.0.2"
CLOSES_FIRST = {8080: "server", 8081: "client"}  # by port


def fill(client: rig.Namespace, flows: int) -> None:
    with client.socket(kind=socket.SOCK_RAW, protocol=socket.IPPROTO_UDP) as raw:
        for i in range(flows):
            raw.sendto(struct.pack("!4H", 1024 + i % PORTS, 5000, 8, 0), (f"10.96.1.{1 + i // PORTS}", 0))
            if i < 3:
                time.sleep(1)  # for ARP


def talk(client: rig.Namespace, listeners: dict[int, socket.socket], first_port: int) -> None:
    began = time.monotonic()
    with client.entered():
        for i in range(RATE * SECONDS):
            for port, listener in listeners.items():
                with socket.socket() as s:
                    s.bind(("", first_port + 2 * i + port % 2))
                    s.connect((f"10.96.0.{port % 100}", 80))
                    with listener.accept()[0] as peer:
                        (peer if CLOSES_FIRST[port] == "server" else s).close()
            time.sleep(max(0, began + i / RATE - time.monotonic()))


def cpu_s(sluice: rig.Daemon) -> float:
    return int(Path(f"/proc/{sluice.process.pid}/schedstat").read_text().split()[0]) / 1e9


def wait(sluice: rig.Daemon, port: int) -> None:
    began, cpu, slowest = time.monotonic(), cpu_s(sluice), 0.0
    with subprocess.Popen(sluice.words(f"drain {SERVER}:{port} --force --wait")) as command:
        while command.poll() is None:
            asked = time.monotonic()
            sluice.request("GET /v1/live")
            slowest = max(slowest, time.monotonic() - asked)
            time.sleep(0.2)
    assert command.returncode == 0, "the wait has failed, so its time means nothing"
    print(f"== the {CLOSES_FIRST[port]} closes first: {time.monotonic() - began:.1f} s, {cpu_s(sluice) - cpu:.1f} s of CPU; "
          f"the daemon answered within {slowest * 1000:.0f} ms", flush=True)
    sluice.command(f"undrain {SERVER}:{port}").check_returncode()
    time.sleep(1)


def measure(folder: str, entries: int = 24_000, bits: int = 18) -> None:
    rig.run(f"modprobe ip_vs conn_tab_bits={bits}")
    rig.run("modprobe nf_conntrack")
    rig.sysctl("netfilter/nf_conntrack_max", 2 * entries + 100_000)
    client, server, node = rig.host(), rig.host(), rig.host(forwards=True)
    rig.link(node, "client", client, "198.51.100.")
    rig.link(node, "server", server, "10.244.0.")
    node.ip(["link add sink up type dummy", "address add 10.244.1.1/24 dev sink"])
    with server.entered():
        listeners = {port: socket.create_server(("", port)) for port in CLOSES_FIRST}
    services = [rig.service(f"web{port}", f"10.96.0.{port % 100}", [SERVER], 80, port) for port in CLOSES_FIRST]
    services += [rig.service(f"udp{i}", f"10.96.1.{i}", ["10.244.1.2"], 5000, 5000 + i, "UDP")
                 for i in range(1, 2 + entries // PORTS)]
    rig.write_manifest(folder + "/all.json", sum(services, []))
    sluice = rig.Daemon(folder, f"--manifests {folder}/all.json --ipvs-udp-timeout 1h")
    fill(client, entries - 2 * RATE * 120)
    for i, port in enumerate(CLOSES_FIRST):
        talk(client, listeners, 10_000 * (1 + i))
        wait(sluice, port)
    sluice.stop()


def in_guest(usage: str, work: Callable[..., None]) -> None:
    """Starts the script again in a virtual machine. There, work gets a folder, and up to two numbers of the command line."""
    if not all(word.isdigit() for word in sys.argv[1:]) or len(sys.argv) > 3:
        sys.exit(usage)
    if not os.environ.get("SLUICE_IN_GUEST"):
        subprocess.run([ROOT / "tools/install-deps", "test"], check=True)
        kernel = subprocess.check_output([ROOT / "tools/kernel-of", os.environ.get("SUITE", "bookworm")], text=True).strip()
        os.execl(ROOT / "tools/vm-run", "vm-run", "--skip-idle", "--kernel", kernel, "--mem", "4608", "--timeout", "0", "--",
                 "env", "SLUICE_IN_GUEST=1", f"SLUICE={os.environ.get('SLUICE', ROOT / 'build/src/sluice')}",
                 Path(sys.argv[0]).resolve(), *sys.argv[1:])
    with tempfile.TemporaryDirectory() as folder:
        work(folder, *map(int, sys.argv[1:]))


if __name__ == "__main__":
    in_guest(__doc__, measure)
