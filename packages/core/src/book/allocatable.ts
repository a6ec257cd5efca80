// Counts the addresses that a pool can allocate, automatically or on request, without iterating over them. The count
// agrees with `reservedReason`.
import { bitsOf, overlaps } from '../address/index.ts';
import type { Prefix } from '../address/types.ts';
import { countSpans, type Span, spanOf, withoutSpans } from '../spans/spans.ts';
import { blockOf, reservedRoles } from './subnet.ts';
import type { BookPool } from './types.ts';

/**
 * How many addresses of `area`, outside `excluded`, can be allocated automatically or on request while the pool is
 * enabled.
 */
export function countAllocatable(
  pool: BookPool,
  area: Prefix,
  excluded: readonly Prefix[] = [],
): bigint {
  const exclusions = [...(pool.excluded ?? []), ...excluded].filter((each) => overlaps(each, area));
  const allowed = withoutSpans([spanOf(area)], exclusions.map(spanOf));
  const spansOutsideRanges = withoutSpans(allowed, [
    ...(pool.ranges ?? []),
    ...(pool.statics ?? []),
  ]);
  const spans = [
    ...withoutSpans(allowed, spansOutsideRanges),
    ...(pool.ranges ? [] : spansOutsideRanges),
  ];
  return spans.reduce((sum, span) => sum - countReserved(pool, span), countSpans(spans));
}

/**
 * Counts the addresses of a span that subnets reserve, such as gateways. The span must lie wholly inside or wholly
 * outside the pool's ranges and static area (`isListed`), so that all its blocks reserve the same offsets.
 */
function countReserved(pool: BookPool, { family, first, last }: Span): bigint {
  if (pool.subnet === 'pool') {
    const reservedAddresses = [...reservedRoles(pool, pool.prefix).keys()];
    return BigInt(reservedAddresses.filter((value) => first <= value && value <= last).length);
  }
  const size = 1n << BigInt(bitsOf(family) - pool.blockLength);
  let count = 0n;
  for (const offset of new Set([0n, 1n % size, size - 1n])) {
    const value = first + ((offset + size - (first % size)) % size);
    if (value <= last && reservedRoles(pool, blockOf(pool, { family, value })).has(value))
      count += (last - value) / size + 1n;
  }
  return count;
}
