{{- /*
Kubernetes queues the requests of all accounts in kube-system with those of its own controllers. This moves sluice's lists of
Nodes, which all nodes may send at once, to the queues of ordinary workloads. deploy/kubectl/flow_schema.py has the same rule.
It is no default, because Helm cannot ask whether it may create one, and fails if it may not.
*/ -}}
{{- if .Values.flowSchema }}
{{- $version := "v1" }}
{{- range list "v1beta1" "v1beta2" "v1beta3" "v1" }}
{{- if $.Capabilities.APIVersions.Has (printf "flowcontrol.apiserver.k8s.io/%s/FlowSchema" .) }}
{{- $version = . }}
{{- end }}
{{- end }}
apiVersion: flowcontrol.apiserver.k8s.io/{{ $version }}
kind: FlowSchema
metadata:
  name: sluice
  labels:
    {{- include "sluice.labels" . | nindent 4 }}
spec:
  matchingPrecedence: 850 # before kube-system-service-accounts, at 900
  priorityLevelConfiguration: {name: workload-low}
  distinguisherMethod: {type: ByUser}
  rules:
  - subjects:
    - kind: ServiceAccount
      serviceAccount: {name: sluice, namespace: {{ quote .Release.Namespace }}}
    resourceRules:
    - {verbs: [list], apiGroups: [""], resources: [nodes], clusterScope: true}
{{- end }}
