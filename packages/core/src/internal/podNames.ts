/** Exports the rules for container names that the plugin, the Docker driver and `hedgerow import` share. */
export { isVmLauncher, stickyNameOf, withoutTaskId } from '../claims/allocation/stickyNames.ts';
export { dnsDomain, dnsHostsPath, dnsProbePath, podmanLabelsPath } from '../claims/layout/dns.ts';
export { aliasesOf } from '../claims/layout/podName.ts';
