"""Pods that do one job on one node. Each is made from a DaemonSet's template, so it has the same image, rights and volumes."""
from __future__ import annotations

import contextlib
import copy
import json
import threading
import time
from typing import Callable, Iterator, TypeVar

from kubectl import Failure, Json, Kubectl
from pods import runs_kube_proxy

T = TypeVar("T")
LABEL = "sluice/errand"  # their only label, so that no DaemonSet adopts them
INTERRUPTED = threading.Event()
PAUSE = 1.0
HOPELESS = ("ImagePullBackOff", "InvalidImageName", "ErrImageNeverPull", "CrashLoopBackOff")


class NotYet(Exception):
    """Says what is missing."""


class Late(Failure):
    """wait() has given up."""


class Refused(Failure):
    """The kubelet does not admit a pod, as when its node is full."""


def wait(look: Callable[[], T], seconds: float) -> T:
    """Repeats look() while it raises NotYet."""
    end = time.monotonic() + seconds
    while True:
        try:
            return look()
        except NotYet as missing:
            if time.monotonic() > end:
                raise Late(f"after {seconds:g} s (--timeout): {missing}") from None
        if INTERRUPTED.wait(PAUSE):
            raise KeyboardInterrupt


def watch(kubectl: Kubectl, namespace: str, *words: str) -> Json:
    """`kubectl get` for wait(): the API server may be away for a moment, as when its own node is moved."""
    try:
        return kubectl.get(*words, namespace=namespace)
    except Failure as failure:
        raise NotYet(failure) from None


def state_of(pod: Json) -> str:
    """Raises Failure if waiting for this pod is of no use."""
    status = pod.get("status", {})
    if status.get("phase") == "Failed" and status.get("reason"):
        raise Refused(f"the pod {pod['metadata']['name']} has failed: {status['reason']}: {status.get('message', '')}")
    for container in status.get("initContainerStatuses", []) + status.get("containerStatuses", []):
        waiting = container["state"].get("waiting", {})
        text = ": ".join(filter(None, (waiting.get("reason"), waiting.get("message"))))
        if waiting.get("reason") in HOPELESS:
            raise Failure(f"the pod {pod['metadata']['name']} does not run: {text}")
        if text:
            return text
        if status.get("phase") == "Running" and container in status.get("containerStatuses", []) \
                and "terminated" in container["state"]:
            return f"terminated with exit code {container['state']['terminated'].get('exitCode')}"
    return str(status.get("phase", "Pending"))


def main_container(spec: Json) -> Json:
    return next((c for c in spec["containers"] if c["name"] == "sluice"), (runs_kube_proxy(spec) or spec["containers"])[0])


def template(daemonset: Json, urgent: bool = False) -> Json:
    """The spec of a pod with the main container alone, which needs nothing of the cluster once it runs.
    urgent: it keeps its priority, so a full node evicts a pod for it."""
    spec = copy.deepcopy(daemonset["spec"]["template"]["spec"])
    keep = ("name", "image", "imagePullPolicy", "env", "envFrom", "securityContext", "volumeMounts")
    container = {key: copy.deepcopy(value) for key, value in main_container(spec).items() if key in keep}
    for key in ("affinity", "nodeSelector", "initContainers", "readinessGates"):
        spec.pop(key, None)
    if not urgent:
        spec.pop("priorityClassName", None)
    spec["volumes"] = [volume for volume in spec.get("volumes", []) if "hostPath" in volume]
    names = {volume["name"] for volume in spec["volumes"]}
    container["volumeMounts"] = [mount for mount in container.get("volumeMounts", []) if mount["name"] in names]
    spec.update(containers=[container], restartPolicy="Never", terminationGracePeriodSeconds=1,
                automountServiceAccountToken=False)
    return spec


class Errand:
    def __init__(self, kubectl: Kubectl, daemonset: Json, node: str, job: str, spec: Json) -> None:
        self.kubectl, self.namespace = kubectl, daemonset["metadata"]["namespace"]
        dismiss(kubectl, self.namespace, node, job)
        pod = {"apiVersion": "v1", "kind": "Pod", "metadata": {"generateName": f"sluice-{job}-", "labels": {LABEL: job}},
               "spec": dict(spec, nodeName=node)}
        made = kubectl.run("create", "--filename=-", "--output=name", namespace=self.namespace, stdin=json.dumps(pod))
        self.name = made.strip().rpartition("/")[2]

    def phase(self, *wanted: str) -> str:
        """For wait()."""
        pod = watch(self.kubectl, self.namespace, "pod", self.name, "--ignore-not-found")
        if not pod:
            raise Failure(f"the pod {self.name} was deleted")
        state, phase = state_of(pod), str(pod.get("status", {}).get("phase"))
        if phase not in wanted:
            raise NotYet(f"the pod {self.name} is {state}")
        return phase

    def delete(self) -> None:
        self.kubectl.attempt("delete", "pod", self.name, "--wait=false", namespace=self.namespace)


@contextlib.contextmanager
def brief(kubectl: Kubectl, daemonset: Json, node: str, job: str, spec: Json) -> Iterator[Errand]:
    """An errand that ends with the block, or in an hour if this program is killed."""
    errand = Errand(kubectl, daemonset, node, job, dict(spec, activeDeadlineSeconds=3600))
    try:
        yield errand
    finally:
        errand.delete()


def dismiss(kubectl: Kubectl, namespace: str, node: str, job: str) -> None:
    """Deletes what an earlier run has left."""
    kubectl.run("delete", "pods", f"--selector={LABEL}={job}", "--field-selector=spec.nodeName=" + node, namespace=namespace)
