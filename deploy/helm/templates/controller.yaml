{{- if and .Values.controller.enabled (ne .Values.mode "removal") }}
apiVersion: v1
kind: ServiceAccount
metadata:
  name: hedgerow-controller
automountServiceAccountToken: false
---
# Its holder is the active controller, which also stores its state here.
apiVersion: coordination.k8s.io/v1
kind: Lease
metadata:
  name: hedgerow-controller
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
  labels: {{ include "hedgerow.labels" "controller" }}
spec:
  replicas: {{ .Values.controller.replicas }}
  strategy:
    rollingUpdate: { maxSurge: 0, maxUnavailable: 1 }
  selector:
    matchLabels: {{ include "hedgerow.labels" "controller" }}
  template:
    metadata:
      labels: {{ include "hedgerow.labels" "controller" }}
    spec:
      serviceAccountName: hedgerow-controller
      automountServiceAccountToken: true
      {{- include "hedgerow.pod" . | nindent 6 }}
      priorityClassName: system-cluster-critical
      {{- with .Values.controller.tolerations }}
      tolerations: {{- toYaml . | nindent 8 }}
      {{- end }}
      # Two pods on one node would share the port of their probes.
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels: {{ include "hedgerow.labels" "controller" }}
      securityContext:
        seccompProfile: { type: RuntimeDefault }
        # To open the agent's socket.
        seLinuxOptions: { type: spc_t }
      containers:
        - name: controller
          {{- include "hedgerow.image" . | nindent 10 }}
          args: [controller, --health=127.0.0.1:9471, --after={{ .Values.controller.after }}]
          resources: {{- toYaml .Values.controller.resources | nindent 12 }}
          {{- include "hedgerow.rights" list | nindent 10 }}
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
{{- end }}
