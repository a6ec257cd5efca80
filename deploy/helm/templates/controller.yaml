{{- if and .Values.controller.enabled (ne .Values.mode "removal") }}
# The manager stores here for how long each Node has been absent.
apiVersion: coordination.k8s.io/v1
kind: Lease
metadata:
  name: hedgerow-controller
  namespace: {{ .Release.Namespace }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: hedgerow-controller
  namespace: {{ .Release.Namespace }}
rules:
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    resourceNames: [hedgerow-controller]
    verbs: [get, update]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: hedgerow-controller
  namespace: {{ .Release.Namespace }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: hedgerow-controller
subjects:
  - kind: ServiceAccount
    name: hedgerow-bootstrap
{{- end }}
