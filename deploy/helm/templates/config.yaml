{{- if ne .Values.mode "removal" }}
apiVersion: v1
kind: ConfigMap
metadata:
  name: hedgerow-config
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
data:
  05-hedgerow.conflist: |
    {{- include "hedgerow.network" . | nindent 4 }}
{{- end }}
