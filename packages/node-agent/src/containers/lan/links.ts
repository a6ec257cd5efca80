/** Finds the parts of pools that lie on a network shared with other machines, and detects ARP proxies there. */

import { contains, overlaps, type Prefix, prefixOf, sizeOf } from '@hedgerow/core/address';
import type { Pool } from '@hedgerow/core/internal/pool';
import { isPodBridge } from '../networks/containerBridges.ts';
import type { LocalNetwork } from '../networks/localNetwork.ts';
import type { HostNetwork } from '../networks/networks.ts';
import { keyOf, type NeighbourEntry, type NeighbourTarget, targetOf } from './kernel.ts';

/** The part of a pool that one interface of this host reaches directly. */
export interface PoolLink {
  readonly pool: string;
  readonly device: string;
  readonly prefix: Prefix;
  /** Addresses spread evenly over `prefix`. A real machine answers for few of them, and a proxy for all. */
  readonly sampleTargets: readonly NeighbourTarget[];
}

const proxySampleCount = 8n;
/**
 * A MAC address counts as an ARP proxy if it answers for this many of a link's `sampleTargets`. It need not answer for all,
 * because real machines may answer first for some.
 */
const minProxyAnswers = 3;

/** The links that the pools share with other machines. Bridges that serve only this host's containers do not count. */
export function sharedLinks(
  pools: readonly Pool[],
  localNetwork: LocalNetwork,
): readonly PoolLink[] {
  return pools.flatMap((pool) => {
    const poolPrefix = prefixOf(pool.prefix);
    return localNetwork.networks
      .filter(
        (network) =>
          overlaps(poolPrefix, network.prefix) && isSharedLan(network, pool, localNetwork),
      )
      .map(({ device, prefix: network }) => {
        const prefix = network.length > poolPrefix.length ? network : poolPrefix;
        return {
          pool: pool.name,
          device,
          prefix,
          sampleTargets: pickSampleTargets(prefix, device, localNetwork),
        };
      });
  });
}

function isSharedLan(network: HostNetwork, pool: Pool, { routers }: LocalNetwork): boolean {
  if (!network.isBridge || routers.some((router) => contains(network.prefix, router))) return true;
  return pool.routes === 'none' && !isPodBridge(network, pool);
}

function pickSampleTargets(
  prefix: Prefix,
  device: string,
  localNetwork: LocalNetwork,
): readonly NeighbourTarget[] {
  const size = sizeOf(prefix);
  const offsets = Array.from(
    { length: Number(proxySampleCount) },
    (_, at) => (size * BigInt(2 * at + 1)) / (2n * proxySampleCount),
  );
  return [...new Set(offsets)]
    .filter((offset) => offset > 0n && offset < size - 1n)
    .map((offset) => ({ family: prefix.family, value: prefix.value + offset }))
    .filter(({ value }) => !localNetwork.addresses.some((own) => own.value === value))
    .map((address) => targetOf(address, device));
}

/** Finds the link that is on the target's interface and contains the target's address. */
export function findLink(
  links: readonly PoolLink[],
  { address, device }: NeighbourTarget,
): PoolLink | undefined {
  return links.find((link) => link.device === device && contains(link.prefix, address));
}

/** A machine that answers for every address of a link. Its answers say nothing about who uses an address. */
export interface ArpProxy {
  readonly pool: string;
  readonly device: string;
  readonly mac: string;
}

/**
 * Finds the link's ARP proxies in `entries`, the neighbour table indexed by `keyOf`. A proxy answers for every address,
 * so there is none if one of the sample addresses in `link.sampleTargets` got no answer.
 */
export function findArpProxies(
  link: PoolLink,
  entries: ReadonlyMap<string, NeighbourEntry>,
): readonly ArpProxy[] {
  const macs = link.sampleTargets.flatMap((sample) => entries.get(keyOf(sample))?.mac ?? []);
  if (macs.length < link.sampleTargets.length) return [];
  return [...new Set(macs)]
    .filter((mac) => macs.filter((each) => each === mac).length >= minProxyAnswers)
    .map((mac) => ({ pool: link.pool, device: link.device, mac }));
}
