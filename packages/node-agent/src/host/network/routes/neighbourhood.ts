/** Reads the networks, addresses and routers of this host. */
import { type NetworkInterfaceInfo, networkInterfaces } from 'node:os';
import { type Address, bitsOf } from '@hedgerow/core/address';
import { validAddresses } from '../../../support/addresses.ts';
import { type HostNetwork, hostPlaces, hostRouters } from './networks.ts';

/** This host's networks, with its own addresses and its routers. */
export interface Neighbourhood {
  readonly networks: readonly HostNetwork[];
  /** All addresses of this host, including /32 and /128 addresses. */
  readonly addresses: readonly Address[];
  readonly routers: readonly Address[];
  /** This cluster's tunnel device. Its addresses are allocations, and do not count as the host's. */
  readonly tunnel?: string | undefined;
}

/** Reads this host's networks, addresses and routers with iproute2. Rejects if that fails. */
export async function neighbourhood(tunnel?: string): Promise<Neighbourhood> {
  const [places, routers] = await Promise.all([hostPlaces(), hostRouters()]);
  const networks = places.filter(({ prefix }) => prefix.length < bitsOf(prefix.family));
  const addresses = places.flatMap(({ device, address }) => (device === tunnel ? [] : address));
  return { networks, addresses, routers, tunnel };
}

/**
 * Adds the addresses that this host has gained since `near` was read. It removes none, because an address must not
 * become allocatable just because a cable is unplugged.
 */
export function withNewest(
  near: Neighbourhood,
  found: NodeJS.Dict<readonly NetworkInterfaceInfo[]> = networkInterfaces(),
): Neighbourhood {
  const infos = Object.entries(found).flatMap(([name, all = []]) =>
    name === near.tunnel ? [] : all,
  );
  const newest = infos.flatMap(({ address, scopeid }) =>
    scopeid ? [] : validAddresses([address]),
  );
  return { ...near, addresses: [...near.addresses, ...newest] };
}
