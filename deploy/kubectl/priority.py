"""A pod with kube-proxy's priority evicts others from a full node, and Kubernetes has no such class that does not. So beside
kube-proxy the chart only names the class in an annotation, and take-over sets it before sluice serves."""
from __future__ import annotations

import argparse

from errand import NotYet
from kubectl import Failure, Json
from pods import lacks_room, missing_priority, node_of
from proxies import Proxies
from terminal import names


def missing(proxies: Proxies) -> str:
    return missing_priority(proxies.sluice["spec"]["template"])


def awaited(proxies: Proxies, node: str) -> str:
    """The class that the node's pod lacked when the command began."""
    return next((missing_priority(pod) for pod in proxies.own_pods if node_of(pod) == node), "")


def crowded(proxies: Proxies) -> dict[str, Json]:
    """The pods that would evict others, by node."""
    return {node_of(pod): pod for pod in proxies.own_pods if missing_priority(pod) and lacks_room(pod)}


def objection(proxies: Proxies, options: argparse.Namespace) -> str:
    if not missing(proxies) or not crowded(proxies) or options.accept_evictions or options.force:
        return ""
    return (f"there is no room for sluice's pod on {names(sorted(crowded(proxies)))}, and the priority that it needs to serve "
            "would evict pods there\n  -> make room, lower the chart's resources.requests, or go on with --accept-evictions")


def renew(proxies: Proxies, pod: Json) -> None:
    proxies.kubectl.attempt("delete", "pod", pod["metadata"]["name"], "--wait=false")


def grant(proxies: Proxies, options: argparse.Namespace) -> None:
    if text := objection(proxies, options):
        raise Failure(text)
    if name := missing(proxies):
        change = {"spec": {"template": {"spec": {"priorityClassName": name}}}}
        proxies.sluice = proxies.kubectl.patch("daemonset", proxies.sluice["metadata"]["name"], change)
    for pod in crowded(proxies).values():
        renew(proxies, pod)


def arrived(proxies: Proxies, node: str) -> None:
    """For wait(). The roll-out may reach this node last, or never with the strategy OnDelete."""
    pod = proxies.sluice_pod(node)
    if missing_priority(pod):
        renew(proxies, pod)
        raise NotYet(f"the pod {pod['metadata']['name']} has yet to be replaced by one with the priority {missing_priority(pod)}")
