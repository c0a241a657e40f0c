{{/* The objects are named "sluice" whatever the release is called: a node has room for one service proxy. */}}
{{- define "sluice.labels" -}}
app.kubernetes.io/name: sluice
app.kubernetes.io/version: {{ .Chart.AppVersion | quote }}
app.kubernetes.io/instance: {{ .Release.Name | quote }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
helm.sh/chart: {{ printf "%s-%s" .Chart.Name .Chart.Version | replace "+" "_" }}
{{- end }}

{{- define "sluice.image" -}}
{{ .Values.image.repository }}:{{ .Values.image.tag | default .Chart.AppVersion }}{{ with .Values.image.digest }}@{{ . }}{{ end }}
{{- end }}

{{/* Empty: no ConfigMap is read. */}}
{{- define "sluice.configKey" -}}
{{ .Values.kubeProxy.configKey | default (ternary "" "config.conf" (not (empty .Values.apiServer))) }}
{{- end }}

{{/*
What the cluster says about kube-proxy, as JSON. Without a cluster, as with `helm template`, lookup finds nothing.
    pods     how many its DaemonSets want
    bound    a move has bound one of them to a label of sluice
    onNodes  it is a static pod, or part of the agent
    ports    those that its pods reserve on their nodes
*/}}
{{- define "sluice.kubeProxy" -}}
{{- $found := dict "pods" 0 "bound" false "onNodes" false "ports" list }}
{{- range $set := (lookup "apps/v1" "DaemonSet" "kube-system" "").items }}
{{- $spec := $set.spec.template.spec }}
{{- range $spec.containers }}
{{- if and $spec.hostNetwork (regexMatch "(^|[ /])kube-proxy[ :@]" (cat .name .image (first (.command | default (list ""))) "")) }}
{{- $_ := set $found "pods" (add $found.pods (dig "status" "desiredNumberScheduled" 0 $set)) }}
{{- $_ := set $found "bound" (or $found.bound (regexMatch "sluice/(back|serve)" (toJson $spec))) }}
{{- range .ports }}
{{- $_ := set $found "ports" (append $found.ports (toString .containerPort)) }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}
{{- if not $found.pods }}
{{- with (lookup "v1" "Node" "" "").items }}
{{- $node := first . }}
{{- $static := lookup "v1" "Pod" "kube-system" (print "kube-proxy-" $node.metadata.name) }}
{{- $agent := regexMatch "\\+k3s|microk8s\\.io/" (toJson (list $node.status.nodeInfo $node.metadata.labels)) }}
{{- $_ := set $found "onNodes" (or $agent (not (empty $static))) }}
{{- end }}
{{- end }}
{{- toJson $found }}
{{- end }}

{{/* Argo CD asks before it deletes an object with these annotations, and Flux keeps it. Neither runs the hooks of uninstall-guard.yaml. */}}
{{- define "sluice.keep" -}}
argocd.argoproj.io/sync-options: Prune=confirm,Delete=confirm
kustomize.toolkit.fluxcd.io/prune: disabled
{{- end }}

{{/*
The priority class, if the chart leaves it to `kubectl sluice take-over`. An install that began so stays so: if a later revision
had the field, a rollback would take it from pods that serve.
*/}}
{{- define "sluice.laterPriority" -}}
{{- $class := .Values.priorityClassName | default "" }}
{{- $from := .Values.priorityFrom | default "auto" }}
{{- if eq $from "take-over" }}
{{- $class }}
{{- else if and (eq $from "auto") .Values.kubeProxy.antiAffinity }}
{{- $old := dig "spec" "template" dict (lookup "apps/v1" "DaemonSet" .Release.Namespace "sluice") }}
{{- $proxy := include "sluice.kubeProxy" . | fromJson }}
{{- $watches := and (or $proxy.pods $proxy.onNodes) (not $proxy.bound) (not (dig "spec" "priorityClassName" "" $old)) }}
{{- if or $watches (eq $class (dig "metadata" "annotations" "sluice/priority-class" "" $old)) }}
{{- $class }}
{{- end }}
{{- end }}
{{- end }}
