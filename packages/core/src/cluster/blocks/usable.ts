/**
 * The part of a pool that is allocated automatically. Members own the whole prefix, but a block without such an address
 * is opened only for a requested address, and does not count towards a member's share.
 */
import { covers, prefixOf, sizeOf, subtract } from '../../address/index.ts';
import type { Prefix } from '../../address/types.ts';
import { autoAllocatableSpans, usableBlocks } from '../../book/automatic.ts';
import { bookPool } from '../../book/index.ts';
import type { MemberId } from '../../crypto/types.ts';
import type { OwnershipView } from '../../ownership/types.ts';
import type { Pool } from '../../pool/types.ts';
import { countSpans } from '../../spans/spans.ts';

type PoolSharesByMember = ReadonlyMap<MemberId, bigint>;

/** How much of a pool is allocated automatically. */
export interface PoolCapacity {
  /** The blocks that have an automatically allocated address, as merged prefixes. `unusable` has the others. */
  readonly usable: readonly Prefix[];
  readonly unusable: readonly Prefix[];
  readonly blocks: number;
  readonly addresses: number;
}

/** Caches for results that most steps need. Pools and shares are immutable. */
const capacityCache = new WeakMap<Pool, PoolCapacity>();
const sharesCache = new WeakMap<
  PoolSharesByMember,
  { readonly pool: Pool; readonly shares: PoolSharesByMember }
>();

/** The capacity of a pool. A disabled pool has none. */
export function capacityOf(pool: Pool): PoolCapacity {
  const cached = capacityCache.get(pool);
  if (cached !== undefined) return cached;
  const poolLayout = bookPool(pool);
  const usable = usableBlocks(poolLayout);
  const capacity = {
    usable,
    unusable: subtract(poolLayout.prefix, usable),
    blocks: usable.reduce((sum, { length }) => sum + 2 ** (pool.blockLength - length), 0),
    addresses: Number(countSpans(autoAllocatableSpans(poolLayout, poolLayout.prefix))),
  };
  capacityCache.set(pool, capacity);
  return capacity;
}

/** How many addresses in usable blocks each member owns, as the view has it. */
export function usableShares(view: OwnershipView, pool: Pool): PoolSharesByMember {
  const all = view.shares(pool.name);
  const { usable, unusable } = capacityOf(pool);
  if (unusable.length === 0) return all;
  const cached = sharesCache.get(all);
  if (cached?.pool === pool) return cached.shares;
  const shares = sharesWithin(view, pool, usable);
  sharesCache.set(all, { pool, shares });
  return shares;
}

/** How many addresses of these disjoint prefixes each member owns. Members that own none are left out. */
export function sharesWithin(
  view: OwnershipView,
  pool: Pool,
  area: readonly Prefix[],
): PoolSharesByMember {
  const shares = new Map<MemberId, bigint>();
  for (const { owner, prefix } of view.pieces(pool.name)) {
    const size = overlapSize(prefixOf(prefix), area);
    if (size > 0n) shares.set(owner, (shares.get(owner) ?? 0n) + size);
  }
  return shares;
}

/** How many addresses of a prefix lie in these disjoint prefixes. */
export function overlapSize(prefix: Prefix, area: readonly Prefix[]): bigint {
  let size = 0n;
  for (const part of area) {
    if (covers(part, prefix)) return sizeOf(prefix);
    if (covers(prefix, part)) size += sizeOf(part);
  }
  return size;
}
