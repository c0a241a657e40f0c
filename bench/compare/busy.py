#!/usr/bin/env python3
"""Measures a busy node with sluice and with kube-proxy, in real time on user-mode Linux, and prints a table in Markdown.

It needs root. All figures but ratios and counts need an idle machine. bench/README.md describes the load.
The environment is as for bench/proxies, but SUITE is sid."""
import argparse
import json
import os
import socket
import subprocess
import sys
import tempfile
from typing import Any

sys.dont_write_bytecode = True
import layout
import results
import rig
from api import Api
from main import BUILD, HERE, TREE, etcd, of_kubernetes, output, prepare, say, version
from results import MIB, Row

OUT = TREE / "out/busy"
MEMORY_MB, DEVICE = 8192, "node"
SILENCE = 1200  # seconds after which the guest counts as hung
TITLES = {"nftables": "nftables mode", "sluice": "sluice", "sluice-small": "sluice, small table",
          "sluice-udp": "sluice, other UDP", "sluice-small-udp": "sluice, small table, other UDP", "ipvs": "IPVS mode"}
RATIOS = {"packet": "a packet of an open flow, times its control (quartiles)", "first_packet": "… of a new flow"}
ROWS = [Row("packet", "a packet of an open flow, µs", 1e3),
        Row("packet_control", "… its control, without a proxy", 1e3),
        Row("first_packet", "a packet of a new flow, µs", 1e3),
        Row("first_packet_control", "… its control", 1e3),
        Row("switch", "from a change to the new backend, before the load, ms", 0.001),
        Row("flows", "flows that the kernel holds, thousands", 1e3),
        Row("flow_memory", "… their memory, MiB", MIB),
        Row("failed", "failed connections", 1),
        Row("lost", "lost queries", 1),
        Row("cpu", "CPU of the proxy, %", 0.01),
        Row("machine_cpu", "CPU of the machine, with the clients, %", 0.01),
        Row("stall", "slowest answer of the proxy, ms", 0.001),
        Row("memory", "memory of the process, MiB", MIB)]


def follow(name: str, guest: socket.socket, api: Api) -> dict[str, float]:
    guest.settimeout(SILENCE)
    for message in map(json.loads, guest.makefile()):
        if "figures" in message:
            say(f"{name}: {message['figures']}")
            return dict(message["figures"])
        if "order" in message:
            api.obey(message["order"], message["number"])
        else:
            say(f"{name}: {message['progress']}")
    sys.exit(f"busy: the run with {name} has failed: see {OUT}/logs")


def boot(job: dict[str, Any], kernel: str, api: Api) -> dict[str, float]:
    name = job["proxy"]
    with socket.create_server((layout.HOST, 0)) as server, open(OUT / f"logs/{name}-machine.log", "w") as log:
        server.settimeout(300)
        job = {**job, "port": server.getsockname()[1], "log": f"{OUT}/logs/{name}.log"}
        with subprocess.Popen(["setpriv", "--pdeathsig", "KILL", "unshare", "--pid", "--fork", "--kill-child", "--mount-proc",
                               "taskset", "--cpu-list", str(max(os.sched_getaffinity(0))),  # or system calls wait for another CPU
                               "timeout", "--foreground", "2h", TREE / "test/cluster/machine", kernel, DEVICE,
                               sys.executable, "-B", HERE / "busy_guest.py", json.dumps(job)],
                              env={**os.environ, "CLUSTER": str(OUT), "MEMORY": str(MEMORY_MB)}, start_new_session=True,
                              stdin=subprocess.DEVNULL, stdout=log, stderr=log) as machine:
            try:
                return follow(name, server.accept()[0], api)
            finally:
                machine.kill()


def measure_all(args: argparse.Namespace) -> dict[str, dict[str, float]]:
    subprocess.run([TREE / "tools/install-deps", "cluster"], check=True, stdout=sys.stderr)
    os.environ["KUBERNETES"] = os.environ.get("KUBERNETES") or output(TREE / "tools/conda-get", "kubernetes")
    programs = prepare({proxy.partition(":")[0].partition("-")[0] for proxy in args.proxies})
    kernel = output(TREE / "test/cluster/kernel", os.environ.get("SUITE", "sid"))
    (OUT / "logs").mkdir(parents=True, exist_ok=True)
    rig.Namespace.new().ip(["link set lo up", f"tuntap add {DEVICE} mode tap", f"address add {layout.HOST}/24 dev {DEVICE}",
                            f"link set {DEVICE} up"])
    figures = {}
    with tempfile.TemporaryDirectory(prefix="sluice-busy.") as scratch:
        api = Api(scratch, etcd(), of_kubernetes("kube-apiserver"))
        try:
            api.start(args.services, OUT, say, "--bind-address=0.0.0.0")  # of this private network namespace
            api.add_dns()
            for proxy in args.proxies:
                column, _, options = proxy.partition(":")
                name, *variants = column.split("-")
                api.set_udp_service("udp" in variants)
                say(version(name, programs[name]))
                figures[proxy] = boot({"proxy": name, "program": programs[name], "options": options.split(),
                                       "small_table": "small" in variants, "other_udp": "udp" in variants,
                                       "services": args.services,
                                       "api_port": api.port, "kubeconfig": api.kubeconfig,
                                       "bench": str(BUILD / "bench")}, kernel, api)
                api.undo()
                rig.run(f"ip neighbour flush dev {DEVICE}")
        finally:
            api.stop()
    return figures


def ratio(figure: str, values: dict[str, float]) -> str:
    return f"{values[figure + '_ratio']:.2f} ({values[figure + '_low']:.2f}–{values[figure + '_high']:.2f})"


def main() -> None:
    parser = argparse.ArgumentParser(prog="bench/busy", description=__doc__)
    parser.add_argument("proxies", nargs="*", metavar="PROXY[:OPTIONS]", default=list(TITLES),
                        help=f"{', '.join(TITLES)} (default: all). small: with the kernel's default connection table; "
                        "udp: the node also uses a UDP Service beside DNS")
    parser.add_argument("--services", type=int, default=1000, metavar="N", help="default: 1000")
    args = parser.parse_args()
    if not {proxy.partition(":")[0] for proxy in args.proxies} <= set(TITLES):
        parser.error("a proxy is one of " + ", ".join(TITLES))
    if not 200 <= args.services <= layout.MOST:
        parser.error(f"it needs 200 to {layout.MOST} Services")
    figures = measure_all(args)
    titles = [TITLES.get(proxy, proxy) for proxy in figures]
    print(f"| {args.services:,} Services | {' | '.join(titles)} |")
    print("|" + " --- |" * (len(titles) + 1))
    for figure, title in RATIOS.items():
        print(f"| {title} | {' | '.join(ratio(figure, values) for values in figures.values())} |")
    for row in ROWS:
        print(results.line(row.title, {proxy: values[row.figure] / row.unit for proxy, values in figures.items()}))


if __name__ == "__main__":
    main()
