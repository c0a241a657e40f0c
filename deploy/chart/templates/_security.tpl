{{/*
Not empty if the image may be that of 0.3, which has no command `prepare`, looks for kube-proxy among the node's processes, and
writes /proc/sys. Unless the tag names a version, an image that already runs keeps its kind of pod. A digest counts as old
without a cluster to ask, because the older pod suits every image.
*/}}
{{- define "sluice.needsPrivileges" -}}
{{- $image := .Values.image }}
{{- if regexMatch `^v?\d+\.\d+\.\d+` $image.tag }}
{{- regexFind `^v?0\.3\.` $image.tag }}
{{- else if or $image.digest $image.tag }}
{{- $old := dig "spec" "template" "spec" dict (lookup "apps/v1" "DaemonSet" .Release.Namespace "sluice") }}
{{- $runs := dig "image" "" (first ($old.containers | default (list dict))) }}
{{- $same := hasSuffix (ternary (print "@" $image.digest) (print ":" $image.tag) (not (empty $image.digest))) $runs }}
{{- if or (and $same $old.hostPID) (and $image.digest (not (lookup "v1" "Namespace" "" "kube-system"))) }}old{{ end }}
{{- end }}
{{- end }}

{{/*
Any Service may bring a health check port below 1024, and files of the node may be another user's. A list of the values is added
to these, unless it has NET_ADMIN and so is meant to be complete.
*/}}
{{- define "sluice.capabilities" -}}
{{- $add := dig "capabilities" "add" list (.Values.securityContext | default dict) | default list }}
{{- if not (has "NET_ADMIN" $add) }}
{{- $add = concat (list "NET_ADMIN" "NET_RAW") $add }}
{{- if contains `"hostPath":` (toJson .Values.extraVolumes) }}{{ $add = append $add "DAC_OVERRIDE" }}{{ end }}
{{- end }}
{{- append $add "NET_BIND_SERVICE" | uniq | toJson }}
{{- end }}

{{/* SELinux's usual type for containers may neither write sysctls and the node's /run, nor have modules loaded. */}}
{{- define "sluice.ownSecurityContext" -}}
readOnlyRootFilesystem: true
{{- if include "sluice.needsPrivileges" . }}
privileged: true
{{- else }}
allowPrivilegeEscalation: false
capabilities: {drop: [ALL]}
seccompProfile: {type: RuntimeDefault}
seLinuxOptions: {type: spc_t}
{{- end }}
{{- end }}

{{- define "sluice.securityContext" -}}
{{- $values := deepCopy (.Values.securityContext | default dict) }}
{{- $context := mergeOverwrite (include "sluice.ownSecurityContext" . | fromYaml) $values }}
{{- if $context.capabilities }}
{{- $_ := set $context.capabilities "add" (include "sluice.capabilities" . | fromJsonArray) }}
{{- end }}
{{- toYaml $context }}
{{- end }}
