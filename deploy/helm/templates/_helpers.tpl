{{/* The labels of a component's pods. */}}
{{- define "hedgerow.labels" -}}
{ app.kubernetes.io/name: hedgerow, app.kubernetes.io/component: {{ . }} }
{{- end }}

{{- define "hedgerow.image" -}}
image: {{ .Values.image.repository }}:{{ .Values.image.tag | default .Chart.AppVersion }}
imagePullPolicy: {{ .Values.image.pullPolicy }}
{{- end }}

{{/* Not empty with nodes.deletedMeansDestroyed. The values that --reuse-values takes from an earlier release have no `nodes`. */}}
{{- define "hedgerow.disposable" -}}
{{ if dig "nodes" "deletedMeansDestroyed" false .Values.AsMap }}true{{ end }}
{{- end }}

{{/* Removes the null and blank keys of `config`, so that each has its default. An agent would read a blank `routes` as none. */}}
{{- define "hedgerow.dropBlankConfig" -}}
{{- $_ := set .Values "config" (.Values.config | default dict) }}
{{- range $key, $value := .Values.config }}
{{- if or (kindIs "invalid" $value) (eq (toString $value | trim) "") }}{{ $_ := unset $.Values.config $key }}{{ end }}
{{- end }}
{{- end }}

{{/* What all pods have in common. */}}
{{- define "hedgerow.pod" -}}
enableServiceLinks: false
# It must run before the pod network and the cluster's DNS do.
hostNetwork: true
dnsPolicy: Default
nodeSelector: {{- toYaml .Values.nodeSelector | nindent 2 }}
{{- with .Values.image.pullSecrets }}
imagePullSecrets: {{- toYaml . | nindent 2 }}
{{- end }}
{{- end }}

{{/*
For the Secrets that the manager fills. Helm and Flux keep them, Flux only creates them, and Argo CD leaves them to the manager.
They must stay in the manifests: a tool that prunes would delete those of an earlier release.
*/}}
{{- define "hedgerow.kept" -}}
labels: { hedgerow.dev/keep: "true" }
annotations:
  helm.sh/resource-policy: keep
  kustomize.toolkit.fluxcd.io/prune: disabled
  kustomize.toolkit.fluxcd.io/ssa: IfNotPresent
  argocd.argoproj.io/hook: Skip
  argocd.argoproj.io/sync-options: Prune=false,Delete=false
{{- end }}

{{/* The runtime tells the plugin the host's path of a namespace, so the pods must see it at that path. */}}
{{- define "hedgerow.netns" -}}
{ name: netns, mountPath: {{ .Values.paths.netns }}, mountPropagation: HostToContainer }
{{- end }}

{{/* A container's rights. The argument is the list of its capabilities. */}}
{{- define "hedgerow.rights" -}}
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: { drop: [ALL]{{ with . }}, add: [{{ join ", " . }}]{{ end }} }
{{- end }}

{{/* The agents' configuration file. */}}
{{- define "hedgerow.config" -}}
{{- include "hedgerow.dropBlankConfig" . -}}
{{- $primary := eq .Values.mode "primary" -}}
{{- $more := omit .Values.config "routes" "preserve-source" "forwarding" -}}
{{- range $key, $value := dict "pool" "pools" "state" "paths.state" "http" "podMonitor.enabled" }}
{{- if hasKey $more $key }}{{ fail (printf "config.%s is set by the chart: use the value %s instead" $key $value) }}{{ end }}
{{- end }}
{{- range list "run" "rejoin" }}
{{- if hasKey $more . }}{{ fail (printf "config.%s cannot change, because the pods' mounts depend on it" .) }}{{ end }}
{{- end -}}
# The options of every agent; docs/reference/cli.md lists them all.

