/** A peer's allocations, for the member's reports on addresses. */
import { bitsOf, formatPrefix, type Prefix, prefixOf } from '@hedgerow/core/address';
import { shownHoldings } from '@hedgerow/core/internal/cluster';
import type { Pool } from '@hedgerow/core/internal/pool';
import { countRanges } from '@hedgerow/core/internal/ranges';
import type { BlockAddress, PoolCounts } from '../contract/addresses.ts';
import type { LocalAllocations } from '../member/addresses/localAllocations.ts';
import { type LocalTotals, zeroCounts } from '../member/addresses/localTotals.ts';
import { rangePools } from '../member/runtime/poolKinds.ts';
import type { Steps } from '../support/turns.ts';
import type { OwnRanges } from './ownRanges.ts';
import { allocatableIn, holderOf, rangeAddresses, rangeDetail } from './views.ts';

/** Reads the allocations from the peer's ranges. */
export function rangeAllocations(own: OwnRanges): LocalAllocations {
  function* countEachPool<T>(count: (own: OwnRanges, pool: Pool) => T): Steps<readonly T[]> {
    yield;
    return rangePools(own.node).map((pool) => count(own, pool));
  }
  return {
    list: async (filter) => rangeAddresses(own, filter),
    describe: (_, address) => rangeDetail(own, address),
    listBlock: (_, block) => listRange(own, block),
    listDisallowed: () => [],
    totals: () => countEachPool(rangeTotals),
    poolCounts: () => countEachPool(rangePoolCounts),
  };
}

function listRange({ allocations }: OwnRanges, prefix: Prefix): readonly BlockAddress[] {
  const text = formatPrefix(prefix);
  return allocations
    .list()
    .filter(({ range }) => range === text)
    .map((each) => ({ address: each.address, state: 'used', holder: holderOf(each) }));
}

/** A peer's share. The rest of a range counts as kept, because the program may use it without an allocation. */
function rangeTotals(ranges: OwnRanges, pool: Pool): LocalTotals {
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
