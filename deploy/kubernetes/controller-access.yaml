# Generated from deploy/helm. To update: npx vitest run tests/kubernetes/chart.system.test.ts -u
# The manager watches Nodes and writes their Events. The second account exists only with deploy/kubernetes/controller.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: hedgerow-controller
rules:
  - apiGroups: [""]
    resources: [nodes]
    verbs: [list, watch]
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
    name: hedgerow-bootstrap
    namespace: hedgerow
  - kind: ServiceAccount
    name: hedgerow-controller
    namespace: hedgerow
---
# The API accepts the Events of Nodes only in this namespace.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: hedgerow-controller-events
  namespace: default
rules:
  - apiGroups: [""]
    resources: [events]
    verbs: [get, list, create, update]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: hedgerow-controller-events
  namespace: default
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: hedgerow-controller-events
subjects:
  - kind: ServiceAccount
    name: hedgerow-bootstrap
    namespace: hedgerow
  - kind: ServiceAccount
    name: hedgerow-controller
    namespace: hedgerow
