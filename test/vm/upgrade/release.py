"""The files of the last release, and what a daemon must show in the same way after an upgrade from it."""
import collections
import json
import os
import re
from pathlib import Path


def tree():
    """tools/released keeps the source beside the program."""
    return Path(os.environ["RELEASED"]).parent


def pick(thing, keys):
    return " ".join(f"{key}={thing.get(key)}" for key in keys.split())


class State:
    """sh: runs a command on the machine, and returns its output. It must fail if the command does."""

    def __init__(self, sh):
        status, drains = (json.loads(sh(f"sluice {command} -o json")) for command in ("status", "drains --here"))
        self.version, self.facts = status["version"], set(sh("ipvsadm -Sn").splitlines())
        self.facts.add("status: " + pick(status["summary"], "ok refusingServices"))
        self.facts.update("problem: " + pick(problem, "object reason") for problem in status["problems"])
        for vs in status["virtualServers"]:
            name = pick(vs, "service protocol address port firewallMark")
            self.facts.add(f"{name}: {pick(vs, 'state scheduler persistenceTimeoutSeconds')}")
            self.facts.update(f"{name}: {pick(rs, 'address port name weight draining forwarding')}" for rs in vs["realServers"])
        self.ages = {"operator drain: " + pick(drain, "backend name service limited"): drain["ageSeconds"]
                     for drain in drains["byHand"]}
        self.ages.update({"drain: " + pick(drain, "virtualServer realServer byHand"): drain["ageSeconds"]
                          for drain in drains["drains"]})
        self.facts.update(self.ages)
        self.history = collections.Counter(
            (service, record["text"]) for service in {vs["service"] for vs in status["virtualServers"]}
            for record in json.loads(sh(f"sluice history {service} -o json"))["records"])

    def assert_continues(self, before):
        assert self.version != before.version, f"{self.version} still runs"
        changes = [f"- {fact}" for fact in before.facts - self.facts] + [f"+ {fact}" for fact in self.facts - before.facts]
        assert not changes, "the upgrade has changed:\n" + "\n".join(sorted(changes, key=lambda line: line[1:]))
        assert before.ages, "nothing drains"
        assert not (anew := [drain for drain, age in before.ages.items() if self.ages[drain] < age]), f"began again: {anew}"
        assert before.history, "the release has no history"
        assert not (lost := before.history - self.history), f"the history has lost {list(lost)}, and has {list(self.history)}"


def assert_all_was_read(log):
    """Neither is a stored file damaged, nor does an object of the release count as another program's."""
    assert not (lines := re.findall(r".*(?:damaged|restoring it).*", log)), "\n".join(lines)
