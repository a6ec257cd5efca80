{{- if and .Values.podMonitor.enabled (ne .Values.mode "removal") }}
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: hedgerow
  namespace: {{ .Release.Namespace }}
  labels: {{ .Values.podMonitor.labels | default dict | toJson }}
spec:
  # The alert rules expect the job "hedgerow".
  jobLabel: app.kubernetes.io/name
  selector:
    matchLabels: {{ include "hedgerow.labels" "agent" }}
  podMetricsEndpoints:
    - port: metrics
      interval: {{ .Values.podMonitor.interval }}
      # The labels `namespace` and `pod` of a metric name a workload. The Operator would give them the agent's own.
      honorLabels: true
      relabelings:
        - { sourceLabels: [__meta_kubernetes_pod_node_name], targetLabel: instance, action: replace }
{{- end }}
{{- if and .Values.prometheusRule.enabled (ne .Values.mode "removal") }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: hedgerow
  namespace: {{ .Release.Namespace }}
  labels: {{ .Values.prometheusRule.labels | default dict | toJson }}
spec: {{- .Files.Get "files/alerts.yaml" | fromYaml | toYaml | nindent 2 }}
{{- end }}
