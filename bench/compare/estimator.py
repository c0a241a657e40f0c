#!/usr/bin/env python3
"""estimator [CPUS]: how long the IPVS estimator holds a processor, with that many possible CPUs (64). Needs root.

The virtual machine's clock counts 1,000 million instructions a second. SUITE selects the kernel (bookworm)."""
import os
import subprocess
import sys
import tempfile
import time
from pathlib import Path

sys.dont_write_bytecode = True
import layout
import node
import rig

SCRIPT = Path(__file__).resolve()
TREE = SCRIPT.parents[2]
SIZES = 100, 200, 1000  # Services
PERIOD, STEP = 2, 0.0005  # seconds: of the estimator; between two looks at the clock


def longest_delay() -> float:
    """Of a process that goes before all others, so that only an interrupt can delay it."""
    longest = 0.0
    for _ in range(round(PERIOD / STEP)):
        began = time.monotonic()
        time.sleep(STEP)
        longest = max(longest, time.monotonic() - began - STEP)
    return longest


def measure(services: int) -> bool:
    rig.host()
    things = [thing for i in range(services) for thing in rig.service(
        f"service-{i}", layout.service_address(i), [layout.endpoint_address(i, k) for k in range(layout.ENDPOINTS)])]
    with tempfile.TemporaryDirectory() as folder:
        rig.write_manifest(folder + "/all.json", things)
        daemon = rig.Daemon(folder, f"--manifests {folder}/all.json")
        warns = "possible CPUs" in daemon.command("status --brief").stdout
        daemon.stop()
    os.sched_setscheduler(0, os.SCHED_FIFO, os.sched_param(1))
    stall = sorted(longest_delay() for _ in range(3))[1]
    print(f"{services * (1 + layout.ENDPOINTS):6,} servers, {node.possible_cpus()} possible CPUs: {stall * 1e3:4.1f} ms; "
          f"status {'warns' if warns else 'does not warn'}", flush=True)
    rig.run("ipvsadm -C")
    return True


def main() -> int:
    if os.environ.get("SLUICE_IN_GUEST"):
        return int(not all(rig.apart(measure, services) for services in SIZES))
    node.run(f"{TREE}/tools/install-deps", "bench")
    node.run(f"{TREE}/tools/build", "src/sluice")
    kernel = node.run(f"{TREE}/tools/kernel-of", os.environ.get("SUITE", "bookworm"))
    return subprocess.call([TREE / "tools/vm-run", "--skip-idle", "--kernel", kernel, "--mem", "2048", "--timeout", "0",
                            "--append", "possible_cpus=" + (sys.argv[1:] or ["64"])[0], "--", "env", "SLUICE_IN_GUEST=1",
                            f"SLUICE={TREE / os.environ.get('BUILD', 'build')}/src/sluice",
                            f"PATH={node.run(f'{TREE}/tools/unpacked')}:/usr/sbin:/usr/bin", SCRIPT])


if __name__ == "__main__":
    sys.exit(main())
