{{/* Not empty for an image of 0.3, which looks for kube-proxy among the node's processes, and writes /proc/sys. */}}
{{- define "sluice.needsPrivileges" -}}
{{ regexFind "^v?0\\.3\\." .Values.image.tag }}
{{- end }}

{{/* Two capabilities, and more for values that ask for a port below 1024, or for files of the node, which may be another user's. */}}
{{- define "sluice.capabilities" -}}
{{- $options := join " " .Values.options }}
{{- if .Values.podMonitor.enabled }}{{ $options = print $options " --metrics-port=" .Values.podMonitor.port }}{{ end -}}
NET_ADMIN, NET_RAW
{{- if regexMatch `(-port[= ]|-bind-address[= ](\[\S*\]|[^ :]*):)([1-9]\d?\d?|10[01]\d|102[0-3])( |$)` $options }}, NET_BIND_SERVICE{{ end }}
{{- if contains `"hostPath":` (toJson .Values.extraVolumes) }}, DAC_OVERRIDE{{ end }}
{{- end }}

{{/* SELinux's usual type for containers may neither write sysctls and the node's /run, nor have modules loaded. */}}
{{- define "sluice.securityContext" -}}
readOnlyRootFilesystem: true
{{- if include "sluice.needsPrivileges" . }}
privileged: true
{{- else }}
allowPrivilegeEscalation: false
capabilities: {drop: [ALL], add: [{{ include "sluice.capabilities" . }}]}
seccompProfile: {type: RuntimeDefault}
seLinuxOptions: {type: spc_t}
{{- end }}
{{- end }}
