#!/usr/bin/env python3
"""table-size: what a large IPVS table costs, with 10,000 flows in a virtual machine that counts instructions. Needs root.

SUITE selects the kernel (bookworm)."""
import os
import socket
import sys
import time
from pathlib import Path

sys.dont_write_bytecode = True
import node
from rig import run

SCRIPT = Path(__file__).resolve()
TOOLS = SCRIPT.parents[2] / "tools"
FLOWS = 10_000
SERVICE = "-u 10.96.0.10:53"


def deletion(walks: bool) -> int:
    """Instructions for deleting a real server without connections."""
    run(f"sysctl net.ipv4.vs.expire_nodest_conn={walks:d}")
    run(f"ipvsadm -a {SERVICE} -r 10.244.0.3 -m")
    before = node.instructions()
    run(f"ipvsadm -d {SERVICE} -r 10.244.0.3")
    time.sleep(0.3)
    return node.instructions() - before


def measure(bits: int) -> None:
    memory = node.field("/proc/meminfo", "VmallocUsed")
    run(f"modprobe ip_vs conn_tab_bits={bits}")
    memory = node.field("/proc/meminfo", "VmallocUsed") - memory
    run("ipvsadm -R", f"-A {SERVICE} -s rr\n-a {SERVICE} -r 10.244.0.2 -m\n")
    for port in range(1024, 1024 + FLOWS):
        with socket.socket(type=socket.SOCK_DGRAM) as client:
            client.bind(("", port))
            client.sendto(b"", ("10.96.0.10", 53))
    walk = sorted(deletion(True) - deletion(False) for _ in range(3))[1]
    before = node.instructions()
    listed = Path("/proc/net/ip_vs_conn").read_bytes().count(b"UDP 0")
    print(f"{1 << bits:9,} buckets: {memory:5,} KiB with the module; "
          f"the walk after a deletion {walk / 1e6:5.1f} million instructions; "
          f"a list of {listed:,} connections {(node.instructions() - before) / 1e6:,.0f} million", flush=True)
    run("ipvsadm -C")
    run("rmmod ip_vs_rr ip_vs")


def main() -> None:
    if not os.environ.get("SLUICE_IN_GUEST"):
        node.run(f"{TOOLS}/install-deps", "bench")
        kernel = node.run(f"{TOOLS}/kernel-of", os.environ.get("SUITE", "bookworm"))
        os.execl(TOOLS / "vm-run", "vm-run", "--count", "--kernel", kernel, "--mem", "2048", "--timeout", "0", "--", "env",
                 "SLUICE_IN_GUEST=1", f"PATH={node.run(f'{TOOLS}/unpacked')}:/usr/sbin:/usr/bin", SCRIPT)
    run("modprobe nf_conntrack")
    run("ip -batch -", "link add pods up type dummy\naddress add 10.244.0.1/24 dev pods\nroute add 10.96.0.10 dev pods\n")
    for bits in 12, 18, 20:
        measure(bits)


if __name__ == "__main__":
    main()
