"""Finds sluice's pod on each node, or why a node has none."""
from __future__ import annotations

import re
from typing import NamedTuple

from kubectl import BACK, CONTAINER, MOVING, SELECTOR, SERVE, Failure, Json, Kubectl


class Place(NamedTuple):
    node: str
    pod: str = ""      # one that can be asked
    trouble: str = ""  # why there is none; both are empty on a node that is meant to run kube-proxy
    moving: str = ""   # the command that has not finished there
    addresses: tuple[str, ...] = ()
    given: bool = False


def runs_kube_proxy(spec: Json) -> list[Json]:
    """Its containers in a pod's spec. src/source/kube/claims_read.c and the chart's _helpers.tpl have to agree."""
    return [container for container in spec.get("containers", []) if spec.get("hostNetwork")
            and any(re.fullmatch(r"(.*/)?kube-proxy([:@][^/]*)?", word)
                    for word in (container["name"], container.get("image", ""), *container.get("command", [])[:1]))]


def is_virtual(node: Json) -> bool:
    labels = node["metadata"].get("labels", {})
    return bool(labels.get("eks.amazonaws.com/compute-type") == "fargate" or labels.get("type") == "virtual-kubelet")


def node_of(pod: Json) -> str:
    """A DaemonSet names the node in the pod's affinity, so this works before the pod is scheduled."""
    affinity = pod["spec"].get("affinity", {}).get("nodeAffinity", {}).get("requiredDuringSchedulingIgnoredDuringExecution", {})
    named = (field["values"][0] for term in affinity.get("nodeSelectorTerms", []) for field in term.get("matchFields", []))
    return str(pod["spec"].get("nodeName") or next(named, ""))


def why_not_running(pod: Json) -> str:
    """Empty if sluice's container runs."""
    status, name = pod.get("status", {}), pod["metadata"]["name"]
    where = f"--namespace={pod['metadata']['namespace']} {name}"
    for container in status.get("containerStatuses", []):
        if container["name"] == CONTAINER:
            if "running" in container["state"]:
                return ""
            reason = next((state.get("reason") for state in container["state"].values()), None) or "no reason is given"
            ran = container.get("restartCount") or "terminated" in container["state"]
            return f"sluice does not run ({reason}): `kubectl {'logs' if ran else 'describe pod'} {where}` says why"
    if any("anti-affinity" in condition.get("message", "") for condition in status.get("conditions", [])):
        return "sluice waits, because kube-proxy runs there: `kubectl sluice take-over` replaces it, --dry-run only checks"
    return f"its pod is {status.get('phase', 'Pending')}: `kubectl describe pod {where}` says why"


def find(kubectl: Kubectl) -> list[Place]:
    """Sorted by node. Without permission to list Nodes, it returns only those that have a pod."""
    places: dict[str, Place] = {}
    for pod in kubectl.get("pods", "--selector=" + SELECTOR)["items"]:
        node, trouble = node_of(pod), why_not_running(pod)
        if node and (node not in places or not trouble):
            places[node] = Place(node, "" if trouble else pod["metadata"]["name"], trouble)
    if not places and not kubectl.get("daemonsets", "--selector=" + SELECTOR)["items"]:
        raise Failure(f"sluice is not installed in the namespace {kubectl.namespace}: install it, or use --sluice-namespace")
    try:
        nodes = kubectl.get("nodes", "--selector=kubernetes.io/os=linux")["items"]
    except Failure:
        nodes = []
    for item in nodes:
        node, labels = item["metadata"]["name"], item["metadata"].get("labels", {})
        if node not in places and is_virtual(item):
            continue
        if node not in places:
            back = BACK in labels
            places[node] = Place(node, trouble="" if back else "no pod of sluice: see the chart's nodeSelector and tolerations")
        addresses = tuple(address["address"] for address in item.get("status", {}).get("addresses", []))
        places[node] = places[node]._replace(moving=item["metadata"].get("annotations", {}).get(MOVING, ""), addresses=addresses,
                                             given=labels.get(SERVE) == "yes" and BACK not in labels)
    return sorted(places.values())
