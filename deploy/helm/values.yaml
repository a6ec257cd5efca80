# See docs/how-to/kubernetes.md. Install one release per cluster.

# primary: Hedgerow is the pod network.
# secondary: it allocates addresses for Multus networks beside another pod network, and installs no network and no routes.
# removal: for the last step of an uninstallation; it deletes Hedgerow's state from every node.
mode: primary

# Each is NAME=CIDR[,KEY=VALUE...], as in docs/how-to/pools.md. An upgrade adds new pools and applies changed properties.
# A pool stays if you delete its line, and its name, block and subnet cannot change. Its prefix can only grow.
pools:
  - default=10.244.0.0/16

nodes:
  # True states that a Node that is deleted, or returns with an empty disk, never runs its old pods or boots its old disk again, as in
  # a cloud's node group. The manager then reuses its addresses at once. If that is wrong, two pods can get one address.
  # It also turns on config.pin-blocks, unless you set that.
  deletedMeansDestroyed: false
  # True for nodes that are themselves containers, as in kind, so that a restarted node starts pods with no command.
  # A copy of a node's disk is then not detected by its machine id.
  areContainers: false

image:
  repository: localhost/hedgerow
  # Default: the chart's appVersion.
  tag: ""
  pullPolicy: IfNotPresent
  # Such as [{name: registry-login}].
  pullSecrets: []

# The pod network of the primary mode.
network:
  # Gives traffic that leaves the pools the address of its node.
  masquerade: true
  # 0 is the tunnel's MTU on each node, up to 1500.
  mtu: 0
  # Any keys of docs/reference/cni.md. For dual stack, name an IPv4 and an IPv6 pool.
  ipam:
    pools: [default]
    routes: [{ dst: 0.0.0.0/0 }, { dst: "::/0" }]
  # CNI plugins that run after ptp and portmap, such as [{type: bandwidth, capabilities: {bandwidth: true}}].
  # The chart installs bandwidth. Any other must be in paths.cniBin on every node.
  chainedPlugins: []

# More options of the agents, by their keys in docs/reference/cli.md, such as `hold-down: 12h`. A null or blank key has its default.
# A new installation uses `routes: vxlan`, an unencrypted tunnel on UDP port 4710. One from 0.5.0 or earlier keeps host-gw.
# `routes: wireguard` encrypts that tunnel. Every node needs the kernel module wireguard.
# A new node with a public address does not start until you set `routes`.
# `routes: host-gw` needs no tunnel, but one link that carries the pods' addresses, which a cloud's subnet does not.
config: {}

# Paths on the nodes. The defaults fit kubeadm, RKE2, and k3s with --flannel-backend=none.
# With its own flannel, k3s uses /var/lib/rancher/k3s/data/cni and /var/lib/rancher/k3s/agent/etc/cni/net.d.
paths:
  cniBin: /opt/cni/bin
  cniConf: /etc/cni/net.d
  state: /var/lib/hedgerow
  # Where the runtime mounts the network namespaces of pods.
  netns: /run/netns
  # Created empty where it is missing. Use "" if it is missing and /etc is read-only.
  machineId: /etc/machine-id

# A quota that admits the pods' critical priority classes. GKE requires it.
resourceQuota: true

# Skips the checks that no pod or container already has an address of the pools.
ignoreLiveAddresses: false

# The nodes that run Hedgerow. The manager needs an agent on its node, so it uses this too.
nodeSelector:
  kubernetes.io/os: linux

agent:
  # The CPU request is the agent's share on a busy node, where starting pods wait for it. Do not set a CPU limit.
  # The memory request covers the peak during a checkpoint of 1,000 nodes. Request 400Mi for 5,000.
  resources:
    requests: { cpu: 250m, memory: 200Mi }

manager:
  resources:
    requests: { cpu: 5m, memory: 100Mi }
  # More taints to tolerate, if all nodes have one. Never tolerate every taint: the pod could stay on a dead node.
  tolerations: []

# The manager also forgets, with a hold-down, the members of Nodes that are long deleted or out of service, and obeys the annotation
# hedgerow.dev/leave. See docs/reference/kubernetes.md.
controller:
  enabled: false
  # How long a Node must be absent before its member is forgotten.
  after: 1d
  # Added to manager.tolerations.
  tolerations: []

# Both need the Prometheus Operator. With the PodMonitor, agents serve their metrics on all addresses of their nodes.
# `labels` must match the selectors of your Prometheus: kube-prometheus-stack wants {release: ITS_RELEASE_NAME}.
podMonitor:
  enabled: false
  interval: 30s
  labels: {}
prometheusRule:
  enabled: false
  labels: {}
