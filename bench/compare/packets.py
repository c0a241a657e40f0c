#!/usr/bin/env python3
"""Counts the instructions that each proxy adds to a round trip and to a connection, and prints two tables in Markdown.

It needs root. A proxy is sluice, release (the previous one), or kube-proxy's mode nftables or ipvs; options may follow a colon.
bench/README.md describes the rig. The environment is as for bench/proxies."""
import argparse
import json
import os
import sys

sys.dont_write_bytecode = True
from main import HERE, TREE, output, prepare, version
from results import TITLES

# The clock skips the waits for a proxy. main.py explains the processor.
MACHINE = ["--skip-idle", "--cpu", "max,-erms,-fsrm", "--mem", "2048", "--timeout", "0"]


def arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="bench/packets", description=__doc__, formatter_class=argparse.RawTextHelpFormatter)
    parser.add_argument("proxies", nargs="*", metavar="PROXY[:OPTIONS]", help="default: all; kube-proxy only with KUBERNETES",
                        default=["nftables", "ipvs"] * bool(os.environ.get("KUBERNETES")) + ["release", "sluice"])
    parser.add_argument("--services", type=int, default=100, help="other Services, with 10 endpoints each; default: 100")
    parser.add_argument("--runs", type=int, default=3, help="of each proxy, on a new node; the median counts. Default: 3")
    args = parser.parse_args()
    for name in {proxy.partition(":")[0] for proxy in args.proxies} - {*TITLES, "release"}:
        parser.error(f"unknown proxy {name}: use sluice, release, nftables or ipvs")
    if args.runs < 1 or args.services < 0:
        parser.error("--runs has to be positive, and --services not negative")
    return args


def main() -> None:
    args = arguments()
    names = {proxy.partition(":")[0] for proxy in args.proxies}
    programs, titles = prepare(names - {"release"}), dict(TITLES)
    if "release" in names:
        programs["release"] = output(TREE / "tools/released")
        titles["release"] = version("sluice", programs["release"])
    columns = [{"title": titles[name] + (f" `{options}`" if options else ""), "program": programs[name],
                "mode": name if name in ("nftables", "ipvs") else "", "options": options}
               for name, _, options in (proxy.partition(":") for proxy in args.proxies)]
    print("; ".join(sorted(version(name, programs[name]) for name in names - {"release"})), flush=True)
    kernel = output(TREE / "tools/kernel-of", os.environ.get("SUITE", "bookworm"))
    os.execl(TREE / "tools/vm-run", "vm-run", *MACHINE, "--kernel", kernel, "--", "env", "PATH=" + os.environ["PATH"],
             sys.executable, "-B", HERE / "packets_guest.py",
             json.dumps({"columns": columns, "services": args.services, "runs": args.runs}))


if __name__ == "__main__":
    main()
