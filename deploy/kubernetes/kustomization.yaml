# kubectl apply -k deploy/kubernetes: see docs/how-to/kubernetes.md.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: hedgerow
resources:
  - namespace.yaml
  - bootstrap.yaml
  - renewal.yaml
  - agent.yaml
# Their names change with what is in them, so the agents of all nodes are restarted, one after the other, when you edit one.
configMapGenerator:
  - name: hedgerow-config
    files: [config.yaml]
  - name: hedgerow-network
    files: [05-hedgerow.conflist]
# `npm run package -- --only oci` makes this image. To take it from a registry of yours add `newName`.
images:
  - name: localhost/hedgerow
    newTag: 0.1.0
