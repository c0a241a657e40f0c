"""Finds sluice's pod on each node, or why a node has none."""
from __future__ import annotations

import re
from typing import NamedTuple

from kubectl import BACK, CONTAINER, MOVING, PRIORITY, SELECTOR, SERVE, Failure, Json, Kubectl

OS = "kubernetes.io/os"


class Place(NamedTuple):
    node: str
    pod: str = ""      # one that can be asked
    trouble: str = ""  # why there is none; both are empty on a node that is meant to run kube-proxy
    moving: str = ""   # the command that has not finished there
    addresses: tuple[str, ...] = ()
    given: bool = False
    handed_back: bool = False
    lacks_priority: bool = False


def runs_kube_proxy(spec: Json) -> list[Json]:
    """Its containers in a pod's spec. src/source/kube/claims_read.c and the chart's _helpers.tpl have to agree."""
    return [container for container in spec.get("containers", []) if spec.get("hostNetwork")
            and any(re.fullmatch(r"(.*/)?kube-proxy([:@][^/]*)?", word)
                    for word in (container["name"], container.get("image", ""), *container.get("command", [])[:1]))]


def suits_sluice(node: Json) -> bool:
    """It runs Linux, and is not virtual."""
    labels = node["metadata"].get("labels", {})
    virtual = (labels.get("eks.amazonaws.com/compute-type") == "fargate" or labels.get("type") == "virtual-kubelet"
               or any(taint["key"] == "virtual-kubelet.io/provider" for taint in node.get("spec", {}).get("taints", [])))
    return labels.get(OS, "linux") == "linux" and not virtual


def missing_priority(pod: Json) -> str:
    """The class that a pod, or a template, needs before it serves; empty if it has that."""
    wanted: str = pod["metadata"].get("annotations", {}).get(PRIORITY, "")
    return "" if wanted == pod["spec"].get("priorityClassName") else wanted


def lacks_room(pod: Json) -> bool:
    conditions = pod.get("status", {}).get("conditions", [])
    return any(re.search("Insufficient |Too many pods", condition.get("message", "")) for condition in conditions)


def why_missing(kubectl: Kubectl) -> str:
    """Why nodes have no pod of sluice."""
    for daemonset in kubectl.visible("daemonsets", "--selector=" + SELECTOR):
        status = daemonset.get("status", {})
        if status.get("observedGeneration") and status.get("currentNumberScheduled") == status.get("desiredNumberScheduled"):
            continue
        uid = daemonset.get("metadata", {}).get("uid")
        events = kubectl.visible("events", f"--field-selector=reason=FailedCreate,involvedObject.uid={uid}")
        if events:
            text: str = max(events, key=lambda event: str(event.get("lastTimestamp")))["message"]
            if "violates PodSecurity" not in text:
                return text
            return (f"Pod Security forbids it in the namespace {kubectl.namespace}\n-> kubectl label namespace "
                    f"{kubectl.namespace} pod-security.kubernetes.io/enforce=privileged --overwrite")
    return "see the chart's nodeSelector and tolerations"


def node_of(pod: Json) -> str:
    """A DaemonSet names the node in the pod's affinity, so this works before the pod is scheduled."""
    affinity = pod["spec"].get("affinity", {}).get("nodeAffinity", {}).get("requiredDuringSchedulingIgnoredDuringExecution", {})
    named = (field["values"][0] for term in affinity.get("nodeSelectorTerms", []) for field in term.get("matchFields", []))
    return str(pod["spec"].get("nodeName") or next(named, ""))


def why_not_running(pod: Json) -> str:
    """Empty if sluice's container runs."""
    status, name = pod.get("status", {}), pod["metadata"]["name"]
    where = f"--namespace={pod['metadata']['namespace']} {name}"
    for container in status.get("initContainerStatuses", []):
        if reason := container["state"].get("waiting", {}).get("reason"):
            return f"sluice does not run ({reason}): `kubectl describe pod {where}` says why"
    for container in status.get("containerStatuses", []):
        if container["name"] == CONTAINER:
            if "running" in container["state"]:
                return ""
            reason = next((state.get("reason") for state in container["state"].values()), None) or "no reason is given"
            ran = container.get("restartCount") or "terminated" in container["state"]
            return f"sluice does not run ({reason}): `kubectl {'logs' if ran else 'describe pod'} {where}` says why"
    if any("anti-affinity" in condition.get("message", "") for condition in status.get("conditions", [])):
        return "sluice waits, because kube-proxy runs there: `kubectl sluice take-over` replaces it, --dry-run only checks"
    if lacks_room(pod) and missing_priority(pod):
        return "there is no room for sluice's pod: make some, or let `kubectl sluice take-over --accept-evictions` do so"
    return f"its pod is {status.get('phase', 'Pending')}: `kubectl describe pod {where}` says why"


def find(kubectl: Kubectl) -> list[Place]:
    """Sorted by node. Without permission to list Nodes, it returns only those that have a pod."""
    places: dict[str, Place] = {}
    for pod in kubectl.get("pods", "--selector=" + SELECTOR)["items"]:
        node, trouble = node_of(pod), why_not_running(pod)
        if node and (node not in places or not trouble):
            places[node] = Place(node, "" if trouble else pod["metadata"]["name"], trouble,
                                 lacks_priority=bool(missing_priority(pod)))
    if not places and not kubectl.get("daemonsets", "--selector=" + SELECTOR)["items"]:
        raise Failure(f"sluice is not installed in the namespace {kubectl.namespace}: install it, or use --sluice-namespace")
    cause = ""
    for item in kubectl.visible("nodes", f"--selector={OS}=linux"):
        node, labels = item["metadata"]["name"], item["metadata"].get("labels", {})
        if not suits_sluice(item):
            places.pop(node, None)
            continue
        if node not in places:
            cause = cause or why_missing(kubectl)
            places[node] = Place(node, trouble="" if BACK in labels else "no pod of sluice: " + cause)
        addresses = tuple(address["address"] for address in item.get("status", {}).get("addresses", []))
        places[node] = places[node]._replace(moving=item["metadata"].get("annotations", {}).get(MOVING, ""), addresses=addresses,
                                             given=labels.get(SERVE) == "yes", handed_back=BACK in labels)
    return sorted(places.values())
