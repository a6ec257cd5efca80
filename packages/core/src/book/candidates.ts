// The order in which addresses are tried: round-robin within a block, from where the last search ended, so that the
// most recently allocated address is tried last. The cursor is only a hint: any cursor yields every usable address
// once.

import {
  compareAddress,
  contains,
  covers,
  lastAddress,
  overlaps,
  sizeNumber,
} from '../address/index.ts';
import type { Address, Prefix } from '../address/types.ts';
import { countSpans, inSpans, type Span } from '../spans/spans.ts';
import { autoAllocatableSpans } from './automatic.ts';
import { isInRangeOrStaticArea, reservedRoles } from './subnet.ts';
import type { BookPool, ReservedReason } from './types.ts';

/** The default cooldown of a released address, in milliseconds. */
export const defaultRestMs: number = 30_000;

/**
 * True while a released address is in its cooldown. Both times are wall-clock milliseconds. If the clock is set back,
 * however far, the address is in cooldown for less than `2 * restMs` in total from then on.
 */
export function isResting(freedMs: number, nowMs: number, restMs: number = defaultRestMs): boolean {
  return Math.abs(nowMs - freedMs) < restMs;
}

/**
 * Returns why an address of this block is not allocated even on request, or undefined if it may be. The caller must
 * check whether the pool is disabled.
 */
export function reservedReason(
  pool: BookPool,
  block: Prefix,
  address: Address,
  excluded: readonly Prefix[] = [],
): ReservedReason | undefined {
  const role = reservedRoles(pool, block).get(address.value);
  if (role) return role;
  const matchingExclusion = pool.excluded?.find((prefix) => contains(prefix, address));
  if (matchingExclusion !== undefined)
    return pool.fenced?.includes(matchingExclusion) ? 'fenced' : 'pool-excluded';
  if (pool.ranges !== undefined && !isInRangeOrStaticArea(pool, address)) return 'outside-range';
  return excluded.some((prefix) => contains(prefix, address)) ? 'excluded' : undefined;
}

/** True if the pool has ranges or a static area, or is disabled. */
export function isPoolRestricted({ ranges, statics, isDisabled }: BookPool): boolean {
  return ranges !== undefined || statics !== undefined || isDisabled === true;
}

/** True if the pool's ranges, its static area or its being disabled keep the address from automatic allocation. */
export function isWithheld({ ranges, statics, isDisabled }: BookPool, address: Address): boolean {
  if (isDisabled === true || inSpans(statics, address)) return true;
  return ranges !== undefined && !inSpans(ranges, address);
}

/** The exclusions of the pool and of one network (`excluded`) that overlap a block. */
export function excludedNear(
  pool: BookPool,
  block: Prefix,
  excluded: readonly Prefix[],
): readonly Prefix[] {
  const all = pool.excluded === undefined ? excluded : [...pool.excluded, ...excluded];
  return all.filter((prefix) => overlaps(prefix, block));
}

/** The hold-down probe covers all of a prefix up to this size, in 17 minutes. Of a larger one it covers the first lap. */
export const maxFullyProbedSize = 65_536;

/**
 * In a larger block, the search returns to the block's beginning at each multiple of this many addresses. The cursor
 * would otherwise never come back, and containers would leave the addresses that probes cover.
 */
export const lapSize = 1_024;

/**
 * Yields once each address of a block that may be allocated automatically. Starts after `cursor` and wraps around, or
 * starts at the block's beginning if the cursor is outside. The caller skips addresses that are in use or in cooldown,
 * and must stop early: a block can have 2^64 addresses.
 */
export function* candidates(
  pool: BookPool,
  block: Prefix,
  excluded: readonly Prefix[] = [],
  cursor?: Address,
): IterableIterator<Address> {
  const spans = autoAllocatableSpans(pool, block, excluded);
  const blockEnd = lastAddress(block).value;
  if (cursor === undefined || !contains(block, cursor))
    return yield* addressesBetween(spans, block.value, blockEnd);
  const hasLaps = sizeNumber(block) > maxFullyProbedSize;
  const lapEnd = hasLaps ? cursor.value | BigInt(lapSize - 1) : blockEnd;
  yield* addressesBetween(spans, cursor.value + 1n, lapEnd);
  yield* addressesBetween(spans, block.value, cursor.value);
  yield* addressesBetween(spans, lapEnd + 1n, blockEnd);
}

/** Yields the addresses of ascending spans from `from` to `to`, inclusive. */
function* addressesBetween(spans: readonly Span[], from: bigint, to: bigint): Generator<Address> {
  for (const { family, first, last } of spans) {
    const end = last < to ? last : to;
    for (let value = first > from ? first : from; value <= end; value++) yield { family, value };
  }
}

/** True if `candidates` yields this address of the block. */
export function isCandidate(
  pool: BookPool,
  block: Prefix,
  address: Address,
  excluded: readonly Prefix[],
): boolean {
  return !isWithheld(pool, address) && reservedReason(pool, block, address, excluded) === undefined;
}

/** How many addresses of a block are allocated automatically: from 0 to the block's size, and at most 2^53 - 1. */
export function usableCount(
  pool: BookPool,
  block: Prefix,
  excluded: readonly Prefix[] = [],
): number {
  const exclusions = excludedNear(pool, block, excluded);
  if (exclusions.some((prefix) => covers(prefix, block))) return 0;
  if (isPoolRestricted(pool) || exclusions.length > 0) {
    const count = countSpans(autoAllocatableSpans(pool, block, exclusions));
    return Math.min(Number(count), Number.MAX_SAFE_INTEGER);
  }
  const { family } = block;
  let count = sizeNumber(block);
  for (const value of reservedRoles(pool, block).keys())
    if (contains(block, { family, value })) count--;
  return count;
}

/**
 * Sorts blocks for a search: in address order, starting at the first that contains or follows the cursor, and wrapping
 * around. Without a cursor, it starts at the lowest block.
 */
export function searchOrder(blocks: readonly Prefix[], cursor?: Address): readonly Prefix[] {
  const sorted = [...blocks].sort(compareAddress);
  if (!cursor) return sorted;
  const start = sorted.findIndex(
    (block) => contains(block, cursor) || compareAddress(block, cursor) > 0,
  );
  const blocksBeforeStart = sorted.splice(0, start);
  return [...sorted, ...blocksBeforeStart];
}
