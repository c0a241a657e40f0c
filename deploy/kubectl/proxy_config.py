"""Reads kube-proxy's flags and configuration file from its pod's spec. sluice's pod cannot see that process or its files."""
from __future__ import annotations

import posixpath
import re
import shlex

from binding import SYSTEM
from errand import main_container
from kubectl import Failure, Json, Kubectl

SHELLS = ("sh", "bash", "ash", "dash")
VARIABLE = r"\$[({]?(\w+)[)}]?"  # of Kubernetes, or of a shell


def commands_of(words: list[str]) -> list[list[str]]:
    """Those of the script, if the words start a shell."""
    if len(words) < 2 or posixpath.basename(words[0]) not in SHELLS:
        return [words]
    script = words[-1].replace("\\\n", " ")
    try:
        return [shlex.split(part, comments=True) for part in re.split(r"[\n;&|]|(?:\s\d)?>", script) if "kube-proxy" in part]
    except ValueError:
        return []


def flags_of(container: Json) -> list[str]:
    words: list[str] = container.get("command", []) + container.get("args", [])
    if not words or words[0].startswith("-"):  # the image names the program
        return words
    for command in reversed(commands_of(words)):
        for at, word in enumerate(command):
            if posixpath.basename(word) == "kube-proxy" and not word.startswith("-") and (at == 0 or command[at + 1:]):
                return command[at + 1:]
    raise Failure("its pod's command does not show its flags: " + shlex.join(words))


def expand(container: Json, words: list[str], node: str, address: str) -> list[str]:
    """An unknown variable stays, so `sluice config` names it if it matters."""
    fields = {"spec.nodeName": node, "status.hostIP": address, "status.podIP": address}
    values = {one["name"]: one.get("value") or fields.get(one.get("valueFrom", {}).get("fieldRef", {}).get("fieldPath"))
              for one in container.get("env", [])}
    return [re.sub(VARIABLE, lambda found: values.get(found[1]) or found[0], word) for word in words]


def file_of(kubectl: Kubectl, pod: Json, path: str) -> str:
    container = main_container(pod["spec"])
    path = posixpath.join(container.get("workingDir", "/"), path)
    sources = {volume["name"]: volume.get("configMap") for volume in pod["spec"].get("volumes", [])}
    for mount in sorted(container.get("volumeMounts", []), key=lambda mount: -len(mount["mountPath"])):
        below, source = posixpath.relpath(path, mount["mountPath"]), sources.get(mount["name"])
        if source and not below.startswith(".."):
            name = posixpath.normpath(posixpath.join(mount.get("subPath", ""), below))
            key = next((item["key"] for item in source.get("items", []) if item["path"] == name), name)
            data = kubectl.get("configmap", source["name"], namespace=SYSTEM).get("data", {})
            if key in data:
                return str(data[key])
    shown = kubectl.attempt("exec", pod["metadata"]["name"], "--container=" + container["name"], "--", "cat", path,
                            namespace=SYSTEM)
    if shown.code:
        raise Failure(f"{path} is in no ConfigMap, and its pod cannot show it: {shown.err}")
    return shown.out


def read(kubectl: Kubectl, pod: Json, address: str) -> tuple[list[str], str]:
    """The arguments and the input for `sluice config`. address: that of the pod's node."""
    container = main_container(pod["spec"])
    words = iter(expand(container, flags_of(container), pod["spec"]["nodeName"], address))
    flags, text = [], ""
    for word in words:
        name, equals, value = word.partition("=")
        if name != "--config":
            flags.append(word)
        elif path := value if equals else next(words, ""):
            text = file_of(kubectl, pod, path)
            flags.append("--config=/dev/stdin")
    return flags, text
