"""Keeps sluice's lists of Nodes from delaying Kubernetes' controllers, whose queues all accounts in kube-system share.

The chart has the same rule, but only on request: Helm fails without the right to create it, and take-over goes on."""
from __future__ import annotations

import json

from binding import SYSTEM
from kubectl import Json, Kubectl

NAME = "sluice-nodes"
CHARTS = "sluice"
LARGE_CLUSTER = 250  # nodes


def flow_schema(role_uid: str) -> Json:
    """Kubernetes deletes it together with sluice's ClusterRole."""
    owner = {"apiVersion": "rbac.authorization.k8s.io/v1", "kind": "ClusterRole", "name": "sluice", "uid": role_uid}
    rule = {"subjects": [{"kind": "ServiceAccount", "serviceAccount": {"name": "sluice", "namespace": SYSTEM}}],
            "resourceRules": [{"verbs": ["list"], "apiGroups": [""], "resources": ["nodes"], "clusterScope": True}]}
    return {"apiVersion": "flowcontrol.apiserver.k8s.io/v1", "kind": "FlowSchema",
            "metadata": {"name": NAME, "ownerReferences": [owner]},
            "spec": {"matchingPrecedence": 850, "priorityLevelConfiguration": {"name": "workload-low"},
                     "distinguisherMethod": {"type": "ByUser"}, "rules": [rule]}}


def is_missing(kubectl: Kubectl) -> bool:
    if kubectl.namespace != SYSTEM:
        return False
    return not kubectl.attempt("get", "flowschemas", NAME, CHARTS, "--ignore-not-found", "--output=name").out


def create(kubectl: Kubectl) -> bool:
    """Returns whether the cluster has taken it."""
    role = kubectl.attempt("get", "clusterrole", "sluice", "--output=jsonpath={.metadata.uid}")
    return not role.code and not kubectl.attempt("create", "--filename=-", stdin=json.dumps(flow_schema(role.out))).code
