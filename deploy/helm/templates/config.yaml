{{- if ne .Values.mode "removal" }}
apiVersion: v1
kind: ConfigMap
metadata:
  name: hedgerow-config
  namespace: {{ .Release.Namespace }}
data:
  config.yaml: |
    {{- include "hedgerow.config" . | nindent 4 }}
{{- end }}
{{- if eq .Values.mode "primary" }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: hedgerow-network
  namespace: {{ .Release.Namespace }}
data:
  05-hedgerow.conflist: |
    {{- include "hedgerow.network" . | nindent 4 }}
{{- end }}
