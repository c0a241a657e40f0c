#!/usr/bin/env python3
"""The kubectl plug-in: its table of commands. A command has a function that adds its options, and one that runs it."""
from __future__ import annotations

import argparse
import os
import sys

sys.dont_write_bytecode = True  # a checkout stays clean

import hand_back  # noqa: E402
import take_over  # noqa: E402
import views  # noqa: E402
from kubectl import Failure, Kubectl, add_options  # noqa: E402
from terminal import say  # noqa: E402

# The words that argparse does not know are in options.more; only a command that sets passes_on may have any.
COMMANDS = {
    "status": ("what is wrong, and which nodes differ in their backends", views.add_status_options, views.run),
    "why": ("where a client's connection to a Service ends on each node, and what to do", views.add_why_options, views.run),
    "drains": ("which backends drain, and on which nodes", views.add_options, views.run),
    "doctor": ("what prevents connections to Services on each node, and how to fix it", views.add_options, views.run),
    "take-over": ("replace kube-proxy with sluice, node by node", take_over.add_options, take_over.run),
    "hand-back": ("give the nodes back to kube-proxy, node by node", hand_back.add_options, hand_back.run),
}
OF_ONE_NODE = ("config", "drain", "history", "traffic", "undrain", "version", "wait")


def main() -> int:
    parser = argparse.ArgumentParser(prog="kubectl sluice", allow_abbrev=False,
                                     description="sluice on all nodes of a cluster. Uses kubectl, with your rights.")
    commands = parser.add_subparsers(dest="command", metavar="COMMAND")
    for name, (brief, add_own_options, run) in COMMANDS.items():
        command = commands.add_parser(name, help=brief, description=brief, allow_abbrev=False)
        command.set_defaults(run=run, passes_on=False)
        add_own_options(command)
        add_options(command)
    if sys.argv[1:] and sys.argv[1] in OF_ONE_NODE:
        say(f"kubectl sluice: `{sys.argv[1]}` works on one node: kubectl -n kube-system exec POD -- sluice {sys.argv[1]}",
            sys.stderr)
        return 2
    options, more = parser.parse_known_args()
    if not options.command:
        parser.print_help(sys.stderr)
        return 2
    if more and not options.passes_on:
        parser.error("unknown arguments: " + " ".join(more))
    options.more = more
    try:
        return int(options.run(Kubectl(options), options))
    except Failure as failure:
        say(f"kubectl sluice: {failure}", sys.stderr)
        return failure.code
    except KeyboardInterrupt:
        return 130
    except BrokenPipeError:  # as after `| head`
        os.dup2(os.open(os.devnull, os.O_WRONLY), sys.stdout.fileno())
        return 141


if __name__ == "__main__":
    sys.exit(main())
