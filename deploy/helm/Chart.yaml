apiVersion: v2
name: hedgerow
description: IP address management for pods on many nodes, with no central store
type: application
version: 0.9.0
appVersion: 0.9.0
kubeVersion: ">=1.30.0-0"
keywords: [cni, ipam, multus]
