# Generated from deploy/helm. To update: npx vitest run tests/kubernetes/chart.system.test.ts -u
apiVersion: v1
kind: Namespace
metadata:
  name: hedgerow-removal
  labels:
    pod-security.kubernetes.io/enforce: privileged
---
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: hedgerow-removal
spec:
  selector:
    matchLabels: { app.kubernetes.io/name: hedgerow, app.kubernetes.io/component: removal }
  updateStrategy:
    rollingUpdate: { maxUnavailable: 100% }
  template:
    metadata:
      labels: { app.kubernetes.io/name: hedgerow, app.kubernetes.io/component: removal }
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      # It must run before the pod network and the cluster's DNS do.
      hostNetwork: true
      dnsPolicy: Default
      nodeSelector:
        kubernetes.io/os: linux
      terminationGracePeriodSeconds: 1
      tolerations:
        - operator: Exists
      securityContext:
        seccompProfile: { type: RuntimeDefault }
        seLinuxOptions: { type: spc_t }
      initContainers:
        # The network goes first, then the node's membership. The plugins stay, because runtimes call them when the remaining pods end.
        - name: remove
          image: localhost/hedgerow
          imagePullPolicy: IfNotPresent
          command: [/usr/lib/hedgerow/node, -e]
          env:
            - { name: LD_LIBRARY_PATH, value: /usr/lib/hedgerow/libraries }
          args:
            - |
              fs.rmSync('/host/etc/cni/net.d/05-hedgerow.conflist', { force: true });
              for (const name of fs.readdirSync('/host/var/lib/hedgerow'))
                fs.rmSync('/host/var/lib/hedgerow/' + name, { recursive: true });
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL], add: [DAC_OVERRIDE] }
          volumeMounts:
            - { name: cni-conf, mountPath: /host/etc/cni/net.d }
            - { name: state, mountPath: /host/var/lib/hedgerow }
      containers:
        # Only waits, so that the pod becomes ready.
        - name: done
          image: localhost/hedgerow
          imagePullPolicy: IfNotPresent
          command: [/usr/lib/hedgerow/node, -e, "setInterval(() => {}, 1e9)"]
          env:
            - { name: LD_LIBRARY_PATH, value: /usr/lib/hedgerow/libraries }
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
      volumes:
        - name: cni-conf
          hostPath: { path: /etc/cni/net.d, type: DirectoryOrCreate }
        - name: state
          hostPath: { path: /var/lib/hedgerow, type: DirectoryOrCreate }
