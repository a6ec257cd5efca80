/** Does what the DNS names of a Podman container need: its search list, and the labels that tell its Compose project. */
import { defaultRunDir, dnsProbePath, podmanLabelsPath } from '@hedgerow/core/internal/claims';
import { searchList } from '../contract/searchDomains.ts';
import type { Connection } from './input.ts';
import type { DriverPort } from './port.ts';

/** The domain in which Podman's DNS server resolves the containers of Podman's own networks. */
const podmanDomain = 'dns.podman';
/** Podman records the addresses of its own networks here, by container id, before it calls any driver. */
const podmanIpamPath = '/run/containers/networks/ipam.db';

function isDnsEnabled(port: DriverPort): boolean {
  return port.exists(dnsProbePath(defaultRunDir));
}

/**
 * Returns a search list with the domain of containers if names are on, and if this network's queries pass through the
 * host. Podman joins the lists of a container's networks in random order, so this one must begin with Podman's domain
 * if the container also has a network of Podman's. Any other container would send that domain to an outside server, and
 * lose its short names whenever that server is down.
 */
export function searchDomains(
  port: DriverPort,
  { network, containerId }: Connection,
): readonly string[] {
  if (network.options['type'] === 'macvlan' || network.isInternal || !isDnsEnabled(port)) return [];
  const hasPodmanNetwork =
    port.exists(podmanIpamPath) &&
    port.run(['/bin/sh', '-c', 'grep -qF "$0" "$1"', containerId, podmanIpamPath], {}, '')
      .status === 0;
  return [...(hasPodmanNetwork ? [podmanDomain] : []), ...searchList(port)];
}

/** One line each. The labels also get a file of their own, which appears once the fetch has ended. */
const inspectFormat = ['.Config.Labels', '.Mounts', '.NetworkSettings.Networks']
  .map((field) => `{{json ${field}}}`)
  .join('{{println}}');

/** This runs in the background, because Podman answers only once the container has started. */
const fetchLabelsScript = `exec </dev/null >/dev/null 2>&1; true >"$1.pending" || exit
{ timeout 60 podman container inspect --format '${inspectFormat}' "$0" >"$1.details"
  head -n 1 "$1.details" >"$1.pending"; mv "$1.pending" "$1"; } &`;

/**
 * Fetches the container's labels for the agent, because Podman passes none to a driver. It skips a container whose only
 * alias is its id, since Compose adds the service as an alias. If the fetch fails, the container has no project.
 */
export function fetchLabels(port: DriverPort, { containerId, aliases }: Connection): void {
  if (aliases.every((alias) => containerId.startsWith(alias)) || !isDnsEnabled(port)) return;
  const path = podmanLabelsPath(defaultRunDir, containerId);
  port.run(['/bin/sh', '-c', fetchLabelsScript, containerId, path], {}, '');
}
