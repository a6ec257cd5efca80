# kubectl apply -k deploy/kubernetes-secondary: Hedgerow beside another pod network. See docs/how-to/kubernetes-secondary.md.
# The image is the one in ../kubernetes/kustomization.yaml.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - ../kubernetes
configMapGenerator:
  - name: hedgerow-config
    namespace: hedgerow
    behavior: replace
    files: [config.yaml]
patches:
  - path: no-network.yaml
  - patch: "{ $patch: delete, apiVersion: v1, kind: ConfigMap, metadata: { name: hedgerow-network } }"
