#!/usr/bin/env python3
"""Counts the instructions and the memory that a director adds, with keepalived and with sluice, and prints a table in Markdown.

It needs root. The environment is as for bench/packets."""
import argparse
import os
import subprocess
import sys
from typing import Sequence

sys.dont_write_bytecode = True
from main import HERE, TREE, output, prepare, version
from packets import MACHINE


def boot(script: str, program: str, *options: str, arguments: Sequence[str] = ()) -> None:
    """Replaces this process by a virtual machine that runs the script. options: for vm-run. arguments: for the script."""
    kernel = output(TREE / "tools/kernel-of", os.environ.get("SUITE", "bookworm"))
    os.execl(TREE / "tools/vm-run", "vm-run", *MACHINE, *options, "--kernel", kernel, "--", "env",
             "PATH=" + os.environ["PATH"], "SLUICE=" + program, sys.executable, "-B", HERE / script, *arguments)


def main() -> None:
    parser = argparse.ArgumentParser(prog="bench/directors", description=__doc__)
    parser.add_argument("--beside-mark", action="store_true",
                        help="instead, measure what a Service pays if another one has a firewall mark with ports")
    arguments = ["--beside-mark"] * parser.parse_args().beside_mark
    subprocess.run([TREE / "tools/install-deps", "kernels"], check=True, stdout=sys.stderr)
    program = prepare({"sluice"})["sluice"]
    peer = subprocess.check_output(["keepalived", "--version"], stderr=subprocess.STDOUT, text=True).split()[1]
    print(f"{version('sluice', program)}; keepalived {peer}", flush=True)
    # Merged caches would hide whose the memory is.
    boot("directors_guest.py", program, "--append", "slab_nomerge", arguments=arguments)


if __name__ == "__main__":
    main()
