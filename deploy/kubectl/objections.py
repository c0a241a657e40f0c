"""Asks sluice's pod on a node what speaks against the move. It decides by ids and reasons, never by their sentences."""
from __future__ import annotations

import re
from functools import lru_cache

import dns_policy
import settings
from facts import RUN_OPTION
from kubectl import Failure, Json, Kubectl
from leftovers import REPLIES
from sluice_pod import SluicePod, some_options
from terminal import count

DOCTORS_OPTIONS = ("--ipvs-scheduler", "--ipvs-device", "--connection-tracking", "--run-dir")
SETTLED_BY_THE_MOVE = ("ProxyRuns", "ProxyRules", "CalicoDevice", "OtherNodes", "SysctlSetByRun")  # ids of doctor
PROXYS_CHAINS = {"KUBE-FORWARD", "kube-proxy"}  # doctor's subject is the name of a rule, with its table and chain
# Reasons of plan. kube-proxy cannot serve a Service without endpoints either.
NO_OBJECTION = r"No(Ready|Local)?Endpoint(Slice|Port|OnNode)?|NoEffect|WeightsIgnored|OnlyBackups|PolicyGap"
NOT_SERVING = ("KernelRefuses", "KernelUnreadable", "JournalFails")
FORWARD_DROPS = f"""FORWARD drops by default, and kube-proxy's rules let the replies of backends pass. take-over adds a rule for
  them, but after a reboot, and on new nodes, clients outside the cluster would get no answer
  -> have each node run this at boot, and the same with ip6tables (docs/migration.md has a unit):
     iptables -I FORWARD {REPLIES}"""


@lru_cache
def owners_of_addresses(kubectl: Kubectl) -> dict[str, str]:
    """A Node's ExternalIP is usually on a NAT router, so that Node does not serve it."""
    return {address["address"]: node["metadata"]["name"] for node in kubectl.permitted("nodes")
            for address in node.get("status", {}).get("addresses", []) if address["type"] == "InternalIP"}


class Verdict:
    def __init__(self, pod: SluicePod) -> None:
        self.pod = pod
        self.objections: list[str] = []
        self.warnings: list[str] = []
        self.policy_gaps: list[str] = []  # that come with the move, and need consent
        self.small_table: list[str] = []  # a warning, unless take-over cures it
        self.forward_drops = False  # and only kube-proxy accepts replies there

    def advice(self, finding: Json) -> str:
        """As a further line. An option of `sluice run` becomes the change of the install."""
        advice = re.sub(RUN_OPTION, lambda found: settings.cure(self.pod, [found[1]]), finding.get("advice") or "")
        return f"\n  -> {advice}" if advice else ""

    def hear_doctor(self) -> None:
        result = self.pod.ask("doctor", *some_options(self.pod.spec, *DOCTORS_OPTIONS))
        if result.json() is None:
            self.objections.append("doctor failed: " + result.err)
            return
        for check in result.json()["checks"]:
            line = f"{check['subject']}: {check['found']}" + self.advice(check)
            if check.get("id") in SETTLED_BY_THE_MOVE or PROXYS_CHAINS & set(check["subject"].split()[1:-1]):
                continue
            if check.get("id") == "PolicyGapsAhead":
                self.policy_gaps.append(line)
            elif check.get("id") == "DnsPolicyAhead" and (policies := dns_policy.at_risk(self.pod.proxies.kubectl)):
                self.policy_gaps += [line, policies]
            elif check.get("id") == "ForwardNeedsProxy":
                self.forward_drops = True
            elif check.get("id") == "SmallTable":
                self.small_table.append("doctor: " + line)
            elif check["level"] in ("problem", "warning"):
                (self.objections if check["level"] == "problem" else self.warnings).append("doctor: " + line)

    def is_left_to_its_node(self, problem: Json) -> bool:
        """A Node serves its own address as an external IP, and the other nodes send such packets there."""
        if problem["reason"] != "AddressRefused":
            return False
        owners = owners_of_addresses(self.pod.proxies.kubectl)
        return any(owners.get(word, self.pod.node) != self.pod.node for word in problem["text"].split())

    def hear_plan(self) -> None:
        result = self.pod.ask("plan", "--brief", *self.pod.options())
        plan = result.json()
        said = [line.removeprefix("sluice: ").removeprefix("advice: ") for line in result.err.splitlines()]
        if result.code or plan is None:
            self.objections.append("plan failed: " + "\n  ".join(said))
            return
        problems = {f"{problem['object']}: {problem['text']}": problem for problem in plan["problems"]}
        if plan["connectionsCut"]:
            self.objections.append(f"plan: it would cut {count(plan['connectionsCut'], 'connection')}\n"
                                   "  -> try again later: IPVS also counts those that were closed in the last two minutes")
        self.objections += ["plan: " + line + self.advice(problem)
                            for line, problem in problems.items()
                            if not re.fullmatch(NO_OBJECTION, problem["reason"]) and not self.is_left_to_its_node(problem)]
        self.policy_gaps += [problem["text"] for problem in plan["problems"] if problem["reason"] == "PolicyGap"]
        self.warnings += ["plan: " + line for line in said if line not in problems and "IPVS is not loaded" not in line]

    def ask_forward_consent(self, given: bool) -> None:
        if self.forward_drops and given:
            self.warnings.append(FORWARD_DROPS)
        elif self.forward_drops:
            self.objections.append(FORWARD_DROPS + "\n     then go on with --accept-forward-drop")

    def ask_policy_consent(self, given: bool) -> None:
        text = "\n  ".join(self.policy_gaps)
        if text and given:
            self.warnings.append(text)
        elif text:
            self.objections.append(text + "\n  -> SECURITY.md has the cases; --accept-policy-gaps accepts them")

    def hear_settings(self, has_proxy: bool) -> None:
        result = self.pod.ask("config", *self.pod.options())
        if result.code:
            self.objections.append("config failed: " + result.err)
            return
        if has_proxy:
            objections, warnings = settings.compare(self.pod, result.json())
            self.objections += objections
            self.warnings += warnings


def after(pod: SluicePod) -> list[str]:
    """Only a sluice that serves knows the Services and backends that a firewall blocks, and what the kernel refuses."""
    verdict = Verdict(pod)
    verdict.hear_doctor()
    status = pod.ask("status", *some_options(pod.spec, "--run-dir"))
    if status.json() is None:
        raise Failure("`sluice status` failed: " + status.err)
    refused = [f"status: {p['object']}: {p['text']}" for p in status.json()["problems"] if p["reason"] in NOT_SERVING]
    return verdict.objections + refused[:10]
