# The agents install the plugins, but no network, and leave the firewall alone.
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: hedgerow
spec:
  template:
    spec:
      initContainers:
        # Listed so that it stays first.
        - name: join
        - name: install
          args: [install, --standard, --bin-dir=/host/opt/cni/bin, --host-root=/proc/1/root]
          env:
            - { name: HEDGEROW_FORWARDING, $patch: delete }
            - { name: HEDGEROW_MASQUERADE_NETWORK, $patch: delete }
          volumeMounts:
            - { mountPath: /etc/hedgerow-network, $patch: delete }
            - { mountPath: /host/etc/cni/net.d, $patch: delete }
      containers:
        - name: agent
          env:
            - { name: HEDGEROW_PRESERVE_SOURCE, $patch: delete }
            - { name: HEDGEROW_FORWARDING, $patch: delete }
            - { name: HEDGEROW_MASQUERADE_NETWORK, $patch: delete }
          securityContext:
            capabilities: { add: [NET_ADMIN, SYS_PTRACE] }
          volumeMounts:
            - { mountPath: /etc/hedgerow-network, $patch: delete }
            - { mountPath: /run/xtables.lock, $patch: delete }
      volumes:
        - { name: xtables-lock, $patch: delete }
        - { name: network, $patch: delete }
        - { name: cni-conf, $patch: delete }
