#!/usr/bin/python3 -B
"""How often chance.py calls a program worse, if failures are drawn with a known mean. Needs no kernel."""
import math
import random
import sys
from types import SimpleNamespace

import chance
import rig

SERVICES = [SimpleNamespace(clients=[None] * n, capacity=0) for n in (1, 2)]


def poisson(rng, mean):
    count, product = 0, rng.random()
    while product > math.exp(-mean):
        count, product = count + 1, product * rng.random()
    return count


def share_of_complaints(service, ours, theirs, comparisons):
    """ours, theirs: draw the failures of a play."""
    rng = random.Random(1)

    def play():
        return chance.Failures("", service, ours(rng), theirs(rng))

    return sum(chance.is_suspicious(play()) and chance.is_worse([play() for _ in range(chance.REPLAYS)])
               for _ in range(comparisons)) / comparisons


def in_bursts(mean, size):
    return lambda rng: size * poisson(rng, mean / size)


def equal_programs_pass():
    for burst, most in (1, 0.001), (3, 0.005):
        shares = [share_of_complaints(service, in_bursts(mean, burst), in_bursts(mean, burst), 20000)
                  for service in SERVICES for mean in (0.5, 1, 2, 4, 10, 30)]
        print(f"     in bursts of {burst}, up to {max(shares):.3%} of the comparisons fail")
        assert max(shares) < most, shares


def two_more_failures_in_each_play_are_found():
    assert all(share_of_complaints(service, lambda rng: 2, lambda rng: 0, 1) == 1 for service in SERVICES)


def thrice_the_failures_are_found():
    shares = [share_of_complaints(service, in_bursts(30, 1), in_bursts(10, 1), 1000) for service in SERVICES]
    assert min(shares) > 0.85, shares


CASES = rig.by_name(equal_programs_pass, two_more_failures_in_each_play_are_found, thrice_the_failures_are_found)
sys.exit(rig.main(__doc__, CASES, lambda name: rig.judge(name, CASES[name], str)))
