/** Counts the addresses that this node owns, each under exactly one state. */

import {
  type Address,
  bitsOf,
  contains,
  type Prefix,
  prefixOf,
  subtract,
} from '@hedgerow/core/address';
import { bookPool, countAllocatable } from '@hedgerow/core/internal/book';
import {
  locateBinding,
  namesIn,
  parseAddressName,
  poolsPath,
  restLeft,
} from '@hedgerow/core/internal/claims';
import { isClusterSticky, shownHoldings } from '@hedgerow/core/internal/cluster';
import type { Pool } from '@hedgerow/core/internal/pool';
import { countRanges } from '@hedgerow/core/internal/ranges';
import type { Host } from '../../containers/host.ts';
import { effectiveCooldownMs, runLocation } from '../../containers/locations.ts';
import { nodeFiles } from '../../containers/rundir/nodeFiles.ts';
import type { PoolCounts } from '../../contract/addresses.ts';
import type { OwnRanges } from '../../ranges/ownRanges.ts';
import { allocatableIn } from '../../ranges/views.ts';
import type { Steps } from '../../support/turns.ts';
import { rangePools } from '../runtime/poolKinds.ts';
import { stickyRemainingMs, type ViewSources } from './addressViews.ts';
import { unavailableOnNode } from './localPools.ts';
import { categoryOf, causesAt, mergedPrefixes, type UnavailablePrefix } from './unavailable.ts';

type Sources = ViewSources;

/** The states of an allocatable address. */
export const addressStates = ['inUse', 'kept', 'cooldown', 'heldDown', 'withheld', 'free'] as const;

/** The number of addresses in each state. `disallowed` counts those in use that the pool no longer allocates. */
export type Counts = Record<(typeof addressStates)[number] | 'disallowed', bigint>;

/** Returns counts that are all zero. */
export function zeroCounts(): Counts {
  return Object.fromEntries([...addressStates, 'disallowed'].map((state) => [state, 0n])) as Counts;
}

/** An address that is unavailable for several reasons counts under the first matching category in this list. */
const categoryPrecedence = ['never', 'heldDown', 'withheld', 'static'] as const;

/** The categories of an address that nothing makes unavailable: it is in an open block, or in the reserve. */
const availableCategories = ['open', 'reserve'] as const;

type AvailableCategory = (typeof availableCategories)[number];
type CountsByCategory = Record<(typeof categoryPrecedence)[number] | AvailableCategory, bigint>;

/**
 * This node's address counts in one pool. `owned` includes the addresses of the other three tallies, except those that
 * are never allocatable.
 */
type PoolInventory = { readonly pool: Pool } & Record<
  'owned' | 'inUse' | 'kept' | 'cooldown',
  CountsByCategory
>;

function emptyTally(): CountsByCategory {
  return { never: 0n, heldDown: 0n, withheld: 0n, static: 0n, open: 0n, reserve: 0n };
}

/** The addresses that are allocated automatically or on request. */
function availableCount(tally: CountsByCategory): bigint {
  return tally.open + tally.reserve + tally.static;
}

/** This node's share of each pool's totals. */
export function* localTotals(parts: Sources): Steps<readonly (Counts & { pool: string })[]> {
  const { ranges } = parts;
  if (ranges) return rangePools(parts).map((pool) => rangeTotals(ranges, pool));
  return (yield* poolInventories(parts)).map(({ pool, owned, inUse, kept, cooldown }) => ({
    pool: pool.name,
    inUse: availableCount(inUse) + inUse.heldDown + inUse.withheld,
    kept: availableCount(kept),
    cooldown: availableCount(cooldown),
    heldDown: owned.heldDown - inUse.heldDown,
    withheld: owned.withheld - inUse.withheld,
    free:
      availableCount(owned) -
      availableCount(inUse) -
      availableCount(kept) -
      availableCount(cooldown),
    disallowed: inUse.never,
  }));
}

/** A peer's share. The rest of a range counts as kept, because the program may use it without an allocation. */
function rangeTotals(ranges: OwnRanges, pool: Pool): Counts & { pool: string } {
  const isInPool = (each: { readonly pool: string }): boolean => each.pool === pool.name;
  const holdings = shownHoldings(ranges.node.shell.state, ranges.node.env.nowMs).filter(isInPool);
  const inRanges = allocatableIn(pool, ranges.stored.filter(isInPool));
  const inUse = BigInt(ranges.allocations.list().filter(isInPool).length);
  const heldDown = allocatableIn(
    pool,
    holdings.filter(({ use }) => use === 'resting'),
  );
  const kept = inRanges > inUse ? inRanges - inUse : 0n;
  const free = allocatableIn(pool, holdings) - inRanges - heldDown;
  return { ...zeroCounts(), pool: pool.name, inUse, kept, heldDown, free: free > 0n ? free : 0n };
}

/** A peer's counts of a whole pool. */
function rangePoolCounts(keeper: OwnRanges, pool: Pool): PoolCounts {
  const ranges = countRanges(keeper, pool);
  const size = 2 ** (bitsOf(prefixOf(pool.prefix).family) - pool.blockLength);
  const [used, free] = [ranges.used * size, ranges.free * size];
  const capacity = pool.disabled ? 0 : used + free;
  return { pool: pool.name, used, free, reserve: 0, static: 0, withheld: 0, capacity, ranges };
}

