{{- /*
While sluice serves a node, the pre-delete hooks fail. They need no pod, so an install with a wrong image can still be removed.
  1. An admission policy refuses the first ConfigMap, and says why. That needs Kubernetes 1.30.
  2. The second one exists and cannot be changed, and Helm shows its name.
`kubectl sluice take-over` creates both obstacles (deploy/kubectl/guard.py), and `hand-back` deletes them. The post-install hooks
create them where sluice serves without a move.
Only with a cluster: the output of `helm template` may be applied as it is.
*/ -}}
{{- if lookup "v1" "Namespace" "" "kube-system" }}
{{- $name := "sluice-still-serves.first-run-kubectl-sluice-hand-back.or-insist-with-no-hooks" }}
{{- $proxy := include "sluice.kubeProxy" . | fromJson }}
apiVersion: v1
kind: ConfigMap
metadata:
  name: sluice-uninstall
  namespace: {{ .Release.Namespace }}
  annotations:
    helm.sh/hook: pre-delete
    helm.sh/hook-weight: "-1"
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace }}
  annotations:
    helm.sh/hook: pre-delete
    helm.sh/hook-delete-policy: hook-succeeded
data: {serves: "no"}
{{- if or $proxy.bound (not (or $proxy.pods $proxy.onNodes)) }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace }}
  annotations:
    helm.sh/hook: post-install,post-upgrade
immutable: true
data: {serves: "yes"}
{{- if .Capabilities.APIVersions.Has "admissionregistration.k8s.io/v1/ValidatingAdmissionPolicy" }}
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: sluice-guard
  annotations:
    helm.sh/hook: post-install,post-upgrade
spec:
  matchConstraints:
    resourceRules:
    - {operations: [CREATE], apiGroups: [""], apiVersions: [v1], resources: [configmaps], resourceNames: [sluice-uninstall]}
  validations:
  - expression: request.namespace != '{{ .Release.Namespace }}'
    reason: Forbidden
    message: >-
      sluice still serves nodes, which would be left without a service proxy. First run `kubectl sluice hand-back`.
      To insist, add --no-hooks.
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: sluice-guard
  annotations:
    helm.sh/hook: post-install,post-upgrade
spec: {policyName: sluice-guard, validationActions: [Deny]}
{{- end }}
{{- end }}
{{- end }}
