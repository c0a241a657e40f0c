#!/usr/bin/python3 -B
"""Plays each world twice, with the second try on and off, and compares what clients and servers saw. judge.py has the rules.

Needs root, IPVS, and the clock of `tools/vm-run --skip-idle`. SLUICE names the program. If RELEASED names the previous
release, each world is played with that too, and no more attempts may fail now."""
import argparse
import os
import pickle
import re
import sys
import tempfile
import time
import traceback

import chance
import judge
import network
import rig
from draw import Draw
from named import NAMED
from play import Play
from world import describe

ON = "on", None  # the mode and the program of the run that is judged


def play(world, mode, program):
    """The record, or a text that says why there is none."""
    with tempfile.TemporaryDirectory(dir="/run") as directory:
        net = None
        try:
            net = network.Network(world, directory)
            record = Play(world, net).run(mode, program)
            record.log = net.sluice.log()
            return record
        except Exception:
            return "%s: %s%s" % (mode, traceback.format_exc(), net.sluice.log()[-2000:] if net else "")
        finally:
            if net:
                net.sluice.kill()


def begin(world, mode, program):
    """In a process of its own, with which the namespaces end. Returns the pipe for the result."""
    result, sender = os.pipe()
    if os.fork() == 0:
        with open(sender, "wb") as f:
            pickle.dump(play(world, mode, program), f)
        os._exit(0)
    os.close(sender)
    return open(result, "rb")


def play_all(world, runs):
    records = [pickle.load(pipe) for pipe in [begin(world, *run) for run in runs]]
    for _ in runs:
        os.wait()
    return records


def more_failures(world, on, other, run, peer):
    """Yields complaints, and prints the counts that it has judged. run: how the other record was played."""
    suspects = [(n, play) for n, play in enumerate(judge.failures(world, on, other)) if chance.is_suspicious(play)]
    replays = []
    for _ in range(chance.REPLAYS if suspects else 0):
        records = play_all(world, [ON, run])
        if broken := [record for record in records if isinstance(record, str)]:
            yield from broken
            return
        replays.append(list(judge.failures(world, *records)))
    for n, first in suspects:
        plays = [replay[n] for replay in replays]
        counts = "%s: %d fail, and %d %s; in further plays %s" % (
            first.what, first.ours, first.theirs, peer, ", ".join("%d and %d" % (play.ours, play.theirs) for play in plays))
        if chance.is_worse(plays):
            yield "no more failures: " + counts
        else:
            print("     by chance: " + counts)


def passes(name, world, verbosity):
    peers = {"without the second try": ("off", None)}
    if "RELEASED" in os.environ:
        peers["with the previous release"] = "on", os.environ["RELEASED"]
    on, off, *released = records = play_all(world, [ON, *peers.values()])
    broken = [record for record in records if isinstance(record, str)]
    lines = wrong = broken or judge.complaints(world, on, off)
    if not broken:
        for (peer, run), other in zip(peers.items(), records[1:]):
            wrong.extend(more_failures(world, on, other, run, peer))
    head = "%s %s" % ("FAIL" if wrong else "ok  ", name)
    if not broken:
        failures = [sum(map(judge.failed, record.attempts.values())) for record in records]
        head += ": of %d attempts, %d fail with the second try and %d without" % (
            sum(map(len, on.attempts.values())), *failures[:2])
        if released:
            head += "; %d with the previous release" % failures[2]
    if wrong or verbosity:
        lines = [*lines, "-- the world: %d other nodes" % world.nodes, *map(describe, world.services + world.faults)]
        lines += [] if broken else ["-- the figures", *judge.figures(world, on, off)]
    if verbosity > 1 and not broken:
        lines += ["-- the log; the clients began at %s.%03d" % (time.strftime("%T", time.gmtime(on.zero)), on.zero % 1 * 1000),
                  *on.log.splitlines()]
    print(head, *lines, sep="\n     ", flush=True)
    return not wrong


def worlds(word):
    if word == "named" or word in NAMED:
        return [(name, world) for name, world in NAMED.items() if word in (name, "named")]
    if not (seeds := re.fullmatch(r"(\d+)(?:-(\d+))?", word)):
        raise argparse.ArgumentTypeError("%s is neither a world's name nor a seed; -l lists the names" % word)
    return [("seed %d" % seed, Draw(seed).world()) for seed in range(int(seeds[1]), int(seeds[2] or seeds[1]) + 1)]


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("-l", action="store_true", help="list the named worlds")
    parser.add_argument("-v", action="count", default=0, help="show the figures of worlds that pass too; twice: and sluice's log")
    parser.add_argument("worlds", nargs="*", type=worlds, metavar="WORLD",
                        help='a name, "named" (the default), a seed, or FIRST-LAST')
    options = parser.parse_args()
    if options.l:
        print(*NAMED, sep="\n")
        return 0
    network.prepare()
    results = [passes(name, world, options.v) for name, world in sum(options.worlds or [worlds("named")], [])]
    return rig.summary(results)


if __name__ == "__main__":
    sys.exit(main())
