/** How much of a pool a node allocates automatically, and how much it holds back. */
import { prefixOf } from '@hedgerow/core/address';
import { bookPool } from '@hedgerow/core/book';
import { automaticIn, countSpans } from '@hedgerow/core/internal/pool';
import type { PoolReport } from '../../contract/pools.ts';
import type { PoolStatus } from '../../contract/status.ts';

/** The addresses that this node may allocate automatically, free or in use. A disabled pool has none. */
export function capacityOf({ holdings, free }: PoolStatus): number {
  const used = holdings.reduce((sum, { used, usable = 0 }) => sum + Math.min(used, usable), 0);
  return used + free.committed + free.reserve;
}

/** The unallocated addresses that count as neither free nor reserve because they are static or fenced, or the pool is disabled. */
export function withheldOf(
  { holdings, free }: PoolStatus,
  pool: PoolReport | undefined,
  isFenced: boolean,
): number {
  if (pool === undefined || !(isFenced || pool.disabled || pool.static)) return 0;
  const {
    name,
    prefix,
    blockLength,
    subnet,
    exclude,
    gateway = 'none',
    range,
    static: statics = [],
  } = pool;
  const ranges = range === undefined ? {} : { range: [...range, ...statics] };
  const open = bookPool({ name, prefix, blockLength, subnet, exclude, gateway, ...ranges });
  const unallocated = holdings
    .filter(({ use }) => use !== 'resting')
    .map((each) => Number(countSpans(automaticIn(open, prefixOf(each.prefix)))) - each.used)
    .reduce((sum, count) => Math.min(sum + Math.max(0, count), Number.MAX_SAFE_INTEGER), 0);
  return Math.max(0, unallocated - free.committed - free.reserve);
}
