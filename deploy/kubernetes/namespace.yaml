apiVersion: v1
kind: Namespace
metadata:
  name: hedgerow
  labels:
    # The pods use the network and some directories of their nodes.
    pod-security.kubernetes.io/enforce: privileged
    # It contains the authority key, so an uninstallation leaves it.
    hedgerow.dev/keep: "true"
  annotations:
    kustomize.toolkit.fluxcd.io/prune: disabled
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