/** Counts this node's addresses in each pool, in the categories that the metrics use. */
export function* poolCounts(parts: Sources): Steps<readonly PoolCounts[]> {
  const { ranges } = parts;
  if (ranges) return rangePools(parts).map((pool) => rangePoolCounts(ranges, pool));
  const toSafeNumber = (count: bigint): number => Math.min(Number(count), Number.MAX_SAFE_INTEGER);
  return (yield* poolInventories(parts)).map(({ pool, owned, inUse, kept }) => {
    const stickyBlocks = isClusterSticky(pool) ? kept.open : 0n;
    return {
      pool: pool.name,
      used: toSafeNumber(Object.values(inUse).reduce((sum, count) => sum + count)),
      free: toSafeNumber(owned.open - inUse.open - stickyBlocks),
      reserve: toSafeNumber(owned.reserve - inUse.reserve),
      static: toSafeNumber(owned.static - inUse.static),
      withheld: toSafeNumber(owned.withheld - inUse.withheld),
      capacity: toSafeNumber(owned.open + owned.reserve - stickyBlocks),
    };
  });
}

function* poolInventories(parts: Sources): Steps<readonly PoolInventory[]> {
  const { host } = parts;
  if (host === undefined) return [];
  const claimedAddresses = [...(yield* host.runDirectory.claimedBlocks())];
  const all: PoolInventory[] = [];
  for (const pool of parts.pools) {
    const names = claimedAddresses.filter(([, at]) => at.pool === pool.name).map(([name]) => name);
    all.push(yield* inventoryOf(host, pool, names));
  }
  return all;
}

function* inventoryOf(parts: Host, pool: Pool, claimed: readonly string[]): Steps<PoolInventory> {
  const unavailable = unavailableOnNode(parts, pool);
  const holdings = shownHoldings(parts.shell.state, parts.env.nowMs).filter(
    (holding) => holding.pool === pool.name,
  );
  const prefixesByCategory = {
    open: mergedPrefixes(holdings.filter(({ use }) => use !== 'reserve')),
    reserve: mergedPrefixes(holdings.filter(({ use }) => use === 'reserve')),
  };
  const ownedCounts = yield* countOwned(pool, prefixesByCategory, unavailable);
  const [inUse, kept, cooldown] = [emptyTally(), emptyTally(), emptyTally()];
  const seen = new Set<bigint>();
  function add(tally: CountsByCategory, address: Address): void {
    const availableCategory = availableCategories.find((each) =>
      prefixesByCategory[each].some((area) => contains(area, address)),
    );
    if (availableCategory === undefined || seen.has(address.value)) return;
    seen.add(address.value);
    const categories = causesAt(pool, unavailable, address).map(categoryOf);
    tally[categoryPrecedence.find((each) => categories.includes(each)) ?? availableCategory] += 1n;
  }
  for (const name of claimed) {
    const address = parseAddressName(name);
    if (address) add(inUse, address);
    yield;
  }
  for (const binding of parts.durable.bound.values()) {
    if (binding.pool === pool.name) add(inUse, locateBinding(binding).address);
    yield;
  }
  const place = runLocation(parts);
  const cooldownPolicy = { name: pool.name, restMs: effectiveCooldownMs(parts.options, pool) };
  for (const address of releasedAddresses(parts, pool)) {
    if (stickyRemainingMs(parts, pool, address) > 0) add(kept, address);
    else if (restLeft(nodeFiles, place, cooldownPolicy, address, Date.now()) > 0)
      add(cooldown, address);
    yield;
  }
  return { pool, owned: ownedCounts, inUse, kept, cooldown };
}

/**
 * Counts this node's addresses in a pool by category. An address counts only under its first category in `categoryPrecedence`.
 */
function* countOwned(
  pool: Pool,
  space: Record<AvailableCategory, readonly Prefix[]>,
  unavailable: readonly UnavailablePrefix[],
): Steps<CountsByCategory> {
  const tally = emptyTally();
  for (const supply of availableCategories) {
    let remaining = space[supply];
    let count = yield* countAddresses(pool, remaining);
    for (const category of categoryPrecedence) {
      const removedPrefixes = unavailable
        .filter((each) => categoryOf(each) === category)
        .map(({ prefix }) => prefix);
      if (removedPrefixes.length === 0) continue;
      remaining = remaining.flatMap((area) => subtract(area, removedPrefixes));
      const before = count;
      count = yield* countAddresses(pool, remaining);
      tally[category] += before - count;
    }
    tally[supply] = count;
  }
  return tally;
}

function* countAddresses(pool: Pool, areas: readonly Prefix[]): Steps<bigint> {
  let count = 0n;
  for (const area of areas) {
    count += countAllocatable(bookPool(pool), area);
    yield;
  }
  return count;
}

/** The addresses that may be kept or in cooldown. */
function* releasedAddresses(parts: Host, { name }: Pool): Generator<Address> {
  for (const file of namesIn(nodeFiles, `${poolsPath(runLocation(parts))}/${name}/resting`)) {
    const address = parseAddressName(file);
    if (address) yield address;
  }
  for (const { pool, prefix } of parts.shell.state.names?.kept.values() ?? [])
    if (pool === name) yield prefixOf(prefix);
}
