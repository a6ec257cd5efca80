/** The agent and the drivers agree here on the domain of containers, and on how to tell that it is served. */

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
