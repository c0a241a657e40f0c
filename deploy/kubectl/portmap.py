"""Finds out whether a node's CNI configuration needs kube-proxy's chain KUBE-MARK-MASQ. That folder also has credentials, so
sluice's own pod does not mount it: `sluice doctor` runs once in a pod that does."""
from __future__ import annotations

import json
from typing import NamedTuple

from errand import brief, template, wait
from kubectl import Failure, Json
from proxies import Proxies

FOLDER = "/etc/cni/net.d"
CHECK = "PortmapNeedsChain"  # id of doctor


class Need(NamedTuple):
    """Both are empty if the chain may be removed."""
    user: str = ""
    warning: str = ""


def run_doctor(proxies: Proxies, node: str, timeout: float) -> list[Json]:
    spec = template(proxies.sluice)
    container = spec["containers"][0]
    container.update(name="doctor", args=["doctor", "--output=json"])
    if not any(mount.get("mountPath") == FOLDER for mount in container["volumeMounts"]):
        container["volumeMounts"].append({"name": "sluice-cni", "mountPath": FOLDER, "readOnly": True})
        spec["volumes"].append({"name": "sluice-cni", "hostPath": {"path": FOLDER}})
    with brief(proxies.kubectl, proxies.sluice, node, "doctor", spec) as errand:
        wait(lambda: errand.phase("Succeeded", "Failed"), timeout)
        log = proxies.kubectl.run("logs", errand.name)
    try:
        return list(json.JSONDecoder().raw_decode(log, log.index("{"))[0]["checks"])
    except (KeyError, ValueError):
        raise Failure("doctor failed: " + log.strip()) from None


def find(proxies: Proxies, node: str, timeout: float) -> Need:
    """In doubt the chain stays, which does no harm."""
    try:
        checks = run_doctor(proxies, node, timeout)
    except Failure as failure:
        return Need("perhaps the CNI plugin portmap",
                    f"{FOLDER} could not be read: {failure}\n  -> if a file there has externalSetMarkChain, remove that key")
    for check in checks:
        if check.get("id") == CHECK:
            return Need("the CNI plugin portmap", f"{check['subject']}: {check['found']}\n  -> {check['advice']}")
    return Need()
