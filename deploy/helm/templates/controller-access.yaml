{{- if and .Values.controller.enabled (ne .Values.mode "removal") }}
# The controller's rights outside the namespace. They have no effect without its ServiceAccount.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: hedgerow-controller
rules:
  - apiGroups: [""]
    resources: [nodes]
    verbs: [get, list, watch]
  - apiGroups: [""]
    resources: [events]
    verbs: [get, list, create, update]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: hedgerow-controller
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: hedgerow-controller
subjects:
  - kind: ServiceAccount
    name: hedgerow-controller
    namespace: {{ .Release.Namespace }}
{{- end }}
