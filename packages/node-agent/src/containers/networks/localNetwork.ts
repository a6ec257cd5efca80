/** Reads the networks, addresses and routers of this host. */
import { type NetworkInterfaceInfo, networkInterfaces } from 'node:os';
import { type Address, bitsOf } from '@hedgerow/core/address';
import { validAddresses } from '../../support/addresses.ts';
import { type HostNetwork, hostRouters, interfaceAddresses } from './networks.ts';

/** This host's networks, with its own addresses and its routers. */
export interface LocalNetwork {
  readonly networks: readonly HostNetwork[];
  /** All addresses of this host, including /32 and /128 addresses. */
  readonly addresses: readonly Address[];
  readonly routers: readonly Address[];
  /** This cluster's tunnel device. Its addresses are allocations, and do not count as the host's. */
  readonly tunnel?: string | undefined;
}

/** Reads this host's networks, addresses and routers with iproute2. Rejects if that fails. */
export async function readLocalNetwork(tunnel?: string): Promise<LocalNetwork> {
  const [assigned, routers] = await Promise.all([interfaceAddresses(), hostRouters()]);
  const networks = assigned.filter(({ prefix }) => prefix.length < bitsOf(prefix.family));
  const addresses = assigned.flatMap(({ device, address }) => (device === tunnel ? [] : address));
  return { networks, addresses, routers, tunnel };
}

/**
 * Adds the addresses that this host has gained since `localNetwork` was read. It removes none, because an address must not
 * become allocatable just because a cable is unplugged.
 */
export function withCurrentAddresses(
  localNetwork: LocalNetwork,
  byInterface: NodeJS.Dict<readonly NetworkInterfaceInfo[]> = networkInterfaces(),
): LocalNetwork {
  const infos = Object.entries(byInterface).flatMap(([name, all = []]) =>
    name === localNetwork.tunnel ? [] : all,
  );
  const currentAddresses = infos.flatMap(({ address, scopeid }) =>
    scopeid ? [] : validAddresses([address]),
  );
  return { ...localNetwork, addresses: [...localNetwork.addresses, ...currentAddresses] };
}

/** The name of a cluster's tunnel device and of its nftables table: `hedgerow` and the VXLAN id in hexadecimal. */
export function tunnelDeviceName(network: string): string {
  return `hedgerow${network.replace(/^sha256:/, '').slice(0, 6)}`;
}
