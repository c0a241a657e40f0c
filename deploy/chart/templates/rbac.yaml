apiVersion: v1
kind: ServiceAccount
metadata:
  name: sluice
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "sluice.labels" . | nindent 4 }}
  annotations:
    {{- include "sluice.keep" . | nindent 4 }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: sluice
  labels:
    {{- include "sluice.labels" . | nindent 4 }}
  annotations:
    {{- include "sluice.keep" . | nindent 4 }}
rules:
- apiGroups: [""]
  resources: [services, nodes]
  verbs: [list, watch]
- apiGroups: [discovery.k8s.io]
  resources: [endpointslices]
  verbs: [list, watch]
- apiGroups: [events.k8s.io]
  resources: [events]
  verbs: [create]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: sluice
  labels:
    {{- include "sluice.labels" . | nindent 4 }}
  annotations:
    {{- include "sluice.keep" . | nindent 4 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: sluice
subjects:
- kind: ServiceAccount
  name: sluice
  namespace: {{ .Release.Namespace }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: sluice
  namespace: kube-system
  labels:
    {{- include "sluice.labels" . | nindent 4 }}
  annotations:
    {{- include "sluice.keep" . | nindent 4 }}
rules: # to find out whether a node is meant to have kube-proxy, before that has started
- apiGroups: [apps]
  resources: [daemonsets]
  verbs: [list]
{{- if .Values.apiServer }}
- apiGroups: [""] # without kubeadm's ConfigMap, it may be the static pod kube-proxy-NODE
  resources: [pods]
  verbs: [get]
{{- end }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: sluice
  namespace: kube-system
  labels:
    {{- include "sluice.labels" . | nindent 4 }}
  annotations:
    {{- include "sluice.keep" . | nindent 4 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: sluice
subjects:
- kind: ServiceAccount
  name: sluice
  namespace: {{ .Release.Namespace }}
