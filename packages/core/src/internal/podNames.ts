/** What the plugin and `hedgerow import` must agree on about the names of pods. */

/**
 * True for `namespace/pod` of a Deployment, a DaemonSet or a Job. Kubernetes generates the suffix, so the next pod has another name
 * and no address is kept for it. Source: `SafeEncodeString` of k8s.io/apimachinery.
 */
export function hasGeneratedName(pod: string): boolean {
  return /\/.+-[bcdfghjklmnpqrstvwxz2456789]{5}$/.test(pod);
}
