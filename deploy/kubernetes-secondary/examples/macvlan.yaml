# Puts pods on the LAN of the nodes' eth0. The capability `ips` lets a pod request an address.
apiVersion: k8s.cni.cncf.io/v1
kind: NetworkAttachmentDefinition
metadata:
  name: lan
spec:
  config: |
    {
      "cniVersion": "1.0.0",
      "name": "lan",
      "plugins": [
        {
          "type": "macvlan",
          "master": "eth0",
          "mode": "bridge",
          "capabilities": { "ips": true },
          "ipam": { "type": "hedgerow-ipam", "pools": ["lan"] }
        }
      ]
    }
