# The HTTP API. It leads only to replicas that have a quorum.
apiVersion: v1
kind: Service
metadata:
  name: wireguard
spec:
  selector: { app: wireguard }
  ports:
    - { name: api, port: 80, targetPort: api }
---
# The DNS names of the replicas.
apiVersion: v1
kind: Service
metadata:
  name: ctl
spec:
  clusterIP: None
  # A replica becomes ready only after it has found the others.
  publishNotReadyAddresses: true
  selector: { app: wireguard }
  ports:
    - { name: replicas, port: 4710 }
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: ctl
spec:
  serviceName: ctl
  replicas: 3
  # The default starts ctl-1 only when ctl-0 is ready, and ctl-0 alone has no quorum. Updates still replace one pod at a time.
  podManagementPolicy: Parallel
  selector:
    matchLabels: { app: wireguard }
  template:
    metadata:
      labels: { app: wireguard }
    spec:
      automountServiceAccountToken: false
      securityContext:
        runAsNonRoot: true
        fsGroup: 1000
        seccompProfile: { type: RuntimeDefault }
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: { app: wireguard }
      containers:
        - name: controller
          image: localhost/wireguard-controller:1
          env:
            - name: REPLICAS
              value: ctl-0.ctl:4710,ctl-1.ctl:4710,ctl-2.ctl:4710
          envFrom:
            - secretRef: { name: wireguard }
          ports:
            - { name: api, containerPort: 8080 }
            - { name: replicas, containerPort: 4710 }
            - { name: monitoring, containerPort: 9710 }
          # There is no liveness probe, because a restart does not help a replica that waits for the others.
          readinessProbe:
            httpGet: { port: monitoring, path: /readyz }
            periodSeconds: 2
            timeoutSeconds: 2
          lifecycle:
            # Keep serving until the Service has stopped sending requests here.
            preStop:
              sleep: { seconds: 3 }
          resources:
            requests: { cpu: 100m, memory: 192Mi }
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          volumeMounts:
            - { name: state, mountPath: /data }
  volumeClaimTemplates:
    - metadata:
        name: state
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: { storage: 1Gi }
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: ctl
spec:
  maxUnavailable: 1
  selector:
    matchLabels: { app: wireguard }
