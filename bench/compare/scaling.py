#!/usr/bin/env python3
"""Counts the instructions of the busiest of 1, 2, 4 and 8 active directors for the same traffic, and prints a table in Markdown.

It needs root, and Linux 5.14 in the virtual machine. bench/README.md has the method. The environment is as for bench/packets."""
import argparse
import sys

sys.dont_write_bytecode = True
from directors import boot
from main import prepare, version


def main() -> None:
    argparse.ArgumentParser(prog="bench/scaling", description=__doc__).parse_args()
    program = prepare({"sluice"})["sluice"]
    print(version("sluice", program), flush=True)
    boot("scaling_guest.py", program)


if __name__ == "__main__":
    main()
