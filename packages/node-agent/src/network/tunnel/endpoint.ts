/** Decides which host addresses the tunnel uses, on this node and on other members. Pure. */
import { isIP } from 'node:net';
import { formatAddress } from '@hedgerow/core/address';
import type { MemberBody } from '@hedgerow/core/internal/entries';
import type { AgentOptions } from '../../contract/agent.ts';
import { maxAnnouncedAddresses } from '../../member/machine/host.ts';
import { validAddresses } from '../../support/addresses.ts';

type EndpointOptions = Pick<AgentOptions, 'nodeAddresses' | 'advertise'>;

/** The IP addresses in these multiaddrs at which another host could reach a node. Host names are skipped. */
function hostsIn(multiaddrs: readonly string[]): readonly string[] {
  const hosts = validAddresses(multiaddrs.map((each) => each.split('/')[2] ?? ''));
  const isHostScoped = (host: string): boolean => /^(127\.|0\.|::1?$|fe[89ab].:)/.test(host);
  return [...new Set(hosts.map(formatAddress))].filter((host) => !isHostScoped(host));
}

/** This node's configured tunnel endpoints: its node addresses, or else those that it advertises. */
export function configuredEndpoints({
  nodeAddresses = [],
  advertise = [],
}: EndpointOptions): readonly string[] {
  return nodeAddresses.length > 0 ? nodeAddresses : hostsIn(advertise);
}

/**
 * Returns the tunnel endpoints to announce if `nodeAddresses` is unset. If the advertised addresses are on this host,
 * it returns only those, so that agents of 0.2.1 cannot choose another. Behind NAT it adds the host's own addresses,
 * which are the source that hosts on the same network see.
 */
export function announcedEndpoints(
  advertise: readonly string[],
  hosts: readonly string[],
  previous: readonly string[] = [],
): readonly string[] {
  const advertisedHosts = hostsIn(advertise);
  if (advertisedHosts.length === 0 || hosts.length === 0) return hosts;
  const isLocal = advertisedHosts.every((address) => hosts.includes(address));
  // If the node last announced exactly the advertised addresses, keep announcing only those. Otherwise an interface
  // that comes up late would make the host appear to be behind NAT.
  const wasLocal = previous.join() === advertisedHosts.join();
  if (isLocal || wasLocal) return advertisedHosts;
  return [...new Set([...advertisedHosts, ...hosts])].slice(0, maxAnnouncedAddresses);
}

/**
 * Selects the member's announced host addresses that also occur in its advertised multiaddrs. If none does, it returns
 * all announced addresses.
 */
export function preferAdvertised(
  announced: readonly string[],
  { dial }: Pick<MemberBody, 'dial'>,
): readonly string[] {
  if (announced.length < 2) return announced;
  const advertised = hostsIn(dial);
  const advertisedAddresses = announced.filter((address) => advertised.includes(address));
  return advertisedAddresses.length > 0 ? advertisedAddresses : announced;
}

/**
 * The address family of the tunnel's outer packets: `preferred`, unless all of this node's endpoints are in the other
 * family.
 */
export function outerFamily(endpoints: readonly string[], preferred: 4 | 6 = 4): 4 | 6 {
  const families = endpoints.map(isIP);
  const other = preferred === 4 ? 6 : 4;
  return families.includes(other) && !families.includes(preferred) ? other : preferred;
}

/**
 * Returns the outer family that follows from this node's endpoints, if the same follows from those of a peer.
 * Otherwise the tunnel does not work yet, and a new address may be the user's repair.
 */
export function outerFamilySharedWithPeer(
  own: readonly string[],
  peers: readonly (readonly string[])[],
): 4 | 6 | undefined {
  if (own.length === 0) return undefined;
  const family = outerFamily(own);
  return peers.some((peer) => peer.length > 0 && outerFamily(peer) === family) ? family : undefined;
}

/** The source address of the tunnel's outer packets, if the options allow only one. */
export function configuredSourceAddress(options: EndpointOptions): string | undefined {
  const endpoints = configuredEndpoints(options);
  const sources = endpoints.filter((address) => isIP(address) === outerFamily(endpoints));
  return sources.length === 1 ? sources[0] : undefined;
}
