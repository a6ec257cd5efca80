/**
 * Defines what the agent and the drivers share for DNS: the domain of containers, and the files that show whether the
 * agent serves it.
 */

/** Containers have their names in this domain. */
export const dnsDomain = 'hedgerow.internal';

/** Returns the directory of the hosts files that dnsmasq serves. */
export function dnsHostsPath(root: string): string {
  return `${root}/dns/hosts`;
}

/** Returns the hosts file with the name that `doctor` looks up. It exists only while names are on. */
export function dnsProbePath(root: string): string {
  return `${dnsHostsPath(root)}/probe`;
}

/** Returns the file with a Podman container's labels as JSON. While the driver fetches them, it has the suffix `.pending`. */
export function podmanLabelsPath(root: string, containerId: string): string {
  return `${root}/dns/podman-${containerId}`;
}
