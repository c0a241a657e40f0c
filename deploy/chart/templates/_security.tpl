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
allowPrivilegeEscalation: false
capabilities: {drop: [ALL]}
seccompProfile: {type: RuntimeDefault}
seLinuxOptions: {type: spc_t}
{{- end }}

{{- define "sluice.securityContext" -}}
{{- $values := deepCopy (.Values.securityContext | default dict) }}
{{- $context := mergeOverwrite (include "sluice.ownSecurityContext" . | fromYaml) $values }}
{{- if $context.capabilities }}
{{- $_ := set $context.capabilities "add" (include "sluice.capabilities" . | fromJsonArray) }}
{{- end }}
{{- toYaml $context }}
{{- end }}
