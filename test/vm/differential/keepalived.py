#!/usr/bin/python3 -B
"""What works on a director with keepalived works after the move to sluice, after the way back, and after a reboot.
Servers see the same source address, and open connections go on. The only exceptions are the rows under "What changes" in
docs/keepalived.md, and `sluice doctor` names each before the move.
director_table.py has the set-ups and conversations.

    keepalived.py [-l | -q | -m] [SET-UP…]    as root on a kernel with IPVS; SLUICE names the program"""
import contextlib
import os
import re
import sys
import tempfile

import director_talks as talks
import rig
from director_network import OUTSIDE, PORT, Network, address, virtual_servers
from director_table import CHANGES, SETUPS, UNTRIED

DOCS = os.path.join(os.path.dirname(os.path.realpath(__file__)), "../../../docs/keepalived.md")


@contextlib.contextmanager
def booted(setup):
    with tempfile.TemporaryDirectory() as folder:
        net = Network(folder, virtual_servers(setup.methods))
        try:
            net.tracking = setup.tracking
            setup.prepare(net)
            yield net
        finally:
            net.stop()


def go_on(lines):
    return {line.case: line.speak() for line in lines}


class Comparison:
    def __init__(self, setup):
        self.setup = setup
        self.before, self.needed = {}, set()  # needed: the titles of those changes that have excused a loss

    def losses(self, when, results):
        for case, now in results.items():
            if not (lost := self.before[case] - now):
                continue
            titles = {title for title in self.setup.changes if CHANGES[title].excuses(case, lost)}
            self.needed |= titles
            if not titles:
                yield "%s: %s: no longer %s%s" % (when, talks.describe(case), sorted(lost), f", but {now}" * bool(now))

    def wrong_warnings(self, net):
        """A set-up without exceptions gets no warning about them."""
        doctor = " ".join(net.sluice.says("doctor " + net.common_options(self.exported)).split())
        for title, row in CHANGES.items():
            if title in self.setup.changes and row.says not in doctor:
                yield f'doctor does not name the row "{title}": {doctor}'
            elif title not in self.setup.changes and row.says in doctor and not row.is_general:
                yield f'doctor names the row "{title}", which does not apply: {doctor}'
        is_direct = "NAT" not in self.setup.methods
        if (self.exported.tracking == "off") != is_direct:
            yield "the export chooses --connection-tracking=" + self.exported.tracking
        if is_direct and ("track all" in doctor or ("needs no connection tracking" in doctor) != (net.tracking == "on")):
            yield "doctor gives wrong advice on tracking: " + doctor
        if net.tracking:  # the export does not know that
            return
        stoppers = [CHANGES[title].says for title in self.setup.changes if CHANGES[title].by_export]
        if self.exported.exit_code != bool(stoppers) or not all(text in self.exported.notes for text in stoppers):
            yield f"export exits with {self.exported.exit_code}: {self.exported.notes}"

    def false_alarms(self, net, when):
        """Where nothing is lost, no command may fail."""
        commands = ["doctor " + net.common_options(self.exported)]
        if net.runs_sluice():
            commands += ["status", "status --brief"]  # only the second fails for a problem
            commands += [f"why {address(method, 4)}:{PORT} --from {OUTSIDE[4]}2" for method in self.setup.methods
                         if method in net.holds]
        for command in commands if all(CHANGES[title].is_general for title in self.setup.changes) else []:
            if (said := net.sluice.command(command)).returncode or "changed it back" in " ".join(said.stdout.split()):
                yield f"{when}: {command} fails: {said.stdout}{said.stderr}"

    def open_lines(self, net):
        """Like the calls of the set-up."""
        return [talks.Line(net, case._replace(talk=talks.open_line)) for case in self.setup.cases
                if case.talk is talks.source and case.client != "director"]

    def move_and_return(self, net):
        net.configure(net.configuration())
        self.before = talks.converse(net, self.setup.cases)
        yield from (f"{talks.describe(case)}: fails with keepalived" for case, worked in self.before.items() if not worked)
        self.exported = net.export()
        yield from self.wrong_warnings(net)
        yield from self.false_alarms(net, "before the move")
        for step, when in (lambda: net.switch_over(self.exported), "the move"), (net.switch_back, "the way back"):
            lines = self.open_lines(net)
            self.before.update(go_on(lines))
            step()
            yield from self.losses("open at " + when, go_on(lines))
            yield from self.losses("after " + when, talks.converse(net, self.setup.cases))

    def complaints(self):
        with booted(self.setup) as net:
            yield from self.move_and_return(net)
        with booted(self.setup) as net:
            net.configure(self.exported.vrrp)
            net.start_sluice(self.exported)
            lasting = [case for case in self.setup.cases if case.talk is not talks.affinity]
            yield from self.false_alarms(net, "after a reboot")
            yield from self.losses("after a reboot", talks.converse(net, lasting))
        yield from (f'the row "{title}" is out of date' for title in self.setup.changes if title not in self.needed)


def wrong_docs():
    with open(DOCS) as f:
        rows = set(re.findall(r"^\| \*\*(.*?)\.\*\*", f.read().partition("\n## What changes\n")[2].split("\n#")[0], re.M))
    shown = {title for setup in SETUPS.values() for title in setup.changes}
    if rows != shown | UNTRIED:
        yield "the docs and this test differ in %s" % sorted(rows ^ (shown | UNTRIED))


def passes(name):
    return rig.report(name, wrong_docs() if name == "docs" else Comparison(SETUPS[name]).complaints())


if __name__ == "__main__":
    sys.exit(rig.main(__doc__, ["docs", *SETUPS], passes, quick=["docs", "firewall-and-vpn-tracked"]))
