# The Deployment hedgerow-manager has replaced these two. Kustomize never outputs them; they are here so that overlays that patch
# them still build. Such patches have no effect, so move them to the Deployment.
apiVersion: batch/v1
kind: Job
metadata:
  name: hedgerow-bootstrap
  annotations: { config.kubernetes.io/local-config: "true" }
spec:
  template:
    spec:
      nodeSelector: {}
      tolerations: [{}]
      containers: [{ name: init, image: localhost/hedgerow, args: [kubernetes, init], env: [] }]
---
apiVersion: batch/v1
kind: CronJob
metadata:
  name: hedgerow-renewal
  annotations: { config.kubernetes.io/local-config: "true" }
spec:
  schedule: "17 * * * *"
  jobTemplate:
    spec:
      template:
        spec:
          nodeSelector: {}
          tolerations: [{}]
          containers: [{ name: renew, image: localhost/hedgerow, args: [kubernetes, renew] }]
