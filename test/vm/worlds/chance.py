"""Whether more attempts fail with one program than with another, although chance decides how many fail in a play.

One play can only raise a suspicion. Then both programs play REPLAYS times, and these plays alone decide."""
import math
from statistics import median
from typing import NamedTuple

from world import Service

REPLAYS = 5


class Failures(NamedTuple):
    """Of some clients during a period, in one play of each program."""
    what: str
    service: Service
    ours: int
    theirs: int
    excused: int = 0  # so many of ours may fail in any case


def noise(service, count):
    """Chance decides which attempts meet a failed backend, and whose. In an overload, it also decides how many fail."""
    return 1 + (2 if len(service.clients) == 1 else 3) * math.sqrt(count) + (3 + count / 4 if service.capacity else 0)


def is_suspicious(play):
    """Equal programs with few failures are suspected in up to a tenth of their plays."""
    return play.ours > max(play.theirs + noise(play.service, play.theirs), play.excused)


def is_worse(plays):
    """The bound for the medians comes from both counts. It would hide a few failures, so these count if each play has them."""
    ours, theirs = [play.ours for play in plays], [play.theirs for play in plays]
    if median(ours) <= median(play.excused for play in plays):
        return False
    if min(ours) > max(theirs):
        return True
    bound = noise(plays[0].service, (median(ours) + median(theirs)) / 2)
    spread = max(theirs) - min(theirs)  # failures that come in bursts vary more than noise() knows
    return median(ours) > median(theirs) + max(bound, spread)
