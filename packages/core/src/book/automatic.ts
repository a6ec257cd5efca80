// Which addresses of a pool are allocated without being requested: those in its ranges, outside its static area, its exclusions
// and the addresses that its subnet keeps. A disabled pool has none. `candidates` yields the same addresses one by one.

import { enclosingPrefix, mergePrefixes, subtract } from '../address/index.ts';
import { prefixesOf, type Span, spanOf, withoutSpans } from '../address/spans.ts';
import type { Prefix } from '../address/types.ts';
import { rolesIn } from './subnet.ts';
import type { BookPool } from './types.ts';

/**
 * The addresses of `area` that may be allocated automatically, as disjoint spans. `area` is a block, several blocks or the whole
 * pool. With `subnet=block`, what each block keeps is left out only if `area` is one block. `excluded`: what one network excludes.
 */
export function automaticIn(
  pool: BookPool,
  area: Prefix,
  excluded: readonly Prefix[] = [],
): readonly Span[] {
  const { family } = area;
  const hasRoles = pool.subnet === 'pool' || area.length === pool.blockLength;
  const roles = hasRoles ? [...rolesIn(pool, area).keys()] : [];
  return withoutSpans(
    [spanOf(area)],
    [
      ...withheldSpans(pool),
      ...[...(pool.excluded ?? []), ...excluded].map(spanOf),
      ...roles.map((value) => ({ family, first: value, last: value })),
    ],
  );
}

/** The addresses for which `isWithheld` is true. The spans may overlap. */
export function withheldSpans({
  prefix,
  ranges,
  statics = [],
  isDisabled,
}: BookPool): readonly Span[] {
  const whole = [spanOf(prefix)];
  if (isDisabled === true) return whole;
  return ranges === undefined ? statics : [...withoutSpans(whole, ranges), ...statics];
}

const usableOfPools = new WeakMap<BookPool, readonly Prefix[]>();

/** The blocks that have an address for automatic allocation, as merged prefixes in address order. */
export function usableBlocks(pool: BookPool, excluded: readonly Prefix[] = []): readonly Prefix[] {
  if (excluded.length > 0) return findUsable(pool, excluded);
  const usable = usableOfPools.get(pool) ?? findUsable(pool, excluded);
  usableOfPools.set(pool, usable);
  return usable;
}

function findUsable(pool: BookPool, excluded: readonly Prefix[]): readonly Prefix[] {
  return mergePrefixes(
    automaticIn(pool, pool.prefix, excluded)
      .flatMap(prefixesOf)
      .map((each) => enclosingPrefix(each, Math.min(each.length, pool.blockLength))),
  );
}

/** The other blocks of the pool. A node opens one only for a requested address. */
export function unusableBlocks(pool: BookPool): readonly Prefix[] {
  return subtract(pool.prefix, usableBlocks(pool));
}
