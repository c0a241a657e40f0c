#!/usr/bin/env python3
"""scrape [SERVERS...]: size and CPU time of /metrics on a director with this many real servers (500 5000), ten in each Service.
It runs in a virtual machine that counts instructions, and needs root. SLUICE selects another program."""
import sys
import time
from pathlib import Path

sys.dont_write_bytecode = True
import rig
from busy_wait import cpu_s, in_guest

SCRAPES = 10


def short_file(servers: int) -> str:
    names = [f"host{n}" for n in range(1, 11)]
    lines = ["apiVersion: sluice/v1", "servers:", *(f"  {name}: 192.0.2.{name[4:]}" for name in names), "services:"]
    for n in range(servers // len(names)):
        lines.append(f"  app{n}: {{address: 198.18.{n // 250}.{n % 250 + 1}, ports: 80, servers: [{', '.join(names)}]}}")
    return "\n".join(lines)


def measure(folder: str, *sizes: int) -> None:
    rig.host(forwards=True).ip(["link add eth0 up type dummy", "address add 192.0.2.254/24 dev eth0"])
    for servers in sorted(sizes or (500, 5000)):
        Path(folder, "lvs.yaml").write_text(short_file(servers))
        options = f"--manifests {folder}/lvs.yaml --bind-mode=vrrp --connection-sync=eth0 --ipvs-sync-period 1h"
        sluice = rig.Daemon(folder, options)
        time.sleep(30)
        before = cpu_s(sluice)
        for _ in range(SCRAPES):
            text = rig.run("curl -sS --noproxy * http://127.0.0.1:10249/metrics")
        ms = 1000 * (cpu_s(sluice) - before) / SCRAPES
        series = sum(not line.startswith("#") for line in text.splitlines())
        print(f"{servers} servers: {series} series, {len(text) / 1000:.0f} kB, {ms:.1f} ms", flush=True)
        sluice.stop()


if __name__ == "__main__":
    in_guest(__doc__, measure)
