# Puts pods on the bridge br-storage. To connect pods of different nodes, add an uplink, such as a VLAN or VXLAN, to it on each node.
apiVersion: k8s.cni.cncf.io/v1
kind: NetworkAttachmentDefinition
metadata:
  name: storage
spec:
  config: |
    {
      "cniVersion": "1.0.0",
      "name": "storage",
      "plugins": [
        {
          "type": "bridge",
          "bridge": "br-storage",
          "capabilities": { "ips": true },
          "ipam": { "type": "hedgerow-ipam", "pools": ["storage"] }
        }
      ]
    }
