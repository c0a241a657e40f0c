{{/* Not empty if the values say which version the image has. */}}
{{- define "sluice.versionIsKnown" -}}
{{- $image := .Values.image }}
{{- if or (regexMatch `^v?\d+\.\d+\.\d+` $image.tag) (not (or $image.tag $image.digest)) }}known{{ end }}
{{- end }}

{{/*
Not empty for an image of 0.3, which has no command `prepare`, looks for kube-proxy among the node's processes, and writes
/proc/sys. Only two things show that: the tag, or that the install still runs an image which the chart of 0.3 has run. hostPID
alone does not, because the chart of 0.5.0 gave it to any digest. Each chart after 0.3 sets SLUICE_SYSCTL_ROOT.
*/}}
{{- define "sluice.needsPrivileges" -}}
{{- if include "sluice.versionIsKnown" . }}
{{- regexFind `^v?0\.3\.` .Values.image.tag }}
{{- else }}
{{- $image := .Values.image.digest | default (include "sluice.image" . | quote) }}
{{- $runs := dig "spec" "template" "spec" dict (lookup "apps/v1" "DaemonSet" .Release.Namespace "sluice") }}
{{- if and $runs.hostPID (contains $image (toJson $runs.containers)) }}
{{- range (lookup "apps/v1" "ControllerRevision" .Release.Namespace "").items }}
{{- $ran := dig "data" "spec" "template" "spec" "containers" list . | toJson }}
{{- if and (hasPrefix "sluice-" .metadata.name) (contains $image $ran) (not (contains `"SLUICE_SYSCTL_ROOT"` $ran)) }}old{{ end }}
{{- end }}
{{- end }}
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
