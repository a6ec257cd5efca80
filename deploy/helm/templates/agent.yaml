{{- if ne .Values.mode "removal" }}
{{- include "hedgerow.dropBlankConfig" . }}
{{- $primary := eq .Values.mode "primary" }}
{{- $forwards := or $primary (hasKey .Values.config "forwarding") }}
{{- $machineId := dig "machineId" "/etc/machine-id" .Values.paths }}
# An agent on each node. It has no access to the Kubernetes API, so pods get addresses while that API is down.
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: hedgerow
  namespace: {{ .Release.Namespace }}
  labels: {{ include "hedgerow.labels" "agent" }}
spec:
  selector:
    matchLabels: {{ include "hedgerow.labels" "agent" }}
  updateStrategy:
    type: RollingUpdate
    rollingUpdate: { maxUnavailable: 1 }
  template:
    metadata:
      labels: {{ include "hedgerow.labels" "agent" }}
      annotations:
        checksum/config: {{ include (print .Template.BasePath "/config.yaml") . | sha256sum | quote }}
        # The cluster autoscaler would evict the agent while it hands over its node's addresses.
        cluster-autoscaler.kubernetes.io/enable-ds-eviction: "false"
    spec:
      automountServiceAccountToken: false
      {{- include "hedgerow.pod" . | nindent 6 }}
      # To see which containers are gone.
      hostPID: true
      priorityClassName: system-node-critical
      tolerations:
        - operator: Exists
      securityContext:
        seccompProfile: { type: RuntimeDefault }
        # The default profile hides other processes, and so which addresses are still in use.
        appArmorProfile: { type: Unconfined }
        seLinuxOptions: { type: spc_t }
      initContainers:
        # Nothing is installed until the node is a member. The kubelet mounts a new token when it restarts this container.
        - name: join
          {{- include "hedgerow.image" . | nindent 10 }}
          args: [join, --if-needed, --wait, 15s, --token-file, /etc/hedgerow-join/token{{ if .Values.ignoreLiveAddresses }}, --ignore-live-addresses{{ end }}]
          # A node with a public address joins only if the configuration names a route mode.
          env:
            - name: HEDGEROW_NODE_ADDRESS
              valueFrom: { fieldRef: { fieldPath: status.podIPs } }
          {{- include "hedgerow.rights" list | nindent 10 }}
          volumeMounts:
            - { name: config, mountPath: /etc/hedgerow, readOnly: true }
            - { name: join, mountPath: /etc/hedgerow-join, readOnly: true }
            - { name: state, mountPath: /var/lib/hedgerow }
            - { name: run, mountPath: /run/hedgerow }
            - {{ include "hedgerow.netns" . }}
        - name: install
          {{- include "hedgerow.image" . | nindent 10 }}
          args:
            - install
            - --standard
            - --bin-dir=/host/opt/cni/bin
            {{- if $primary }}
            - --conf-dir=/host/etc/cni/net.d
            - --conf=/etc/hedgerow-network/05-hedgerow.conflist
            - --fit-mtu
            {{- end }}
            - --host-root=/proc/1/root
          # The tunnel's MTU follows from the route mode and the interface with the node's address.
          env:
            - name: HEDGEROW_NODE_ADDRESS
              valueFrom: { fieldRef: { fieldPath: status.podIPs } }
            - name: HEDGEROW_INSTALLED_ROUTES
              valueFrom: { secretKeyRef: { name: hedgerow-join, key: routes, optional: true } }
            {{- if $primary }}
            # If the agent masquerades the network, the installed file has no ipMasq, which would slow the start of each pod.
            - { name: HEDGEROW_FORWARDING, value: {{ dig "forwarding" "accept" .Values.config | quote }} }
            - { name: HEDGEROW_MASQUERADE_NETWORK, value: /etc/hedgerow-network/05-hedgerow.conflist }
            {{- end }}
          # To write into directories of another owner, and to read which C library the host has.
          {{- include "hedgerow.rights" (list "DAC_OVERRIDE" "SYS_PTRACE") | nindent 10 }}
          volumeMounts:
            - { name: config, mountPath: /etc/hedgerow, readOnly: true }
            {{- if $primary }}
            - { name: network, mountPath: /etc/hedgerow-network, readOnly: true }
            {{- end }}
            - { name: cni-bin, mountPath: /host/opt/cni/bin }
            {{- if $primary }}
            - { name: cni-conf, mountPath: /host/etc/cni/net.d }
            {{- end }}
      containers:
        - name: agent
          {{- include "hedgerow.image" . | nindent 10 }}
          args: [agent]
          env:
            - name: HEDGEROW_NAME
              valueFrom: { fieldRef: { fieldPath: spec.nodeName } }
            # Unlike hostIPs, this may be empty, as before a cloud's controller has run. The manager then replaces the pod later.
            - name: HEDGEROW_NODE_ADDRESS
              valueFrom: { fieldRef: { fieldPath: status.podIPs } }
            # Pods have this label of their node from Kubernetes 1.35 on. Before that, nodes are in no zone.
            - name: HEDGEROW_ZONE
              valueFrom:
                fieldRef: { fieldPath: "metadata.labels['topology.kubernetes.io/zone']" }
            # For `routes: installed`. The manager stores it when it creates the cluster.
            - name: HEDGEROW_INSTALLED_ROUTES
              valueFrom: { secretKeyRef: { name: hedgerow-join, key: routes, optional: true } }
            - { name: HELM_RELEASE, value: {{ quote .Release.Name }} }
            {{- if or $primary (hasKey .Values.config "preserve-source") }}
            # Traffic between pools is not masqueraded.
            - { name: HEDGEROW_PRESERVE_SOURCE, value: {{ dig "preserve-source" "on" .Values.config | quote }} }
            {{- end }}
            {{- if $forwards }}
            # Pod traffic passes a FORWARD policy of DROP.
            - { name: HEDGEROW_FORWARDING, value: {{ dig "forwarding" "accept" .Values.config | quote }} }
            {{- end }}
            {{- if $primary }}
            # The agent masquerades the pods if this file has ipMasq.
            - { name: HEDGEROW_MASQUERADE_NETWORK, value: /etc/hedgerow-network/05-hedgerow.conflist }
            {{- end }}
          {{- if .Values.podMonitor.enabled }}
          ports:
            - { name: metrics, containerPort: 9470 }
          {{- end }}
          resources: {{- toYaml .Values.agent.resources | nindent 12 }}
          # To write routes and firewall rules, and to see which containers are gone.
          {{- include "hedgerow.rights" (list "NET_ADMIN" ($forwards | ternary "NET_RAW" "") "SYS_PTRACE" | compact) | nindent 10 }}
          startupProbe:
            httpGet: { host: 127.0.0.1, port: 9470, path: /healthz }
            periodSeconds: 2
            timeoutSeconds: 5
            failureThreshold: 150
          livenessProbe:
            httpGet: { host: 127.0.0.1, port: 9470, path: /healthz }
            periodSeconds: 10
            timeoutSeconds: 10
            failureThreshold: 6
          # Fails while the node allocates no addresses, or the kernel refuses routes to other nodes.
          readinessProbe:
            httpGet: { host: 127.0.0.1, port: 9470, path: /readyz }
            periodSeconds: 5
            timeoutSeconds: 5
          volumeMounts:
            - { name: config, mountPath: /etc/hedgerow, readOnly: true }
            - { name: join, mountPath: /etc/hedgerow-join, readOnly: true }
            - { name: state, mountPath: /var/lib/hedgerow }
            - { name: run, mountPath: /run/hedgerow }
            - {{ include "hedgerow.netns" . }}
            {{- if $primary }}
            - { name: network, mountPath: /etc/hedgerow-network, readOnly: true }
            {{- end }}
            {{- if $machineId }}
            - { name: machine-id, mountPath: /etc/machine-id, readOnly: true }
            {{- end }}
            # The code cache, for restarts. The agent creates its own directory there, because any user can write to an emptyDir.
            - { name: cache, mountPath: /var/cache }
            {{- if $forwards }}
            - { name: xtables-lock, mountPath: /run/xtables.lock }
            {{- end }}
      volumes:
        - name: config
          configMap: { name: hedgerow-config }
        {{- if $primary }}
        - name: network
          configMap: { name: hedgerow-network }
        {{- end }}
        - name: join
          secret: { secretName: hedgerow-join, optional: true, defaultMode: 0400 }
        - name: state
          hostPath: { path: {{ .Values.paths.state }}, type: DirectoryOrCreate }
        - name: run
          hostPath: { path: /run/hedgerow, type: DirectoryOrCreate }
        - name: netns
          hostPath: { path: {{ .Values.paths.netns }}, type: DirectoryOrCreate }
        {{- if $machineId }}
        # If the host has none, the file is empty, and the agent uses the id of the hardware.
        - name: machine-id
          hostPath: { path: {{ $machineId }}, type: FileOrCreate }
        {{- end }}
        - name: cache
          emptyDir: {}
        {{- if $forwards }}
        - name: xtables-lock
          hostPath: { path: /run/xtables.lock, type: FileOrCreate }
        {{- end }}
        - name: cni-bin
          hostPath: { path: {{ .Values.paths.cniBin }}, type: DirectoryOrCreate }
        {{- if $primary }}
        - name: cni-conf
          hostPath: { path: {{ .Values.paths.cniConf }}, type: DirectoryOrCreate }
        {{- end }}
{{- end }}
