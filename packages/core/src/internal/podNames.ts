/** What the plugin, the Docker driver and `hedgerow import` must agree on about the names of containers. */
export { isLauncher, lastingName, withoutTaskId } from '../claims/allocation/lastingNames.ts';
export { dnsDomain, dnsHostsPath, dnsProbePath } from '../claims/layout/dns.ts';
export { aliasesOf } from '../claims/layout/podName.ts';
