# Generated from deploy/helm. To update: npx vitest run tests/kubernetes/chart.system.test.ts -u
# An agent on each node. It has no access to the Kubernetes API, so pods get addresses while that API is down.
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: hedgerow
  labels: { app.kubernetes.io/name: hedgerow, app.kubernetes.io/component: agent }
spec:
  selector:
    matchLabels: { app.kubernetes.io/name: hedgerow, app.kubernetes.io/component: agent }
  updateStrategy:
    type: RollingUpdate
    rollingUpdate: { maxUnavailable: 1 }
  template:
    metadata:
      labels: { app.kubernetes.io/name: hedgerow, app.kubernetes.io/component: agent }
      annotations:
        # The cluster autoscaler would evict the agent while it hands over its node's addresses.
        cluster-autoscaler.kubernetes.io/enable-ds-eviction: "false"
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      # It must run before the pod network and the cluster's DNS do.
      hostNetwork: true
      dnsPolicy: Default
      nodeSelector:
        kubernetes.io/os: linux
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
          image: localhost/hedgerow
          imagePullPolicy: IfNotPresent
          args: [join, --if-needed, --wait, 15s, --token-file, /etc/hedgerow-join/token]
          # A node with a public address joins only if the configuration names a route mode.
          env:
            - name: HEDGEROW_NODE_ADDRESS
              valueFrom: { fieldRef: { fieldPath: status.podIPs } }
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          volumeMounts:
            - { name: config, mountPath: /etc/hedgerow, readOnly: true }
            - { name: join, mountPath: /etc/hedgerow-join, readOnly: true }
            - { name: state, mountPath: /var/lib/hedgerow }
            - { name: run, mountPath: /run/hedgerow }
            - { name: netns, mountPath: /run/netns, mountPropagation: HostToContainer }
        - name: install
          image: localhost/hedgerow
          imagePullPolicy: IfNotPresent
          args:
            - install
            - --standard
            - --bin-dir=/host/opt/cni/bin
            - --conf-dir=/host/etc/cni/net.d
            - --conf=/etc/hedgerow-network/05-hedgerow.conflist
            - --fit-mtu
            - --host-root=/proc/1/root
          # The tunnel's MTU follows from the route mode and the interface with the node's address.
          env:
            - name: HEDGEROW_NODE_ADDRESS
              valueFrom: { fieldRef: { fieldPath: status.podIPs } }
            - name: HEDGEROW_INSTALLED_ROUTES
              valueFrom: { secretKeyRef: { name: hedgerow-join, key: routes, optional: true } }
            # If the agent masquerades the network, the installed file has no ipMasq, which would slow the start of each pod.
            - { name: HEDGEROW_FORWARDING, value: "accept" }
            - { name: HEDGEROW_MASQUERADE_NETWORK, value: /etc/hedgerow-network/05-hedgerow.conflist }
          # To write into directories of another owner, and to read which C library the host has.
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL], add: [DAC_OVERRIDE, SYS_PTRACE] }
          volumeMounts:
            - { name: config, mountPath: /etc/hedgerow, readOnly: true }
            - { name: network, mountPath: /etc/hedgerow-network, readOnly: true }
            - { name: cni-bin, mountPath: /host/opt/cni/bin }
            - { name: cni-conf, mountPath: /host/etc/cni/net.d }
      containers:
        - name: agent
          image: localhost/hedgerow
          imagePullPolicy: IfNotPresent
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
            # Traffic between pools is not masqueraded.
            - { name: HEDGEROW_PRESERVE_SOURCE, value: "on" }
            # Pod traffic passes a FORWARD policy of DROP.
            - { name: HEDGEROW_FORWARDING, value: "accept" }
            # The agent masquerades the pods if this file has ipMasq.
            - { name: HEDGEROW_MASQUERADE_NETWORK, value: /etc/hedgerow-network/05-hedgerow.conflist }
          resources:
            requests:
              cpu: 250m
              memory: 200Mi
          # To write routes and firewall rules, and to see which containers are gone.
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL], add: [NET_ADMIN, NET_RAW, SYS_PTRACE] }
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
            - { name: netns, mountPath: /run/netns, mountPropagation: HostToContainer }
            - { name: network, mountPath: /etc/hedgerow-network, readOnly: true }
            - { name: machine-id, mountPath: /etc/machine-id, readOnly: true }
            # The code cache, for restarts. The agent creates its own directory there, because any user can write to an emptyDir.
            - { name: cache, mountPath: /var/cache }
            - { name: xtables-lock, mountPath: /run/xtables.lock }
      volumes:
        - name: config
          configMap: { name: hedgerow-config }
        - name: network
          configMap: { name: hedgerow-network }
        - name: join
          secret: { secretName: hedgerow-join, optional: true, defaultMode: 0400 }
        - name: state
          hostPath: { path: /var/lib/hedgerow, type: DirectoryOrCreate }
        - name: run
          hostPath: { path: /run/hedgerow, type: DirectoryOrCreate }
        - name: netns
          hostPath: { path: /run/netns, type: DirectoryOrCreate }
        # If the host has none, the file is empty, and the agent uses the id of the hardware.
        - name: machine-id
          hostPath: { path: /etc/machine-id, type: FileOrCreate }
        - name: cache
          emptyDir: {}
        - name: xtables-lock
          hostPath: { path: /run/xtables.lock, type: FileOrCreate }
        - name: cni-bin
          hostPath: { path: /opt/cni/bin, type: DirectoryOrCreate }
        - name: cni-conf
          hostPath: { path: /etc/cni/net.d, type: DirectoryOrCreate }
