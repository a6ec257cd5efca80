# The same as the Helm value nodes.deletedMeansDestroyed=true. See docs/how-to/kubernetes.md.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
patches:
  - target: { kind: Deployment, name: hedgerow-manager }
    patch: |
      - { op: add, path: /spec/template/spec/containers/0/args/-, value: --deleted-means-destroyed }
  - target: { kind: DaemonSet, name: hedgerow }
    patch: |
      - { op: add, path: /spec/template/spec/containers/0/env/-, value: { name: HEDGEROW_PIN_BLOCKS, value: "on" } }
