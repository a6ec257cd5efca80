import {
  type Address,
  bitsOf,
  covers,
  formatPrefix,
  mergePrefixes,
  overlaps,
  type Prefix,
  prefixOf,
} from '@hedgerow/core/address';
import type { Pool } from '@hedgerow/core/pool';
import { type HostsOfMembers, isGiven, toldIn } from '../../host/machine/poolAddresses.ts';
import type { Neighbourhood } from '../../host/routes/index.ts';
import { single } from '../../support/addresses.ts';

/** Most prefixes that a pool keeps back beside its own exclusions: plugins read them at each ADD. */
export const maxHeldBack = 512;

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

/** False for what the pool keeps by itself. */
function isNews(pool: Pool, prefix: Prefix): boolean {
  if (prefix.length === bitsOf(prefix.family)) return isGiven(pool, prefix);
  return !(pool.exclude ?? []).some((each) => covers(prefixOf(each), prefix));
}

/** All of them, those first that meet one of these places. */
function firstIn(places: readonly Prefix[], all: readonly Prefix[]): readonly Prefix[] {
  const isIn = (prefix: Prefix): boolean => places.some((each) => overlaps(prefix, each));
  return [...all.filter(isIn), ...all.filter((each) => !isIn(each))];
}
