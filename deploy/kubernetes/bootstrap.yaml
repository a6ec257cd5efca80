# Makes the cluster of agents, once, on whichever node it runs. That node is the first member; no node is special afterwards.
# It may be killed at any moment, and run again anywhere: only what is in the Secret hedgerow-join counts.

# The token by which nodes join. Filled by the Job below, renewed by renewal.yaml.
apiVersion: v1
kind: Secret
metadata:
  name: hedgerow-join
---
# The key that says who is a member. Whoever reads it can let in anybody, and take out everybody: keep a copy elsewhere.
apiVersion: v1
kind: Secret
metadata:
  name: hedgerow-authority
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: hedgerow-bootstrap
automountServiceAccountToken: false
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: hedgerow-bootstrap
rules:
  - apiGroups: [""]
    resources: [secrets]
    resourceNames: [hedgerow-join, hedgerow-authority]
    verbs: [get, update]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: hedgerow-bootstrap
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: hedgerow-bootstrap
subjects:
  - kind: ServiceAccount
    name: hedgerow-bootstrap
---
# Before it makes a cluster, the Job checks that no pod has an address of the pools.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: hedgerow-bootstrap
rules:
  - apiGroups: [""]
    resources: [pods]
    verbs: [list]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: hedgerow-bootstrap
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: hedgerow-bootstrap
subjects:
  - kind: ServiceAccount
    name: hedgerow-bootstrap
    namespace: hedgerow
---
apiVersion: batch/v1
kind: Job
metadata:
  name: hedgerow-bootstrap
spec:
  # A Job cannot be changed: it goes when it is done, so that the next version can be applied.
  ttlSecondsAfterFinished: 60
  backoffLimit: 1000
  template:
    metadata:
      labels: { app.kubernetes.io/name: hedgerow, app.kubernetes.io/component: bootstrap }
    spec:
      restartPolicy: OnFailure
      serviceAccountName: hedgerow-bootstrap
      automountServiceAccountToken: true
      enableServiceLinks: false
      # There is no other network yet, and no node is ready.
      hostNetwork: true
      dnsPolicy: Default
      priorityClassName: system-node-critical
      nodeSelector: { kubernetes.io/os: linux }
      tolerations:
        - operator: Exists
      securityContext:
        seccompProfile: { type: RuntimeDefault }
        seLinuxOptions: { type: spc_t }
      containers:
        - name: init
          image: localhost/hedgerow
          imagePullPolicy: IfNotPresent
          args: [kubernetes, init]
          env:
            - name: HEDGEROW_NODE_ADDRESS
              valueFrom: { fieldRef: { fieldPath: status.hostIPs } }
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          volumeMounts:
            - { name: config, mountPath: /etc/hedgerow, readOnly: true }
            - { name: state, mountPath: /var/lib/hedgerow }
            - { name: run, mountPath: /run/hedgerow }
            - { name: netns, mountPath: /run/netns, mountPropagation: HostToContainer }
            - { name: memory, mountPath: /tmp }
      volumes:
        - name: config
          configMap: { name: hedgerow-config }
        - name: state
          hostPath: { path: /var/lib/hedgerow, type: DirectoryOrCreate }
        - name: run
          hostPath: { path: /run/hedgerow, type: DirectoryOrCreate }
        - name: netns
          hostPath: { path: /run/netns, type: DirectoryOrCreate }
        - name: memory
          emptyDir: { medium: Memory, sizeLimit: 1Mi }
