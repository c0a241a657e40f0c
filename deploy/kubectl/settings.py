"""Compares sluice's settings with those of the kube-proxy that runs on the node. sluice itself reads both."""
from __future__ import annotations

import json
import shlex

from errand import main_container
from kubectl import Json
from sluice_pod import SluicePod, run_options

# Of the options that kube-proxy has too, these change nothing for clients, load balancers or monitoring.
HARMLESS = ("hostname-override", "kubeconfig", "kube-api-content-type", "v", "logging-format", "oom-score-adj", "proxy-mode",
            "bind-address-hard-fail", "ipvs-sync-period")
WITHOUT_KEY = ("healthz-port", "metrics-port")
GATE = "AllowServiceExternalIPs=false"  # the only one that sluice obeys


def seen_from_sluice(proxy: Json) -> list[str]:
    """kube-proxy's command line, with the path of its file as another container finds it."""
    def path(name: str) -> str:
        return f"/proc/{proxy['pid']}/{'root' if name.startswith('/') else 'cwd/'}{name}" if name else ""

    words: list[str] = proxy["command"][1:]
    return [path(word) if before == "--config" else "--config=" + path(word[9:]) if word.startswith("--config=") else word
            for before, word in zip(["", *words], words)]


def text_of(row: Json) -> str:
    value = row["value"]
    text = "" if value is None else value if isinstance(value, str) else json.dumps(value)
    return GATE * (GATE in text) if row["option"] == "feature-gates" else text


def users_options(spec: Json) -> list[str]:
    """The chart's value `options`: what follows its own."""
    words = run_options(spec)
    last = max((at for at, word in enumerate(words) if word == "--hostname-override=$(NODE_NAME)"), default=-1)
    return words[last + 1 + 2 * bool(main_container(spec).get("ports")):]


def cure(pod: SluicePod, more: list[str]) -> str:
    meta = pod.proxies.sluice["metadata"]
    release = meta.get("labels", {}).get("app.kubernetes.io/instance")
    if not release:
        return "add to the args of the DaemonSet sluice: " + shlex.join(more)
    return (f"helm upgrade {release} CHART -n {meta['namespace']} --reset-then-reuse-values --set-json "
            + shlex.quote("options=" + json.dumps(users_options(pod.spec) + more)))


def compare(pod: SluicePod, state: Json, ours: Json) -> tuple[list[str], list[str]]:
    """Objections and warnings. A difference that the user has asked for, by an option, is only a warning."""
    if not (state.get("proxy") or {}).get("command"):
        return [f"kube-proxy's settings cannot be compared, because its process is not seen: {state.get('text')}"], []
    answer = pod.ask("config", *seen_from_sluice(state["proxy"]))
    if answer.code:
        return ["kube-proxy's settings cannot be compared: " + answer.err.removeprefix("sluice: ")], []
    theirs = {row["option"]: text_of(row) for row in answer.json()}
    lost, more, warnings = [], [], []
    for row in ours:
        name, value = row["option"], theirs[row["option"]]
        matters = (row["key"] or name in WITHOUT_KEY) and name not in HARMLESS
        if matters and sorted(text_of(row).split(",")) != sorted(value.split(",")):
            line = f"--{name} is {value or 'empty'} for kube-proxy, and {text_of(row) or 'empty'} for sluice"
            if row["from"] == "flag":
                warnings.append(line)
                continue
            lost.append(line)
            own = pod.address and pod.address in (value, value.rpartition(":")[0])
            more.append(f"--{name}=" + (value.replace(pod.address, "$(NODE_IP)") if own else value))
    return ["\n  ".join(["settings would be lost:", *lost, "-> " + cure(pod, more)])] if lost else [], warnings
