"""What take-over and hand-back share: their options, the order of the nodes, and what is said of those that are not done."""
from __future__ import annotations

import argparse
import sys
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from typing import Callable

from errand import INTERRUPTED
from kubectl import Failure, Json
from node_move import PRINTING, NodeMove
from proxies import Proxies
from terminal import names, say


def positive(text: str) -> int:
    if not text.isdecimal() or not int(text):
        raise argparse.ArgumentTypeError(f"{text} is not a whole number of 1 or more")
    return int(text)


def add_options(parser: argparse.ArgumentParser) -> None:
    parser.add_argument("nodes", nargs="*", metavar="NODE", help="only these nodes")
    parser.add_argument("--dry-run", action="store_true", help="say what would happen on each node, and switch none")
    parser.add_argument("--parallel", type=positive, default=1, metavar="N", help="after the first node, N at a time (1)")
    parser.add_argument("--timeout", type=positive, default=180, metavar="SECONDS", help="for each step on a node (180)")
    parser.add_argument("--kube-proxy", action="append", default=[], metavar="NAME",
                        help="a DaemonSet of kube-proxy in kube-system; may be repeated (default: all that run that program)")


class Round:
    """One pass over the nodes that need it, or that the user has named. Those that a run has left unfinished come first."""

    def __init__(self, proxies: Proxies, options: argparse.Namespace, needs_it: Callable[[str], bool],
                 is_up: Callable[[Json], bool]) -> None:
        self.proxies, self.options = proxies, options
        unknown = [node for node in options.nodes if node not in proxies.nodes]
        if unknown:
            raise Failure(f"there is no node {names(unknown)}", 2)
        chosen: list[str] = list(dict.fromkeys(options.nodes)) or sorted(filter(needs_it, proxies.nodes))
        chosen.sort(key=lambda node: not proxies.moving(node))
        self.down = [node for node in chosen if not is_up(proxies.nodes[node])]
        self.nodes = [node for node in chosen if node not in self.down]  # one that leaves the cluster is taken out
        self.done: list[str] = []
        self.stopped = threading.Event()

    def attempt(self, move: NodeMove, step: Callable[[NodeMove], None]) -> bool:
        """False: the node has left the cluster."""
        try:
            if self.proxies.has_left(move.node):
                return False
            step(move)
        except Failure:
            if not self.proxies.has_left(move.node):
                raise
            return False
        return True

    def visit(self, node: str, step: Callable[[NodeMove], None]) -> None:
        if INTERRUPTED.is_set() or (self.stopped.is_set() and not self.options.dry_run):
            return
        move, start = NodeMove(self.proxies, self.options, node), time.monotonic()
        try:
            exists = self.attempt(move, step)
        except BaseException as error:
            self.stopped.set()
            if not isinstance(error, Failure) or INTERRUPTED.is_set():
                raise
            with PRINTING:
                say(f"{node}: {error}", sys.stderr)
            return
        if not exists:
            self.nodes.remove(node)
            move.tell("has left the cluster")
            return
        self.done.append(node)
        if not self.options.dry_run:
            move.tell(f"done in {time.monotonic() - start:.0f} s ({len(self.done)} of {len(self.nodes)})")

    def run(self, step: Callable[[NodeMove], None]) -> None:
        """The first node goes alone. After a failure no further node is begun, except in a dry run."""
        waiting = list(self.nodes)
        with ThreadPoolExecutor(self.options.parallel) as pool:
            try:
                while waiting and not self.done and not self.stopped.is_set():
                    pool.submit(self.visit, waiting.pop(0), step).result()
                list(pool.map(lambda node: self.visit(node, step), waiting))
            except KeyboardInterrupt:
                INTERRUPTED.set()
                say("interrupted. Run the command again: a node may be switched but not yet checked and cleaned up.", sys.stderr)
                raise

    def failed(self) -> list[str]:
        """With those that were not begun."""
        return [node for node in self.nodes if node not in self.done]

    def conclude(self) -> int:
        """Returns the exit code."""
        down = [node for node in self.down if not self.proxies.has_left(node)]
        if down:
            say(f"not ready, and left as they are: {names(down)}. Run the command again when they are back, or deleted.",
                sys.stderr)
        if self.failed() and self.options.dry_run:
            say(f"would stop at: {names(self.failed())}", sys.stderr)
        elif self.failed():
            say(f"stopped. Not done: {names(self.failed())}. Run it again to continue.", sys.stderr)
        if self.options.dry_run:
            say("This was a dry run: no node was switched.")
        return int(bool(down or self.failed()))
