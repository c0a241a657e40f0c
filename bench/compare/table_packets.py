#!/usr/bin/env python3
"""table-packets [ENTRIES…]: the time of a packet with each size of the IPVS table, as a multiple of that with the largest.

It needs root, and Debian's package user-mode-linux, whose kernel has a table of fixed size. UML names the folder in which that
package is unpacked (/). The default ENTRIES are those of bench/busy: with DNS alone, and with a second UDP Service."""
import json
import os
import statistics
import subprocess
import sys
import tempfile
from pathlib import Path

sys.dont_write_bytecode = True
import layout
import rig
from busy_guest import OPEN_FLOWS, control_path, query_sockets
from main import BUILD, TREE, output

SCRIPT = Path(__file__).resolve()
BITS, ROUNDS, PASSES = (20, 19, 18, 17, 16), 7, 3
SERVICE = f"-u {layout.DNS_ADDRESS}:{layout.DNS_PORT}"
# The first process. The host's files are read-only.
INIT = """#!/bin/sh
export PATH={path} SLUICE_IN_GUEST=1 BUILD={build}
mount -t proc proc /proc; mount -t sysfs sysfs /sys; mount -t tmpfs tmpfs /run
mkdir -p /run/lib; ln -s {modules} /run/lib/modules
{python} -B {script} {words}
exec busybox poweroff -f
"""


def ratios(sockets: list[int], first: int, flows: int) -> list[float]:
    """For each batch, its time as a multiple of the control's."""
    words = [BUILD / "bench/queries", *sockets, layout.DNS_ADDRESS, first, flows, 0]
    said = subprocess.check_output([str(word) for word in words], pass_fds=sockets)
    batches = [list(map(int, line.split())) for line in said.splitlines()]
    if any(lost or control_lost for _, lost, _, control_lost in batches):
        sys.exit("queries were lost")
    return [took / control for took, _, control, _ in batches]


def measure(bits: int, sizes: list[int], sockets: list[int]) -> None:
    rig.run(f"modprobe -d /run ip_vs conn_tab_bits={bits}")
    rig.run("modprobe -d /run ip_vs_rr")
    rig.sysctl("ipv4/vs/conntrack", 1)
    rig.run("ipvsadm -R", f"-A {SERVICE} -s rr\n-a {SERVICE} -r 10.244.0.2 -m\n")
    filled = 0
    for entries in sizes:
        new = ratios(sockets, filled, entries - filled)[-OPEN_FLOWS // 100:]
        old = [ratio for _ in range(PASSES) for ratio in ratios(sockets, 0, OPEN_FLOWS)]
        print("figure", json.dumps([entries, bits, statistics.median(old), statistics.median(new)]), flush=True)
        filled = entries
    rig.run("ipvsadm -C")
    rig.run("rmmod ip_vs_rr ip_vs")
    rig.run("conntrack -F")


def guest(sizes: list[int]) -> None:
    rig.run("modprobe -d /run -a ipv6 veth iptable_filter xt_conntrack nf_conntrack_netlink")
    rig.sysctl("netfilter/nf_conntrack_max", 4 * sizes[-1])
    rig.sysctl("netfilter/nf_conntrack_buckets", sizes[-1])
    control_client, _router, control_pods = control_path()
    client, pods, node = rig.host(), rig.host(), rig.host(forwards=True)
    rig.link(node, "pods", pods, "10.244.0.")
    rig.link(node, "client", client, "10.244.1.")
    node.ip([f"address add {layout.DNS_ADDRESS} dev lo", f"route add {layout.DNS_CLIENTS} via 10.244.1.2"])
    sockets = query_sockets(client, pods) + query_sockets(control_client, control_pods)
    with node.entered():
        rig.run("iptables-legacy -A FORWARD -m conntrack --ctstate INVALID")
        rig.sysctl("netfilter/nf_conntrack_udp_timeout", 300)
        for bits in BITS * ROUNDS:
            measure(bits, sizes, [each.fileno() for each in sockets])


def boot(sizes: list[int]) -> list[list[float]]:
    package = Path(os.environ.get("UML", "/"))
    subprocess.run([TREE / "tools/build", "bench/queries"], check=True, stdout=sys.stderr)
    figures = []
    with tempfile.TemporaryDirectory() as folder:
        init = Path(folder, "init")
        init.write_text(INIT.format(path=output(TREE / "tools/unpacked") + ":/usr/sbin:/usr/bin", build=BUILD, script=SCRIPT,
                                    modules=package / "usr/lib/uml/modules", python=sys.executable,
                                    words=" ".join(map(str, sizes))))
        init.chmod(0o755)
        words = ["taskset", "--cpu-list", str(max(os.sched_getaffinity(0))), f"{package}/usr/bin/linux.uml", "mem=2G", "ro",
                 "rootfstype=hostfs", "rootflags=/", "quiet", "con=null", "con0=null,fd:1", f"uml_dir={folder}", f"init={init}"]
        with subprocess.Popen(words, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, text=True,
                              start_new_session=True) as machine:
            for line in machine.stdout or ():
                print(line, end="", file=sys.stderr)
                if line.startswith("figure "):
                    figures.append(json.loads(line.removeprefix("figure ")))
    if len(figures) != len(sizes) * len(BITS) * ROUNDS:
        sys.exit("table-packets: the run has failed")
    return figures


def main() -> None:
    if not all(word.isdigit() for word in sys.argv[1:]):
        sys.exit(__doc__)
    sizes = sorted(map(int, sys.argv[1:])) or [37_000, 217_000]
    if os.environ.get("SLUICE_IN_GUEST"):
        guest(sizes)
        return
    figures = boot(sizes)
    print("| conn_tab_bits |", " | ".join(map(str, BITS)), "|\n|" + " --- |" * (len(BITS) + 1))
    for entries in sizes:
        for column, flow in (2, "an open"), (3, "a new"):
            times = [statistics.median(row[column] for row in figures if row[:2] == [entries, bits]) for bits in BITS]
            print(f"| {entries:,} entries, packet of {flow} flow |", " | ".join(f"{each / times[0]:.2f}" for each in times), "|")


if __name__ == "__main__":
    main()
