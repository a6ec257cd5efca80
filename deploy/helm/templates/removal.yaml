{{- if eq .Values.mode "removal" }}
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: hedgerow-removal
  namespace: {{ .Release.Namespace }}
spec:
  selector:
    matchLabels: {{ include "hedgerow.labels" "removal" }}
  updateStrategy:
    rollingUpdate: { maxUnavailable: 100% }
  template:
    metadata:
      labels: {{ include "hedgerow.labels" "removal" }}
    spec:
      automountServiceAccountToken: false
      {{- include "hedgerow.pod" . | nindent 6 }}
      terminationGracePeriodSeconds: 1
      tolerations:
        - operator: Exists
      securityContext:
        seccompProfile: { type: RuntimeDefault }
        seLinuxOptions: { type: spc_t }
      initContainers:
        # The network goes first, then the node's membership. The plugins stay, because runtimes call them when the remaining pods end.
        - name: remove
          {{- include "hedgerow.image" . | nindent 10 }}
          command: [/usr/lib/hedgerow/node, -e]
          env:
            - { name: LD_LIBRARY_PATH, value: /usr/lib/hedgerow/libraries }
          args:
            - |
              fs.rmSync('/host/etc/cni/net.d/05-hedgerow.conflist', { force: true });
              for (const name of fs.readdirSync('/host/var/lib/hedgerow'))
                fs.rmSync('/host/var/lib/hedgerow/' + name, { recursive: true });
          {{- include "hedgerow.rights" (list "DAC_OVERRIDE") | nindent 10 }}
          volumeMounts:
            - { name: cni-conf, mountPath: /host/etc/cni/net.d }
            - { name: state, mountPath: /host/var/lib/hedgerow }
      containers:
        # Only waits, so that the pod becomes ready.
        - name: done
          {{- include "hedgerow.image" . | nindent 10 }}
          command: [/usr/lib/hedgerow/node, -e, "setInterval(() => {}, 1e9)"]
          env:
            - { name: LD_LIBRARY_PATH, value: /usr/lib/hedgerow/libraries }
          {{- include "hedgerow.rights" list | nindent 10 }}
      volumes:
        - name: cni-conf
          hostPath: { path: {{ .Values.paths.cniConf }}, type: DirectoryOrCreate }
        - name: state
          hostPath: { path: {{ .Values.paths.state }}, type: DirectoryOrCreate }
{{- end }}
