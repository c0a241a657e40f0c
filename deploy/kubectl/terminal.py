"""What the plug-in prints. Text from the cluster stays text."""
from __future__ import annotations

import re
import sys
from typing import Sequence, TextIO

NAMES_SHOWN = 5


def say(text: str = "", to: TextIO | None = None) -> None:
    progress("")
    print(re.sub("[\x00-\x08\x0b-\x1f\x7f-\x9f]", "?", text), file=to or sys.stdout, flush=True)


def progress(text: str) -> None:
    """A line on the terminal that the next output replaces."""
    if sys.stderr.isatty():
        print("\r\033[K" + text, end="", file=sys.stderr, flush=True)


def count(n: int, thing: str) -> str:
    return f"{n} {thing}" + "s" * (n != 1)


def names(nodes: Sequence[str]) -> str:
    more = len(nodes) - NAMES_SHOWN
    return ", ".join(nodes) if more < 2 else f"{', '.join(nodes[:NAMES_SHOWN])} and {more} more"


def listing(head: str, lines: Sequence[str]) -> str:
    return "\n".join([head, *lines]).replace("\n", "\n  ")
