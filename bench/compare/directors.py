#!/usr/bin/env python3
"""Counts the instructions and the memory that a director adds, with keepalived and with sluice, and prints a table in Markdown.

It needs root. The environment is as for bench/packets."""
import argparse
import os
import subprocess
import sys

sys.dont_write_bytecode = True
from main import HERE, TREE, output, prepare, version
from packets import MACHINE


def boot(script: str, program: str, *options: str) -> None:
    """Replaces this process by a virtual machine that runs the script. options: for vm-run."""
    kernel = output(TREE / "tools/kernel-of", os.environ.get("SUITE", "bookworm"))
    os.execl(TREE / "tools/vm-run", "vm-run", *MACHINE, *options, "--kernel", kernel, "--", "env",
             "PATH=" + os.environ["PATH"], "SLUICE=" + program, sys.executable, "-B", HERE / script)


def main() -> None:
    argparse.ArgumentParser(prog="bench/directors", description=__doc__).parse_args()
    subprocess.run([TREE / "tools/install-deps", "kernels"], check=True, stdout=sys.stderr)
    program = prepare({"sluice"})["sluice"]
    peer = subprocess.check_output(["keepalived", "--version"], stderr=subprocess.STDOUT, text=True).split()[1]
    print(f"{version('sluice', program)}; keepalived {peer}", flush=True)
    boot("directors_guest.py", program, "--append", "slab_nomerge")  # merged caches would hide whose the memory is


if __name__ == "__main__":
    main()
