// The order in which addresses are tried: round-robin within a block, from where the last search ended, so that the
// most recently allocated address is tried last. The cursor is only a hint: any cursor yields every usable address
// once.

import { compareAddress, contains, covers, overlaps, sizeNumber } from '../address/index.ts';
import type { Address, Prefix } from '../address/types.ts';
import { countSpans, inSpans } from '../spans/spans.ts';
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

/**
 * Yields once each address of a block that may be allocated automatically. Starts after `cursor` and wraps around, or
 * starts at the block's beginning if the cursor is outside. The caller skips addresses that are in use or in cooldown.
 */
export function* candidates(
  pool: BookPool,
  block: Prefix,
  excluded: readonly Prefix[] = [],
  cursor?: Address,
): IterableIterator<Address> {
  const { family } = block;
  const size = sizeNumber(block);
  const exclusions = excludedNear(pool, block, excluded);
  const start = cursor && contains(block, cursor) ? Number(cursor.value - block.value) + 1 : 0;
  const roles = reservedRoles(pool, block);
  const mayWithhold = isPoolRestricted(pool);
  for (let step = 0; step < size; step++) {
    const address = { family, value: block.value + BigInt((start + step) % size) };
    if (roles.has(address.value) || exclusions.some((prefix) => contains(prefix, address)))
      continue;
    if (mayWithhold && isWithheld(pool, address)) continue;
    yield address;
  }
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
