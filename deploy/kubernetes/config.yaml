# Options of every agent, and of the new cluster: docs/reference/cli.md has them all.

# What pods get their addresses from. Kubernetes needs not know it; where kube-proxy has a --cluster-cidr it must be the same.
# For dual stack add one like default6=fd00:10:244::/56, and name both in 05-hedgerow.conflist.
# It counts once, when the cluster is made; later `hedgerow pool add` does it.
pool:
  - default=10.244.0.0/16

# Each node has a route to the pods of every other one. It takes nodes on one link; else `none`, and routes of your own.
routes: host-gw

# Where the kubelet asks how an agent is.
http: 127.0.0.1:9470

# A node that was forgotten while it was off comes back by itself.
rejoin: /etc/hedgerow-join/token
