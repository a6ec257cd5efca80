# The options of every agent; docs/reference/cli.md lists them all.

# The pools, each as NAME=CIDR[,KEY=VALUE...]. Applying this file again adds new pools and changes properties.
# A pool stays if you delete its line, and its name, block and subnet cannot change. Its prefix can only grow.
pool:
  - lan=192.0.2.0/24,block=28,gateway=192.0.2.254,exclude=192.0.2.0/25,routes=none
  - storage=10.250.0.0/20,gateway=none,routes=none

# vxlan works on any network, unencrypted, on UDP port 4710. host-gw needs one link that carries the pods' addresses. With export or none,
# you provide the routes. "installed" is vxlan, except in a cluster that began with host-gw or with the manifests of 0.5.0 or earlier.
# It admits no new node with a public address: set wireguard, which encrypts the tunnel.
routes: none

# Health probes and metrics.
http: 127.0.0.1:9470

# A node that was forgotten while it was off rejoins with this token.
rejoin: /etc/hedgerow-join/token
