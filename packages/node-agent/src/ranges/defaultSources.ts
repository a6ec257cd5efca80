/** Chooses the pools of an `allocate` that names none. A pool and the fallbacks that were added to it supply one address. */
import { ok, type Result, refuse } from '@hedgerow/core';
import type { Address } from '@hedgerow/core/address';
import { chainPools, type Pool, servesZone } from '@hedgerow/core/internal/pool';
import { foundingPools } from '../library/foundingPools.ts';
import { rangePools } from '../member/runtime/poolKinds.ts';
import type { PoolRanges } from './allocations.ts';
import type { Peer } from './peer.ts';

/**
 * Selects the sources of a name among the `candidates`, of which there is at least one. It skips a disabled pool, unless a
 * fallback replaces it: the name would then lack an address that other peers' names get. Code: `no-space`.
 */
export function defaultSources(
  peer: Peer,
  name: string,
  candidates: readonly PoolRanges[],
  requested: Address | undefined,
): Result<readonly PoolRanges[]> {
  const pools = candidates.map(({ pool }) => pool);
  const sources: PoolRanges[] = [];
  for (const chain of chainPools(pools, foundingPools(peer.membership))) {
    const inChain = candidates.filter(({ pool }) => chain.includes(pool));
    const selected = peer.ranges.allocations.selectSources(name, inChain, requested);
    const fallback = selected.length === 0 ? fallbackWithoutRange(peer, chain) : undefined;
    if (fallback !== undefined)
      return refuse(
        'no-space',
        `Pool ${chain[0]?.name} is disabled, and this peer has no range in its fallback. Call requestRange({ pools: ['${fallback.name}'] }).`,
      );
    sources.push(...selected);
  }
  // If all pools are disabled, the allocation says so.
  return ok(sources.length > 0 ? sources : candidates);
}

/** The pool that replaces these disabled ones, unless this peer has a range in such a pool already. */
function fallbackWithoutRange(
  { ranges, membership }: Peer,
  disabled: readonly Pool[],
): Pool | undefined {
  const { zone = '' } = ranges.node.options;
  const fallbacks = chainPools(rangePools(ranges.node), foundingPools(membership))
    .filter((chain) => chain.some((pool) => disabled.includes(pool)))
    .flat()
    .filter((pool) => !pool.disabled && servesZone(pool, zone));
  const hasRange = fallbacks.some(({ name }) => ranges.stored.some(({ pool }) => pool === name));
  return hasRange ? undefined : fallbacks[0];
}
