{{- if ne .Values.mode "removal" }}
# The join token. The manager fills and renews it.
apiVersion: v1
kind: Secret
metadata:
  name: hedgerow-join
  namespace: {{ .Release.Namespace }}
  {{- include "hedgerow.kept" . | nindent 2 }}
---
# The authority key, which admits and revokes members and changes pools. The manager creates it. Keep a copy elsewhere.
apiVersion: v1
kind: Secret
metadata:
  name: hedgerow-authority
  namespace: {{ .Release.Namespace }}
  {{- include "hedgerow.kept" . | nindent 2 }}
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: hedgerow-bootstrap
  namespace: {{ .Release.Namespace }}
automountServiceAccountToken: false
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: hedgerow-bootstrap
  namespace: {{ .Release.Namespace }}
rules:
  - apiGroups: [""]
    resources: [secrets]
    # The manager restores the first two from the third. The last two must be in no manifest. It creates a missing one by a patch.
    resourceNames: [hedgerow-join, hedgerow-authority, hedgerow-authority-backup, hedgerow-join-roster]
    verbs: [get, update, create, patch]
  # To restart an agent that started before its Node had an address.
  - apiGroups: [""]
    resources: [pods]
    verbs: [delete]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: hedgerow-bootstrap
  namespace: {{ .Release.Namespace }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: hedgerow-bootstrap
subjects:
  - kind: ServiceAccount
    name: hedgerow-bootstrap
---
# Before it creates a pool or reuses a member's addresses, the manager checks that no pod has one of them.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: hedgerow-bootstrap
rules:
  - apiGroups: [""]
    resources: [pods]
    verbs: [list]
  # For the condition HedgerowProblem.
  - apiGroups: [""]
    resources: [nodes/status]
    verbs: [patch]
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
    namespace: {{ .Release.Namespace }}
{{- if dig "resourceQuota" true .Values.AsMap }}
---
# GKE admits pods of these priority classes outside kube-system only under a quota. This one limits nothing.
apiVersion: v1
kind: ResourceQuota
metadata:
  name: hedgerow-critical-pods
  namespace: {{ .Release.Namespace }}
spec:
  hard: { pods: 1G }
  scopeSelector:
    matchExpressions:
      - { scopeName: PriorityClass, operator: In, values: [system-node-critical, system-cluster-critical] }
{{- end }}
---
# Creates the cluster of agents, keeps the join token, the operators and the pools up to date, and follows the Nodes. Allocation never waits for it.
# It is no Job, because a Job cannot be updated, and a CronJob would leave new nodes waiting for their role.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: hedgerow-manager
  namespace: {{ .Release.Namespace }}
  labels: {{ include "hedgerow.labels" "manager" }}
spec:
  replicas: 1
  # Recreate would wait forever for a pod on a dead node.
  strategy:
    rollingUpdate: { maxSurge: 0, maxUnavailable: 1 }
  selector:
    matchLabels: {{ include "hedgerow.labels" "manager" }}
  template:
    metadata:
      labels: {{ include "hedgerow.labels" "manager" }}
      annotations:
        checksum/config: {{ include "hedgerow.config" . | sha256sum | quote }}
        # Its host paths would keep the cluster autoscaler from removing its node.
        cluster-autoscaler.kubernetes.io/safe-to-evict: "true"
    spec:
      serviceAccountName: hedgerow-bootstrap
      automountServiceAccountToken: true
      {{- include "hedgerow.pod" . | nindent 6 }}
      priorityClassName: system-cluster-critical
      # When a drain evicts it, it first waits up to 40 s for its node's handover and for its successor.
      terminationGracePeriodSeconds: 45
      # It must start on nodes that have no pod network yet, but never on an unreachable one, and it leaves a node that dies.
      tolerations:
        - { key: node.kubernetes.io/not-ready, operator: Exists }
        - { key: node.kubernetes.io/network-unavailable, operator: Exists }
        - { key: node.cloudprovider.kubernetes.io/uninitialized, operator: Exists }
        - { key: node-role.kubernetes.io/control-plane, operator: Exists }
        - { key: CriticalAddonsOnly, operator: Exists }
        - { key: node.kubernetes.io/unreachable, operator: Exists, effect: NoExecute, tolerationSeconds: 10 }
        {{- with .Values.manager.tolerations }}{{ toYaml . | nindent 8 }}{{ end }}
        {{- with and .Values.controller.enabled .Values.controller.tolerations }}{{ toYaml . | nindent 8 }}{{ end }}
      securityContext:
        seccompProfile: { type: RuntimeDefault }
        seLinuxOptions: { type: spc_t }
      containers:
        - name: manager
          {{- include "hedgerow.image" . | nindent 10 }}
          args:
            - kubernetes
            - manage
            - --status-file=/tmp/status
            {{- if .Values.ignoreLiveAddresses }}
            - --ignore-live-addresses
            {{- end }}
            {{- if include "hedgerow.disposable" . }}
            - --deleted-means-destroyed
            {{- end }}
            {{- if .Values.controller.enabled }}
            - --forget-deleted-after={{ .Values.controller.after }}
            {{- end }}
          env:
            - name: HEDGEROW_NODE_ADDRESS
              valueFrom: { fieldRef: { fieldPath: status.podIPs } }
            - name: NODE_NAME
              valueFrom: { fieldRef: { fieldPath: spec.nodeName } }
            - { name: HELM_RELEASE, value: {{ quote .Release.Name }} }
          resources: {{- toYaml .Values.manager.resources | nindent 12 }}
          {{- include "hedgerow.rights" list | nindent 10 }}
          # The kubelet reports the output of a failed probe as an Event.
          readinessProbe:
            exec:
              command: [/bin/sh, -c, 'status=starting; [ ! -e /tmp/status ] || read -r status </tmp/status; echo "$status"; [ "$status" = ok ]']
            periodSeconds: 5
            timeoutSeconds: 10
          volumeMounts:
            - { name: config, mountPath: /etc/hedgerow, readOnly: true }
            # For commands that you run in this pod with --authority-key.
            - { name: authority, mountPath: /etc/hedgerow-authority, readOnly: true }
            - { name: state, mountPath: /var/lib/hedgerow }
            - { name: run, mountPath: /run/hedgerow }
            - {{ include "hedgerow.netns" . }}
            - { name: memory, mountPath: /tmp }
      volumes:
        - name: config
          configMap: { name: hedgerow-config }
        - name: authority
          secret: { secretName: hedgerow-authority, optional: true, defaultMode: 0400 }
        - name: state
          hostPath: { path: {{ .Values.paths.state }}, type: DirectoryOrCreate }
        - name: run
          hostPath: { path: /run/hedgerow, type: DirectoryOrCreate }
        - name: netns
          hostPath: { path: {{ .Values.paths.netns }}, type: DirectoryOrCreate }
        - name: memory
          emptyDir: { medium: Memory, sizeLimit: 1Mi }
{{- end }}
