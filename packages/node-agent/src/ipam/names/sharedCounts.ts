/** Counts the addresses of `durable=only` pools. An address is free only while the limit on names leaves room for it. */
import { must } from '@hedgerow/core';
import { parseAddress } from '@hedgerow/core/address';
import { blockOf, bookPool, countAllocatable, reservedReason } from '@hedgerow/core/internal/book';
import { maxNames, type NameBinding } from '@hedgerow/core/internal/nameLog';
import type { Pool } from '@hedgerow/core/internal/pool';
import { inSpans, prefixesOf } from '@hedgerow/core/internal/spans';
import type { PoolCounts } from '../../contract/addresses.ts';
import type { Parts } from '../../member/runtime/parts.ts';
import { durablePools } from '../../member/runtime/poolKinds.ts';
import { eachInTurns } from '../../support/turns.ts';
import { sharedNamesOf } from '../state.ts';

interface UnallocatedCounts {
  /** The addresses that new names can get automatically. */
  readonly free: bigint;
  /** The further addresses that they can get on request. */
  readonly static: bigint;
  /** The unallocated addresses beyond the limit on names, or all of them in a disabled pool. */
  readonly withheld: bigint;
  /** `free`, and the allocated addresses whose release would add to it. */
  readonly capacity: bigint;
}

const minBigInt = (a: bigint, b: bigint): bigint => (a < b ? a : b);

/** Counts the unallocated addresses of a pool that has these bindings. */
export async function countUnallocated(
  pool: Pool,
  bindings: readonly Pick<NameBinding, 'address'>[],
): Promise<UnallocatedCounts> {
  const selectionPool = bookPool(pool);
  const autoAllocatableCount = countAllocatable(
    selectionPool,
    selectionPool.prefix,
    selectionPool.statics?.flatMap(prefixesOf),
  );
  const unusedCounts = {
    automatic: autoAllocatableCount,
    all: countAllocatable(selectionPool, selectionPool.prefix),
  };
  await eachInTurns(bindings, (binding) => {
    const address = must(parseAddress(binding.address));
    if (reservedReason(selectionPool, blockOf(selectionPool, address), address) !== undefined)
      return;
    unusedCounts.all -= 1n;
    if (!inSpans(selectionPool.statics, address)) unusedCounts.automatic -= 1n;
  });
  const limit = pool.disabled ? 0 : maxNames;
  const availableCount = minBigInt(unusedCounts.all, BigInt(Math.max(0, limit - bindings.length)));
  const free = minBigInt(unusedCounts.automatic, availableCount);
  return {
    free,
    static: availableCount - free,
    withheld: unusedCounts.all - availableCount,
    capacity: minBigInt(autoAllocatableCount, BigInt(limit)),
  };
}

/** The counts of each whole `durable=only` pool, according to this replica. */
export function durableOnlyPoolCounts(
  parts: Pick<Parts, 'env' | 'features'>,
): Promise<PoolCounts[]> {
  return Promise.all(
    durablePools(parts).map(async (pool) => {
      const bindings = sharedNamesOf(parts).table.list(pool.name);
      const tally = await countUnallocated(pool, bindings);
      return {
        pool: pool.name,
        used: bindings.length,
        free: Number(tally.free),
        reserve: 0,
        static: Number(tally.static),
        withheld: Math.min(Number(tally.withheld), Number.MAX_SAFE_INTEGER),
        capacity: Number(tally.capacity),
      };
    }),
  );
}
