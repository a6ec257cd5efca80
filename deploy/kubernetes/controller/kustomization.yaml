# kubectl apply -k deploy/kubernetes/controller, if members are to be forgotten with their Nodes. See docs/reference/kubernetes.md.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: hedgerow
resources:
  - controller.yaml
images:
  - name: localhost/hedgerow
    newTag: 0.9.0
