/**
 * Addresses of pools that somebody has on the hosts' own networks, as far as this host knows. No container gets them:
 * a pool that is the LAN would take the address of a host, or of the router, as soon as nobody excluded it.
 */
import { type NetworkInterfaceInfo, networkInterfaces } from 'node:os';
import {
  type Address,
  bitsOf,
  type Cidr,
  contains,
  covers,
  formatAddress,
  formatPrefix,
  mergePrefixes,
  noMoreThan,
  overlaps,
  type Prefix,
  prefixOf,
  sizeNumber,
} from '@hedgerow/core/address';
import { blockOf, bookPool, type ReservedReason, reservedReason } from '@hedgerow/core/book';
import type { MemberId } from '@hedgerow/core/crypto';
import { hostPrefixes, type MemberBody } from '@hedgerow/core/entries';
import type { Pool } from '@hedgerow/core/pool';
import { single, validAddresses } from '../../support/addresses.ts';
import { type HostNetwork, hostPlaces, hostRouters } from './networks.ts';

/** Most prefixes that a pool keeps back beside its own exclusions: plugins read them at each ADD. */
export const maxHeldBack = 512;

/** What other members tell of their hosts. */
export type HostsOfMembers = ReadonlyMap<MemberId, Pick<MemberBody, 'nodeAddresses' | 'inPools'>>;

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

/** What this host tells others to keep back: its addresses that containers would get. */
export function ownInPools(pools: readonly Pool[], { addresses }: Neighbourhood): readonly Cidr[] {
  return hostPrefixes(addresses.filter((address) => pools.some((pool) => isGiven(pool, address))));
}

/** The pools as plugins of this host may use them: without the addresses of hosts, routers and `foreign` machines. Of very many those in `blocks`, which are this node's, come first. */
export function withoutHosts(
  pools: readonly Pool[],
  { addresses, routers }: Neighbourhood,
  members: HostsOfMembers,
  blocks: readonly Prefix[] = [],
  foreign: readonly Address[] = [],
): readonly Pool[] {
  const near = [...addresses, ...routers].map(single);
  return pools.map((pool) => {
    const told = [...members.values()].flatMap((member) => toldIn(pool, member));
    const all = [...near, ...told, ...foreign.map(single)];
    const found = mergePrefixes(all.filter((each) => isNews(pool, each)));
    if (found.length === 0) return pool;
    const kept =
      found.length > maxHeldBack
        ? firstIn(near, firstIn(blocks, found)).slice(0, maxHeldBack)
        : found;
    return { ...pool, exclude: [...(pool.exclude ?? []), ...kept.map(formatPrefix)] };
  });
}

/**
 * The addresses of a member's host in a pool. No more than half of the pool: who lies about its host must not take the
 * pool from all others.
 */
export function toldIn(
  pool: Pick<Pool, 'prefix'>,
  { nodeAddresses, inPools = [] }: Pick<MemberBody, 'nodeAddresses' | 'inPools'>,
): readonly Prefix[] {
  const whole = prefixOf(pool.prefix);
  const told = [...validAddresses(nodeAddresses).map(single), ...inPools.map(prefixOf)];
  const inside = told.filter((each) => covers(whole, each));
  return inside.length === 0 ? [] : noMoreThan(mergePrefixes(inside), sizeNumber(whole) / 2);
}

/** False for what the pool keeps by itself. */
function isNews(pool: Pool, prefix: Prefix): boolean {
  if (prefix.length === bitsOf(prefix.family)) return isGiven(pool, prefix);
  return !(pool.exclude ?? []).some((each) => covers(prefixOf(each), prefix));
}

/** True for an address that containers get, by what the pool says. */
export function isGiven(pool: Pool, address: Address): boolean {
  return whyKept(pool, address) === undefined;
}

/** True for an address that only the pool's `exclude` keeps from containers. */
export function isExcluded(pool: Pool, address: Address): boolean {
  return whyKept(pool, address) === 'pool-excluded';
}

function whyKept(pool: Pool, address: Address): ReservedReason | 'outside' | undefined {
  const book = bookPool(pool);
  if (!contains(book.prefix, address)) return 'outside';
  return reservedReason(book, blockOf(book, address), address);
}

/** The router that containers would have to know, where a pool names another. In words, or nothing. */
export function routerProblem(pool: Pool, router: Address): readonly string[] {
  const why = whyKept(pool, router);
  if (why !== undefined && why !== 'perhaps-router' && why !== 'outside-range') return [];
  const text = formatAddress(router);
  return [
    `contains ${text}, a router of this host: that address is not allocated, but containers do not use it as their gateway: run hedgerow pool set ${pool.name} gateway=${text}`,
  ];
}

/** All of them, those first that meet one of these places. */
function firstIn(places: readonly Prefix[], all: readonly Prefix[]): readonly Prefix[] {
  const isIn = (prefix: Prefix): boolean => places.some((each) => overlaps(prefix, each));
  return [...all.filter(isIn), ...all.filter((each) => !isIn(each))];
}