# The pools, each as NAME=CIDR[,KEY=VALUE...]. Applying this file again adds new pools and changes properties.
# A pool stays if you delete its line, and its name, block and subnet cannot change. Its prefix can only grow.
pool:
{{- range .Values.pools }}
  - {{ toYaml . }}
{{- end }}

# vxlan works on any network, unencrypted, on UDP port 4710. host-gw needs one link that carries the pods' addresses. With export or none,
# you provide the routes. "installed" is vxlan, except in a cluster that began with host-gw or with the manifests of 0.5.0 or earlier.
# It admits no new node with a public address: set wireguard, which encrypts the tunnel.
routes: {{ dig "routes" ($primary | ternary "installed" "none") .Values.config }}

# Health probes and metrics.
http: {{ .Values.podMonitor.enabled | ternary "0.0.0.0" "127.0.0.1" }}:9470

# A node that was forgotten while it was off rejoins with this token.
rejoin: /etc/hedgerow-join/token
{{- if and (include "hedgerow.disposable" .) (not (pick $more "pin-blocks" "offline-blocks" "forget-after")) }}

# A node that reboots starts pods without reaching any other. The manager ends the pins of a deleted Node.
pin-blocks: "on"
{{- end }}
{{- if and (dig "nodes" "areContainers" false .Values.AsMap) (not (hasKey $more "container-node")) }}

# A restarted node has a new machine id, and an empty /run under the same boot id.
container-node: "on"
{{- end }}
{{- with $more }}

{{ toYaml . }}
{{- end }}
{{- end }}

{{/* The pod network. containerd 1.6 and 1.7 read only cniVersion, and fail with 1.1.0. */}}
{{- define "hedgerow.network" -}}
{{- $names := list -}}
{{- range .Values.pools }}{{ $names = splitList "=" . | first | trim | append $names }}{{ end -}}
{{- $ipam := .Values.network.ipam -}}
{{- if not (kindIs "slice" $ipam.routes) }}{{ fail "network.ipam.routes must be a list, because pods have no default route without it: omit the value, or set [] for no routes" }}{{ end -}}
{{- range $ipam.pools }}
{{- if not (has . $names) }}{{ fail (printf "network.ipam.pools names the pool %q, but pools has only: %s" . (join ", " $names)) }}{{ end }}
{{- end -}}
{
  "cniVersion": "1.0.0",
  "cniVersions": ["1.0.0", "1.1.0"],
  "name": "pods",
  "plugins": [
    {
      "type": "ptp",
      "ipMasq": {{ .Values.network.masquerade }},
      {{- with .Values.network.mtu }}
      "mtu": {{ . }},
      {{- end }}
      {{- if $ipam.allowedPools }}
      "capabilities": { "io.kubernetes.cri.pod-annotations": true },
      {{- end }}
      "ipam": {
        "type": "hedgerow-ipam"
        {{- range $key, $value := omit $ipam "type" "poolsByNamespace" }},
        {{ quote $key }}: {{ toJson $value }}
        {{- end }}
        {{- with $ipam.poolsByNamespace }},
        "poolsByNamespace": { {{- include "hedgerow.namespaces" . }}
        }
        {{- end }}
      }
    },
    { "type": "portmap", "capabilities": { "portMappings": true } }
    {{- range .Values.network.chainedPlugins }},
    {{ toJson . }}
    {{- end }}
  ]
}
{{- end }}

{{/* The plugin takes the first match, but Helm keeps no order in a map. So names come first, then patterns from long to short. */}}
{{- define "hedgerow.namespaces" -}}
{{- $lines := dict -}}
{{- range $name, $pools := . }}
{{- $rank := contains "*" $name | ternary (sub 999 (len $name)) 100 }}
{{- $_ := set $lines (printf "%d %s" $rank $name) (printf "%q: %s" $name (toJson $pools)) }}
{{- end }}
{{- range $at, $key := keys $lines | sortAlpha }}{{ if $at }},{{ end }}
          {{ get $lines $key }}
{{- end }}
{{- end }}
