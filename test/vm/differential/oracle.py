#!/usr/bin/python3 -B
"""Compares sluice with kube-proxy in nftables mode. Each difference has to be a row of a table in docs/services.md, each row has
to be a difference, and `sluice doctor` has to name it where the row says so.

    oracle.py [-q] [TALK…]    as root on a kernel with IPVS; SLUICE names the program

kube-proxy's results come from kube-proxy.txt. With KUBERNETES=FOLDER, the kube-proxy there runs first, and has to give the same
results; --record writes them instead. doctor and plan are then also asked beside it, as before a take-over."""
import argparse
import json
import os
import sys
import tempfile
import time

import compare
import differences
import habits
import network
import rig
import talks
from differences import FROM_KUBE_PROXY, SHARED
from table import HARMLESS, NOT_BOUND, sources

FOLDER = os.path.dirname(os.path.realpath(__file__))
RECORD = os.path.join(FOLDER, "kube-proxy.txt")
LOOK_S = 2.1  # the daemon looks at the node again if it is asked after that time


def all_cases():
    examples = [case for table in (FROM_KUBE_PROXY, SHARED) for row in table.values() for case in row.examples]
    half_closed = talks.Case(talks.half_close, ("client", 70), "cluster-ip", "tcp", 4, "pod", "here")
    return sources() + NOT_BOUND + HARMLESS + examples + [half_closed]


class KubeProxyNetwork(network.Network):
    def start(self, program):
        self.api.put(*network.objects())
        self.launch_kube_proxy(program, "--proxy-mode nftables")

    def await_served(self):
        """kube-proxy does not react when the node loses an address, so its rules are still there."""


def ask_doctor(net):
    time.sleep(LOOK_S)
    checks = json.loads(net.sluice.command("doctor --output=json").stdout)["checks"]
    return ["%(level)s: %(subject)s: %(found)s" % check for check in checks if check["level"] != "ok"]


def wrong_doctor(net, case, usual):
    """usual: what it says without the case's settings."""
    words = next((row.doctor for row in FROM_KUBE_PROXY.values() if case in row.examples), None)
    if case.talk is habits.early_demux and isinstance(net, KubeProxyNetwork):
        return None  # sluice has yet to change the setting
    if not words and case not in HARMLESS + NOT_BOUND * (not isinstance(net, KubeProxyNetwork)):
        return None
    said = [line for line in ask_doctor(net) if line not in usual]
    if case.talk in (habits.policy_routing, habits.ipsec) and isinstance(net, KubeProxyNetwork):  # only plan knows the backends
        said.append(net.sluice.says(f"plan {net.api.options} {network.OPTIONS} --output=json"))
    if words and not any(words in line for line in said):
        return "doctor does not say \"%s\", but %s" % (words, said)
    return not words and any(line.startswith("problem") or "this nat rule" in line for line in said) and "doctor says %s" % said


def results(net, cases, with_doctor, complaints):
    usual = ask_doctor(net) if with_doctor else []
    complaints += ["doctor says " + line for line in usual if line.startswith("problem")]
    for case in cases:
        with talks.Talk(net, case, False) as t:
            result = t.result()
            if with_doctor and (text := wrong_doctor(net, case, usual)):
                complaints.append("%s: %s" % (talks.describe(case), text))
        yield talks.describe(case), "fails" if result.startswith("fails") else result


def try_out(kind, argument, cases, with_doctor):
    """Returns the results by the description of their case, and what is wrong with doctor."""
    with tempfile.TemporaryDirectory() as directory:
        net, complaints = kind(directory), []
        try:
            net.start(argument)
            return dict(results(net, cases, with_doctor, complaints)), complaints
        finally:
            net.stop()


def read_record():
    with open(RECORD) as f:
        return dict(line.rstrip("\n").split(" => ") for line in f if not line.startswith("#"))


def write_record(program, theirs):
    version = network.run(program + " --version").split()[-1]
    with open(RECORD, "w") as f:
        f.write("# kube-proxy %s in nftables mode, on Linux %s. Written by oracle.py --record.\n" % (version, os.uname().release))
        f.writelines("%s => %s\n" % row for row in theirs.items())


def wrong_results(cases, ours, theirs, mode):
    for case in cases:
        name = talks.describe(case)
        if ours[name] != theirs.get(name) and not differences.is_excused(case, FROM_KUBE_PROXY):
            yield "%s: with sluice \"%s\", with kube-proxy \"%s\"" % (name, ours[name], theirs.get(name, "not recorded"))
        elif case in HARMLESS and ours[name] in ("fails", "refused"):
            yield "%s: with both \"%s\"" % (name, ours[name])
    for title, row in {**FROM_KUBE_PROXY, **SHARED}.items() if mode == "default" else ():
        for name in filter(ours.get, map(talks.describe, row.examples)):
            if ours[name] != "fails" if title in SHARED else ours[name] == theirs.get(name):
                yield "the row \"%s\" is out of date: %s: with both \"%s\"" % (title, name, ours[name])


def passes(cases, options):
    yield rig.report("the tables of the docs", differences.wrong_docs())
    if "KUBERNETES" in os.environ:
        program = os.environ["KUBERNETES"] + "/kube-proxy"
        theirs, complaints = try_out(KubeProxyNetwork, program, cases, not options.quick)
        if options.record:
            write_record(program, theirs)
        yield rig.report("kube-proxy does as recorded", ["%s => %s" % row for row in theirs.items() - read_record().items()])
        yield rig.report("doctor before a take-over", complaints)
    for mode in ["default"] if options.quick else compare.MODES:
        some = [case for case in cases if mode == "default" or not differences.is_excused(case, FROM_KUBE_PROXY, SHARED)]
        some = [case for case in some if mode != "route" or case not in NOT_BOUND]
        with_doctor = mode == "default" and not options.quick
        ours, complaints = try_out(network.Network, compare.MODES[mode], some, with_doctor)
        yield rig.report("%d cases, %s mode" % (len(some), mode), wrong_results(some, ours, read_record(), mode))
        if with_doctor:
            yield rig.report("doctor while sluice runs", complaints)


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("-q", dest="quick", action="store_true", help="only what the server sees, in one bind mode")
    parser.add_argument("--record", action="store_true")
    parser.add_argument("names", nargs="*", metavar="TALK")
    options = parser.parse_args()
    cases = [c for c in (sources() if options.quick else all_cases()) if c.talk.__name__ in options.names or not options.names]
    if not set(options.names) <= {case.talk.__name__ for case in cases}:
        parser.error("the talks are " + ", ".join(dict.fromkeys(case.talk.__name__ for case in all_cases())))
    if options.record and (options.quick or options.names or "KUBERNETES" not in os.environ):
        parser.error("--record needs KUBERNETES, and all cases")
    verdicts = list(passes(cases, options))
    return rig.summary(verdicts)


if __name__ == "__main__":
    sys.exit(main())
