// Calls the plugin for a pod, with the arguments that Kubernetes runtimes and Multus pass.
import { type CniAnswer, callCni } from './cni.ts';
import { hedgerowIpam, type TestNode } from './testNode.ts';

/** ADD or DEL for the pod of this name in the namespace `lab`. `ipam` is added to that of the network. */
export function callPod(
  node: TestNode,
  verb: 'ADD' | 'DEL',
  pod: string,
  ipam: Readonly<Record<string, unknown>>,
  plugin: string = hedgerowIpam,
): Promise<CniAnswer> {
  const { runDir } = node.place;
  return callCni({
    plugin,
    verb,
    containerId: pod,
    ifname: 'pod16477688c0e',
    args: `IgnoreUnknown=true;K8S_POD_NAMESPACE=lab;K8S_POD_NAME=${pod};K8S_POD_INFRA_CONTAINER_ID=${pod}`,
    config: { cniVersion: '1.0.0', name: 'lan', ipam: { type: 'hedgerow-ipam', runDir, ...ipam } },
  });
}
