/** Finds out whether this host's tunnel would use a public address, where no default may send clear text. */
import { ok, type Result, refuse } from '@hedgerow/core';
import ipaddr from 'ipaddr.js';
import type { Config } from '../../cli/config/index.ts';
import { hostAddresses } from '../../member/machine/host.ts';
import { familyOf } from '../../support/addresses.ts';
import { configuredEndpoints, outerFamily } from '../tunnel/endpoint.ts';

type EndpointConfig = Pick<Config, 'nodeAddress' | 'advertise'>;

/** The ranges of ipaddr.js whose packets cross the internet. `unicast` is all that IANA reserves for no special purpose. */
const publicRanges: readonly string[] = ['unicast', '6to4', 'teredo'];

/**
 * Returns a globally reachable address that the tunnel could use. Without a configured endpoint, that is any detected
 * address in the tunnel's family, because other hosts use the one at which they reach the agent.
 */
export function publicTunnelAddress(
  { nodeAddress: nodeAddresses, advertise }: EndpointConfig,
  detected: readonly string[] = hostAddresses(),
): string | undefined {
  const configured = configuredEndpoints({ nodeAddresses, advertise });
  const endpoints = configured.length > 0 ? configured : detected;
  const family = outerFamily(endpoints);
  return endpoints.find(
    (address) =>
      familyOf(address) === family && publicRanges.includes(ipaddr.parse(address).range()),
  );
}

/**
 * Refuses a new Kubernetes node with a public address while the manifests have their default route mode. It cannot
 * choose WireGuard instead, because a pod cannot know that every node has the kernel module. Code: `clear-text`.
 */
export function checkInstalledRoutes(config: Config): Result<void> {
  const address = config.hasInstalledRoutes && publicTunnelAddress(config);
  if (!address) return ok(undefined);
  return refuse(
    'clear-text',
    `This node has the public address ${address}, and the default route mode would send pod traffic in clear text. ` +
      'Set "routes: wireguard" in config.yaml (Helm: --set config.routes=wireguard), and apply it. ' +
      'To accept clear text, set vxlan instead, or host-gw if the cluster uses that mode. Nothing was changed.',
  );
}
