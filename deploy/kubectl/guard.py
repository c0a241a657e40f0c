"""Keeps sluice from being removed while it serves. The chart's uninstall-guard.yaml has Helm's part, and the same names.

    a ConfigMap             makes `helm uninstall` fail, with any version of Kubernetes
    an admission policy     says why, and also refuses to delete an install that is not Helm's; from Kubernetes 1.30 on"""
from __future__ import annotations

import json

from binding import SYSTEM, Binding, is_for_linux, spec_of
from errand import NotYet, wait
from kubectl import Json, Kubectl
from pods import runs_kube_proxy

MARKER = "sluice-still-serves.first-run-kubectl-sluice-hand-back.or-insist-with-no-hooks"
HOOK = "sluice-uninstall"  # the ConfigMap that `helm uninstall` creates first
POLICY = "sluice-guard"
KINDS = "validatingadmissionpolicy,validatingadmissionpolicybinding"
REASON = "sluice still serves nodes, which would be left without a service proxy. First run `kubectl sluice hand-back`."


def policy(namespace: str) -> list[Json]:
    def rule(operation: str, name: str, group: str, *resources: str) -> Json:
        return {"operations": [operation], "resourceNames": [name], "apiGroups": [group], "apiVersions": ["v1"],
                "resources": resources}

    rules = [rule("CREATE", HOOK, "", "configmaps"),
             rule("DELETE", "sluice", "apps", "daemonsets"),
             rule("DELETE", "sluice", "", "serviceaccounts"),
             rule("DELETE", "sluice", "rbac.authorization.k8s.io",
                  "clusterroles", "clusterrolebindings", "roles", "rolebindings")]
    is_helms = "has(oldObject.metadata.annotations) && 'meta.helm.sh/release-name' in oldObject.metadata.annotations"
    is_ours = f"!has(request.namespace) || request.namespace in ['', '{namespace}', '{SYSTEM}']"
    validations = [{"expression": "request.operation != 'CREATE'", "reason": "Forbidden",
                    "message": REASON + " To insist, add --no-hooks."},
                   {"expression": f"request.operation != 'DELETE' || {is_helms}", "reason": "Forbidden",
                    "message": f"{REASON} To insist: kubectl delete {KINDS} {POLICY}"}]
    head = {"apiVersion": "admissionregistration.k8s.io/v1", "metadata": {"name": POLICY}}
    return [{**head, "kind": "ValidatingAdmissionPolicy",
             "spec": {"failurePolicy": "Ignore", "matchConstraints": {"resourceRules": rules},
                      "matchConditions": [{"name": "namespace", "expression": is_ours}], "validations": validations}},
            {**head, "kind": "ValidatingAdmissionPolicyBinding", "spec": {"policyName": POLICY, "validationActions": ["Deny"]}}]


def install(kubectl: Kubectl) -> bool:
    """Returns whether the cluster has taken the policy too."""
    if not kubectl.get("configmap", MARKER, "--ignore-not-found"):
        marker = {"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": MARKER}, "immutable": True,
                  "data": {"serves": "yes"}}
        kubectl.run("create", "--filename=-", stdin=json.dumps(marker))
    objects = {"apiVersion": "v1", "kind": "List", "items": policy(kubectl.namespace)}
    return not kubectl.attempt("apply", "--server-side", "--force-conflicts", "--filename=-", stdin=json.dumps(objects)).code


def remove(kubectl: Kubectl, timeout: float) -> None:
    """The deletion of the policy may fail where there is none, and takes effect a moment later. So its effect is what counts."""
    deletion = kubectl.attempt("delete", KINDS, POLICY, "--ignore-not-found")

    def is_lifted() -> None:
        if POLICY in kubectl.attempt("create", "configmap", HOOK, "--dry-run=server").err:
            raise NotYet(f"the admission policy {POLICY} still forbids an uninstall. {deletion.err}")

    wait(is_lifted, timeout)
    kubectl.run("delete", "configmap", MARKER, "--ignore-not-found")


def move_was_undone(kubectl: Kubectl) -> bool:
    """kube-proxy's DaemonSet is free, and not by hand-back. Nodes that joined after the move have no label that would tell."""
    free = [item for item in kubectl.visible("daemonsets", namespace=SYSTEM)
            if runs_kube_proxy(spec_of(item)) and is_for_linux(spec_of(item)) and not Binding(kubectl, item).is_bound()]
    return bool(free) and not kubectl.attempt("get", "configmap", MARKER).code
