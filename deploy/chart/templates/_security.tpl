{{/* Not empty for an image of 0.3, which looks for kube-proxy among the node's processes, and writes /proc/sys. */}}
{{- define "sluice.needsPrivileges" -}}
{{ regexFind "^v?0\\.3\\." .Values.image.tag }}
{{- end }}

{{/* SELinux's usual type for containers may neither write sysctls and the node's /run, nor have modules loaded. */}}
{{- define "sluice.securityContext" -}}
readOnlyRootFilesystem: true
{{- if include "sluice.needsPrivileges" . }}
privileged: true
{{- else }}
allowPrivilegeEscalation: false
capabilities: {drop: [ALL], add: [NET_ADMIN, NET_RAW]}
seccompProfile: {type: RuntimeDefault}
seLinuxOptions: {type: spc_t}
{{- end }}
{{- end }}
