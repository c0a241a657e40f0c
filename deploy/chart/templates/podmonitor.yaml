{{- if .Values.podMonitor.enabled }}
{{- range .Values.options }}
{{- if regexMatch "^--metrics-(bind-address|port)" . }}
{{- fail (printf "options has %s, which the PodMonitor cannot follow: set podMonitor.address and podMonitor.port instead" .) }}
{{- end }}
{{- end }}
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: sluice
  namespace: {{ .Release.Namespace }}
  labels:
    {{- merge (dict) .Values.podMonitor.labels (include "sluice.labels" . | fromYaml) | toYaml | nindent 4 }}
spec:
  jobLabel: app.kubernetes.io/name
  selector:
    matchLabels:
      app.kubernetes.io/name: sluice
  podMetricsEndpoints:
  - port: metrics
    {{- with .Values.podMonitor.interval }}
    interval: {{ . }}
    {{- end }}
    relabelings: # alerts and the dashboard then name the node
    - action: replace
      sourceLabels: [__meta_kubernetes_pod_node_name]
      targetLabel: instance
    {{- with .Values.podMonitor.job }}
    - action: replace
      replacement: {{ quote . }}
      targetLabel: job
    {{- end }}
{{- end }}
