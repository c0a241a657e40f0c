{{- /*
While sluice serves a node, a ConfigMap of this name exists and cannot be changed. Then the first hook fails, and Helm shows the name.
That needs no pod, so an install with a wrong image can still be removed. `kubectl sluice take-over` creates the ConfigMap and
`hand-back` deletes it; the second hook creates it where sluice serves without a move, or since one by version 0.2.0.
Only with a cluster: the output of `helm template` may be applied as it is.
*/ -}}
{{- if lookup "v1" "Namespace" "" "kube-system" }}
{{- $name := "sluice-still-serves.first-run-kubectl-sluice-hand-back.or-insist-with-no-hooks" }}
{{- $proxy := include "sluice.kubeProxy" . | fromJson }}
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
{{- end }}
{{- end }}
