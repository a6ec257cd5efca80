# The controller in pods of its own. The manager's flag --forget-deleted-after does the same, and the manager writes the Events.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: hedgerow-controller
automountServiceAccountToken: false
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: hedgerow-controller
rules:
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    resourceNames: [hedgerow-controller]
    verbs: [get, update]
  # It signs its orders with the authority key.
  - apiGroups: [""]
    resources: [secrets]
    resourceNames: [hedgerow-authority]
    verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: hedgerow-controller
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: hedgerow-controller
subjects:
  - kind: ServiceAccount
    name: hedgerow-controller
---
# One pod is active. It watches the Nodes, and acts through the agent of its own node.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: hedgerow-controller
  labels: { app.kubernetes.io/name: hedgerow, app.kubernetes.io/component: controller }
spec:
  replicas: 2
  strategy:
    rollingUpdate: { maxSurge: 0, maxUnavailable: 1 }
  selector:
    matchLabels: { app.kubernetes.io/name: hedgerow, app.kubernetes.io/component: controller }
  template:
    metadata:
      labels: { app.kubernetes.io/name: hedgerow, app.kubernetes.io/component: controller }
    spec:
      serviceAccountName: hedgerow-controller
      automountServiceAccountToken: true
      enableServiceLinks: false
      # It must run before the pod network and the cluster's DNS do.
      hostNetwork: true
      dnsPolicy: Default
      nodeSelector:
        kubernetes.io/os: linux
      priorityClassName: system-cluster-critical
      # Two pods on one node would share the port of their probes.
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels: { app.kubernetes.io/name: hedgerow, app.kubernetes.io/component: controller }
      securityContext:
        seccompProfile: { type: RuntimeDefault }
        # To open the agent's socket.
        seLinuxOptions: { type: spc_t }
      containers:
        - name: controller
          image: localhost/hedgerow
          imagePullPolicy: IfNotPresent
          args: [controller, --health=127.0.0.1:9471, --after=1d, --no-events]
          resources:
            requests:
              cpu: 5m
              memory: 80Mi
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          livenessProbe:
            httpGet: { host: 127.0.0.1, port: 9471, path: /healthz }
            periodSeconds: 20
            timeoutSeconds: 10
            failureThreshold: 6
          readinessProbe:
            httpGet: { host: 127.0.0.1, port: 9471, path: /readyz }
            periodSeconds: 5
            timeoutSeconds: 5
          volumeMounts:
            - { name: run, mountPath: /run/hedgerow, readOnly: true }
            - { name: memory, mountPath: /tmp }
      volumes:
        - name: run
          hostPath: { path: /run/hedgerow, type: DirectoryOrCreate }
        # The key passes through a file here.
        - name: memory
          emptyDir: { medium: Memory, sizeLimit: 1Mi }
---
# Its holder is the active controller, which also stores its state here.
apiVersion: coordination.k8s.io/v1
kind: Lease
metadata:
  name: hedgerow-controller
