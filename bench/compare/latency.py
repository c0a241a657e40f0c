#!/usr/bin/env python3
"""Measures what the choice of a backend does to requests, with sluice and with kube-proxy, and prints a table in Markdown.

It needs root. A cell has the median of the seeds, and their range. bench/README.md describes the load.
The environment is as for bench/proxies."""
import argparse
import json
import os
import statistics
import subprocess
import sys
from pathlib import Path
from typing import Any

sys.dont_write_bytecode = True
from latency_load import CASES
from main import HERE, TREE, output, prepare, say, version
from results import TITLES

COLUMNS = ["nftables", "ipvs", "sluice", "sluice:lc", "sluice:sed", "sluice:nq"]
MODULE = "libnginx-mod-http-echo", "usr/lib/nginx/modules/ngx_http_echo_module.so"


def nginx_module() -> str:
    unpacked = Path(output(TREE / "tools/unpacked")).parent.joinpath(*MODULE)
    return str(unpacked) if unpacked.exists() else "/" + MODULE[1]


def measure(column: str, job: dict[str, Any], kernel: str) -> dict[str, list[float]]:
    """The figure of each seed, by case."""
    figures: dict[str, list[float]] = {name: [] for name in job["cases"]}
    with subprocess.Popen([TREE / "tools/vm-run", "--skip-idle", "--kernel", kernel, "--mem", "2048", "--timeout", "0", "--",
                           sys.executable, "-B", HERE / "latency_guest.py", json.dumps(job)],
                          stdout=subprocess.PIPE, text=True) as machine:
        for run in map(json.loads, machine.stdout or ()):
            say(f"{column}: {run['case']}, seed {run['seed']}: {run['figure']:.1f}")
            figures[run["case"]].append(run["figure"])
    if machine.returncode:
        sys.exit(f"requests: the run with {column} has failed")
    return figures


def title(column: str) -> str:
    name, _, scheduler = column.partition(":")
    return TITLES[name] + (f" `{scheduler}`" if scheduler else "")


def cell(figures: list[float], digits: int) -> str:
    return f"{statistics.median(figures):,.{digits}f} ({min(figures):,.{digits}f}–{max(figures):,.{digits}f})"


def arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="bench/requests", description=__doc__)
    parser.add_argument("columns", nargs="*", metavar="PROXY[:SCHEDULER]", default=COLUMNS, help="default: " + " ".join(COLUMNS))
    parser.add_argument("--cases", type=lambda text: text.split(","), default=list(CASES), help="default: " + ",".join(CASES))
    parser.add_argument("--seeds", type=int, default=3, metavar="N", help="default: 3")
    args = parser.parse_args()
    if not {column.partition(":")[0] for column in args.columns} <= set(TITLES):
        parser.error("a proxy is one of " + ", ".join(TITLES))
    if any(column.startswith("nftables:") for column in args.columns):
        parser.error("nftables mode has no scheduler")
    if not set(args.cases) <= set(CASES):
        parser.error("a case is one of " + ", ".join(CASES))
    if args.seeds < 1:
        parser.error("it needs at least one seed")
    return args


def main() -> None:
    args = arguments()
    os.environ["KUBERNETES"] = os.environ.get("KUBERNETES") or output(TREE / "tools/conda-get", "kubernetes")
    programs = prepare({column.partition(":")[0] for column in args.columns})
    kernel = output(TREE / "tools/kernel-of", os.environ.get("SUITE", "bookworm"))
    figures = {}
    for column in args.columns:
        name, _, scheduler = column.partition(":")
        say(version(name, programs[name]))
        figures[column] = measure(column, {"proxy": name, "program": programs[name], "scheduler": scheduler,
                                           "module": nginx_module(), "cases": args.cases, "seeds": args.seeds}, kernel)
    print(f"| | {' | '.join(map(title, figures))} |")
    print("|" + " --- |" * (len(figures) + 1))
    for name in args.cases:
        cells = (cell(column[name], 1 if CASES[name].counts_failures else 0) for column in figures.values())
        print(f"| {CASES[name].title} | {' | '.join(cells)} |")


if __name__ == "__main__":
    main()
