/** Reads the networks, addresses and routers of this host. */
import { type NetworkInterfaceInfo, networkInterfaces } from 'node:os';
import { type Address, bitsOf } from '@hedgerow/core/address';
import { validAddresses } from '../../support/addresses.ts';
import { type HostNetwork, hostPlaces, hostRouters } from './networks.ts';

/** Who is known to be on the networks of this host. */
export interface Neighbourhood {
  readonly networks: readonly HostNetwork[];
  /** All of this host, those without a network too. */
  readonly addresses: readonly Address[];
  readonly routers: readonly Address[];
  /** This cluster's tunnel device. Its addresses are allocations, and do not count as the host's. */
  readonly tunnel?: string | undefined;
}

/** Asks iproute2. Rejects when that cannot tell. */
export async function neighbourhood(tunnel?: string): Promise<Neighbourhood> {
  const [places, routers] = await Promise.all([hostPlaces(), hostRouters()]);
  const networks = places.filter(({ prefix }) => prefix.length < bitsOf(prefix.family));
  const addresses = places.flatMap(({ device, address }) => (device === tunnel ? [] : address));
  return { networks, addresses, routers, tunnel };
}

/**
 * With the addresses that this host has got since. One that is gone stays until the next look: a pulled cable is no reason
 * to give it away.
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
