apiVersion: v1
kind: Namespace
metadata:
  name: hedgerow
  labels:
    # The pods use the network and some directories of their nodes.
    pod-security.kubernetes.io/enforce: privileged
