"""The way back if sluice was deleted while it served. Its rules are still on the nodes, and only its image can remove them.
So take-over leaves the spec of that pod in an annotation of kube-proxy's DaemonSets."""
from __future__ import annotations

import json

from binding import Binding, spec_of
from errand import main_container, template
from kubectl import CONTAINER, SELECTOR, Failure, Json

RECORD = "sluice/cleanup-pod"
# Without a record: a pod like that of hand-over.yaml
RIGHTS = {"allowPrivilegeEscalation": False, "capabilities": {"drop": ["ALL"], "add": ["NET_ADMIN", "NET_RAW"]},
          "seccompProfile": {"type": "RuntimeDefault"}, "seLinuxOptions": {"type": "spc_t"}, "readOnlyRootFilesystem": True}
DEFAULT = {"hostNetwork": True, "priorityClassName": "system-node-critical", "tolerations": [{"operator": "Exists"}],
           "containers": [{"name": CONTAINER, "securityContext": RIGHTS,
                           "volumeMounts": [{"name": "run", "mountPath": "/run/sluice"}]}],
           "volumes": [{"name": "run", "hostPath": {"path": "/run/sluice"}}]}


def record(sluice: Json, bindings: list[Binding]) -> None:
    spec = {key: value for key, value in template(sluice, urgent=True).items() if not key.startswith("serviceAccount")}
    spec["containers"][0]["args"] = main_container(spec_of(sluice)).get("args", [])
    for binding in bindings:
        binding.annotate(RECORD, json.dumps(spec, sort_keys=True, separators=(",", ":")))


def recorded(bindings: list[Binding]) -> str:
    return next(filter(None, (binding.annotation(RECORD) for binding in bindings)), "")


def stand_in(bindings: list[Binding], namespace: str, image: str) -> Json:
    """As much of sluice's DaemonSet as hand-back needs."""
    if not recorded(bindings) and not image:
        raise Failure("sluice is not installed, but its rules may still be on the nodes: name the image that removes them, "
                      "with --image=REGISTRY/sluice:VERSION")
    spec = json.loads(recorded(bindings) or json.dumps(DEFAULT))
    if image:
        spec["containers"][0]["image"] = image
    key, _, value = SELECTOR.partition("=")
    return {"metadata": {"name": "sluice", "namespace": namespace},
            "spec": {"selector": {"matchLabels": {key: value}}, "template": {"spec": spec}}}
