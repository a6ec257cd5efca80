/** Counts the addresses that this host owns, each under exactly one state. */

import { type Address, contains, type Prefix, prefixOf, subtract } from '@hedgerow/core/address';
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
import type { PoolCounts } from '../contract/addresses.ts';
import { effectiveCooldownMs } from '../member/addresses/cooldown.ts';
import type { LocalTotals } from '../member/addresses/localTotals.ts';
import { unavailableOnNode } from '../member/status/localPools.ts';
import {
  categoryOf,
  causesAt,
  mergedPrefixes,
  type UnavailablePrefix,
} from '../member/status/unavailable.ts';
import type { Steps } from '../support/turns.ts';
import { stickyRemainingMs } from './addressViews.ts';
import type { Host } from './host.ts';
import { runLocation } from './locations.ts';
import { nodeFiles } from './rundir/nodeFiles.ts';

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
export function* localTotals(host: Host): Steps<readonly LocalTotals[]> {
  return (yield* poolInventories(host)).map(({ pool, owned, inUse, kept, cooldown }) => ({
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

/** Counts this node's addresses in each pool, in the categories that the metrics use. */
export function* poolCounts(host: Host): Steps<readonly PoolCounts[]> {
  const toSafeNumber = (count: bigint): number => Math.min(Number(count), Number.MAX_SAFE_INTEGER);
  return (yield* poolInventories(host)).map(({ pool, owned, inUse, kept }) => {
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

function* poolInventories(host: Host): Steps<readonly PoolInventory[]> {
  const claimedAddresses = [...(yield* host.runDirectory.claimedBlocks())];
  const all: PoolInventory[] = [];
  for (const pool of host.pools) {
    const names = claimedAddresses.filter(([, at]) => at.pool === pool.name).map(([name]) => name);
    all.push(yield* inventoryOf(host, pool, names));
  }
  return all;
}

function* inventoryOf(host: Host, pool: Pool, claimed: readonly string[]): Steps<PoolInventory> {
  const unavailable = unavailableOnNode(host, pool);
  const holdings = shownHoldings(host.shell.state, host.env.nowMs).filter(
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
  for (const binding of host.durable.bound.values()) {
    if (binding.pool === pool.name) add(inUse, locateBinding(binding).address);
    yield;
  }
  const place = runLocation(host);
  const cooldownPolicy = { name: pool.name, restMs: effectiveCooldownMs(host.options, pool) };
  for (const address of releasedAddresses(host, pool)) {
    if (stickyRemainingMs(host, pool, address) > 0) add(kept, address);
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
function* releasedAddresses(host: Host, { name }: Pool): Generator<Address> {
  for (const file of namesIn(nodeFiles, `${poolsPath(runLocation(host))}/${name}/resting`)) {
    const address = parseAddressName(file);
    if (address) yield address;
  }
  for (const { pool, prefix } of host.shell.state.names?.kept.values() ?? [])
    if (pool === name) yield prefixOf(prefix);
}
