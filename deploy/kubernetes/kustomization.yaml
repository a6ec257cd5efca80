# kubectl apply -k deploy/kubernetes: see docs/how-to/kubernetes.md.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
# Unlike `namespace:`, this leaves the Role for Events in `default`.
transformers:
  - |
    apiVersion: builtin
    kind: NamespaceTransformer
    metadata: { name: namespace, namespace: hedgerow }
    unsetOnly: true
resources:
  - namespace.yaml
  - bootstrap.yaml
  - agent.yaml
  - controller-access.yaml
  - retired.yaml
# Uncomment this if a Node is deleted only once its machine is destroyed. If that is wrong, two pods can get one address.
# components: [deleted-means-destroyed]
# The ConfigMaps' names change with their contents, so an edit restarts the agents, one node at a time.
configMapGenerator:
  - name: hedgerow-config
    files: [config.yaml]
  - name: hedgerow-network
    files: [05-hedgerow.conflist]
# `npm run package -- --only oci` builds this image. To pull it from your registry, add `newName`.
images:
  - name: localhost/hedgerow
    newTag: 0.9.0
