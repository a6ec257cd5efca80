# kubectl apply -k deploy/kubernetes/removal, after everything else was deleted: takes what was installed off all nodes. See
# docs/how-to/kubernetes.md.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: hedgerow-removal
resources:
  - removal.yaml
images:
  - name: localhost/hedgerow
    newTag: 0.9.0
