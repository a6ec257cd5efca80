# The options of every agent; docs/reference/cli.md lists them all.

# The pools, each as NAME=CIDR[,KEY=VALUE...]. Applying this file again adds new pools and changes properties.
# A pool stays if you delete its line, and its name, block and subnet cannot change. Its prefix can only grow.
pool:
  - default=10.244.0.0/16

# vxlan works on any network, unencrypted, on UDP port 4710. host-gw needs one link that carries the pods' addresses. With export or none,
# you provide the routes. "installed" is vxlan, except in a cluster that began with host-gw or with the manifests of 0.5.0 or earlier.
# It admits no new node with a public address: set wireguard, which encrypts the tunnel.
routes: installed

# Health probes and metrics.
http: 127.0.0.1:9470

# A node that was forgotten while it was off rejoins with this token.
rejoin: /etc/hedgerow-join/token
