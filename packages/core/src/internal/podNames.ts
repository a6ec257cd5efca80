/** What the plugin and `hedgerow import` must agree on about the names of pods. */

/**
 * True for `namespace/pod` of a Deployment, a DaemonSet or a Job. Kubernetes generates the suffix, so the next pod has another name
 * and no address is kept for it. Source: `SafeEncodeString` of k8s.io/apimachinery.
 */
function hasGeneratedName(pod: string): boolean {
  return /\/.+-[bcdfghjklmnpqrstvwxz2456789]{5}$/.test(pod);
}

/**
 * The name under which a pod keeps its address, or undefined if the next pod has another name. KubeVirt generates the name of a VM's pod
 * from `virt-launcher-<vm>-`, so the prefix identifies the VM. Kubernetes cuts a prefix to 58 characters: such a pod has no name, because
 * it may be one of several VMs.
 */
export function lastingName(pod: string): string | undefined {
  if (!hasGeneratedName(pod)) return pod;
  const prefix = pod.slice(0, -5);
  return /\/virt-launcher-.{1,42}-$/.test(prefix) ? prefix : undefined;
}
