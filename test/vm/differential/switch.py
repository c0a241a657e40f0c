#!/usr/bin/python3 -B
"""What works before a switch or an upgrade works after it, a minute later, and after a reboot. The only exceptions are the rows
under "What else a switch changes" in docs/services.md. table.py has the set-ups and conversations.

    switch.py [ORACLE…] [SET-UP…]    as root on a kernel with IPVS; SLUICE names the program

An oracle is what runs before. sluice gets the same options.
    ipvs, nftables           the kube-proxy in the folder KUBERNETES, in that mode
    release, release-ipvs    the sluice that RELEASED names, without a mode and with that one. It comes back in the end"""
import contextlib
import os
import sys
import tempfile
import time

import differences
import network
import pauses
import rig
import talks
from table import SETUPS

ORACLES = {"ipvs": "--proxy-mode ipvs", "nftables": "--proxy-mode nftables", "release": "", "release-ipvs": "--proxy-mode ipvs"}
LEFTOVERS = os.path.join(os.path.dirname(os.path.realpath(__file__)), "../../../deploy/kube-proxy-leftovers")
OPEN = [talks.Case(talks.idle, 0, way, protocol, family, client, "here") for way in ("cluster-ip", "node-port", "balancer")
        for protocol in ("tcp", "udp") for family in network.FAMILIES for client in ("outside", "pod", "node")]
MINUTE_S = 60


@contextlib.contextmanager
def booted(setup):
    with tempfile.TemporaryDirectory() as folder:
        net = network.Network(folder)
        try:
            setup.prepare(net)
            net.api.put(*network.objects())
            yield net
        finally:
            net.stop()


def start_sluice(net, options, program=None):
    net.launch(options, program)
    net.await_served()
    time.sleep(3)


def converse(net, cases):
    """What works, by case."""
    paused = [case for case in cases if case.talk is pauses.pause]
    results = {case: talks.result(net, case, False) for case in cases if case not in paused}
    worked = {case: set() if result.startswith(("fails", "refused")) else {result} for case, result in results.items()}
    return {**worked, **(pauses.pause(net, paused) if paused else {})}


def go_on(lines):
    return {line.case: line.speak("client") for line in lines}


class Comparison:
    def __init__(self, oracle, name):
        self.oracle, self.name, self.setup = oracle, name, SETUPS[name]
        self.is_release = oracle.startswith("release")
        self.options = f"{ORACLES[oracle]} {self.setup.options}"
        self.changes = differences.changes(oracle, name)
        self.before, self.needed = {}, set()  # needed: the titles of those changes that have excused a loss

    def is_excused(self, case):
        titles = {title for title, row in self.changes.items() if row.excuses(case)}
        self.needed |= titles
        return titles or self.oracle == "nftables" and differences.is_excused(case, differences.FROM_KUBE_PROXY)

    def losses(self, when, results):
        for case, now in results.items():
            if (lost := self.before[case] - now) and not self.is_excused(case):
                yield "%s: %s: no longer %s%s" % (when, talks.describe(case), sorted(lost), f", but {now}" * bool(now))

    def wrong_rows(self, status):
        for title, row in self.changes.items():
            if title not in self.needed:
                yield f'the row "{title}" is out of date'
            elif row.status and row.status not in status:
                yield f'status does not name the row "{title}": {status[:1000]}'

    def start_oracle(self, net):
        if not self.is_release:
            net.launch_kube_proxy(os.environ["KUBERNETES"] + "/kube-proxy", self.options)
        else:
            start_sluice(net, self.options, os.environ["RELEASED"])

    def switch(self, net):
        self.start_oracle(net)
        self.before = converse(net, self.setup.cases)
        lines = [pauses.Line(net, case) for case in OPEN]
        self.before.update(go_on(lines))
        assert any(self.before.values()), "nothing works with the oracle"
        start_sluice(net, self.options)
        if not self.is_release:
            rig.run(f"{sys.executable} -B {LEFTOVERS} --remove")
        yield from self.losses("open at the switch", go_on(lines))
        short = [case for case in self.setup.cases if case.talk is not pauses.pause]
        yield from self.losses("at once", converse(net, short))
        time.sleep(MINUTE_S)
        yield from self.losses("open a minute later", go_on(lines))
        yield from self.losses("a minute later", converse(net, self.setup.cases))
        yield from self.wrong_rows(net.sluice.says("status"))
        if self.is_release and short:  # after long pauses, the open ones have expired
            self.start_oracle(net)
            yield from self.losses("open at the roll-back", go_on(lines))

    def complaints(self):
        with booted(self.setup) as net:
            yield from self.switch(net)
        with booted(self.setup) as net:
            start_sluice(net, self.options)
            yield from self.losses("after a reboot", converse(net, self.setup.cases))


def passes(name):
    return rig.report(name, Comparison(*name.split(": ")).complaints())


def main():
    words = set(sys.argv[1:])
    if not words <= {*ORACLES, *SETUPS}:
        print(__doc__, "\nThe set-ups:", *SETUPS, file=sys.stderr)
        return 2
    oracles, setups = ([name for name in names if name in words] or list(names) for names in (ORACLES, SETUPS))
    return rig.summary([rig.apart(passes, f"{oracle}: {setup}") for oracle in oracles for setup in setups])


if __name__ == "__main__":
    sys.exit(main())
