"""Reduces the JSON of a command to facts that are the same on all nodes if all is well: no counters, times or node addresses."""
from __future__ import annotations

from typing import AbstractSet, Callable, Dict, Iterator, Tuple

from kubectl import Json

Facts = Dict[str, str]  # from what is compared to what is shown
Found = Iterator[Tuple[str, str]]
PROBLEM = "problem: "  # begins what is shown of a fact that fails the command
SENDS = " sends to "
RUN_OPTION = r"(?:sluice run|run sluice with) (--[\w=-]+)"  # in advice
UNSERVED = ": unserved"


def plain(text: str) -> tuple[str, str]:
    return text, text


def with_advice(text: str, item: Json) -> str:
    return text + (f"\n-> {item['advice']}" if item.get("advice") else "")


def problems(answer: Json, title: str) -> Found:
    for problem in answer.get("problems", []):
        yield f"{problem['object']} {problem['reason']}", with_advice(f"{title}{problem['object']}: {problem['text']}", problem)


def findings(checks: Json) -> Found:
    for check in checks:
        if check["level"] != "ok":
            subject = f"{check['level']}: {check['subject']}"
            yield subject, with_advice(f"{subject}: {check['found']}", check)


def backends(answer: Json, local: AbstractSet[str]) -> Found:
    """A backend that drains stays only where it has connections, so it is left out."""
    addresses = {item["address"] for item in answer["addresses"]}
    for vs in answer["virtualServers"]:
        if vs["firewallMark"] or vs["state"] == "draining":
            continue
        port = f"{vs['port']}/{vs['protocol'].lower()}"
        name = f"{vs['service']} " + (join(vs["address"], port) if vs["address"] in addresses else "node port " + port)
        for rs in vs["realServers"]:
            backend = join(rs["address"], rs["port"])
            if "ejected" in rs:
                yield plain(f"{vs['service']}: {backend} is failing: it {rs['ejected']['text']}")
            elif rs["weight"] and vs["service"] not in local:
                yield plain(f"{name}{SENDS}{backend}")


def join(address: str, port: object) -> str:
    return f"[{address}]:{port}" if ":" in address else f"{address}:{port}"


def status(answer: Json, local: AbstractSet[str]) -> Found:
    summary = answer.get("summary", answer)  # with --brief, it is all
    listed = dict(problems(answer, PROBLEM))
    # The summary also tells of an API server that does not answer, which is not in the list.
    source = answer.get("source", {})
    if not summary["ok"] and (not listed or source.get("troubleSeconds") is not None or not answer["synced"]):
        yield "".join(c for c in summary["text"] if not c.isdigit()), with_advice(PROBLEM + summary["text"], source)
    yield from listed.items()
    if "virtualServers" in answer:
        yield from backends(answer, local)
        for drain in answer["drains"]:
            if drain["byHand"]:
                yield plain(f"{drain['service']}: an operator has drained {drain['realServer']}")


def why(answer: Json, _: AbstractSet[str]) -> Found:
    for way in answer["ways"]:
        name = f"{way['service'] or way['to']}{':' + way['portName'] if way['portName'] else ''}"
        end = f"{name}: {way['end']}"
        yield end, with_advice(f"{end}: {way['why']}", {} if way["end"] == "served" else way)
        for step in way["steps"]:
            if step["at"] == "backends":  # "3 of 5 get new connections: …"; the others may only drain
                yield f"{name}{SENDS}{step['text'].split()[0]}", f"{name}: {step['text']}"
    yield from problems(answer, "may concern it: ")
    yield from findings(answer["node"])


def drains(answer: Json, _: AbstractSet[str]) -> Found:
    for drain in answer["drains"]:
        name = f"{drain['service'] or drain['virtualServer']}: {drain['realServer']}"
        progress = drain["server"]["progress"]
        state = f"{name} {'is drained' if progress['drained'] else 'drains'}"
        yield state, f"{state}: {progress['text']}"
    for drain in answer["byHand"]:
        yield plain(f"{drain['service'] or 'all Services'}: an operator has drained {drain['backend']}")
    for wait in answer.get("waits", []):
        yield "wait " + wait["backend"], "a pod waits to end: " + wait["text"]


def doctor(answer: Json, _: AbstractSet[str]) -> Found:
    return findings(answer["checks"])


READERS: dict[str, Callable[[Json, AbstractSet[str]], Found]] = {"status": status, "why": why, "drains": drains, "doctor": doctor}


def of(command: str, answer: Json, local: AbstractSet[str]) -> Facts:
    """local: the Services whose backends depend on the node."""
    facts = dict(READERS[command](answer, local))
    if "version" in answer:
        facts.update([plain(f"version {answer['version']}")])
    return facts


def oddness(found: Facts) -> tuple[int, int]:
    """Lower for a node that has less to report, and then for one with more backends."""
    usual = sum(SENDS in key for key in found)
    return len(found) - usual, -usual


def depends_on_node(service: Json) -> bool:
    spec, notes = service["spec"], service["metadata"].get("annotations") or {}
    hints = notes.get("service.kubernetes.io/topology-mode") or notes.get("service.kubernetes.io/topology-aware-hints", "")
    policies = spec.get("externalTrafficPolicy"), spec.get("internalTrafficPolicy")
    return "Local" in policies or "trafficDistribution" in spec or str(hints).lower() == "auto"
