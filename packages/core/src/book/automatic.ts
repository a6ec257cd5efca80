// Which addresses of a pool are allocated without being requested: those in its ranges, outside its static area, its
// exclusions and the addresses that its subnet keeps. A disabled pool has none. `candidates` yields the same addresses
// one by one.

import {
  bitsOf,
  enclosingPrefix,
  formatAddress,
  mergePrefixes,
  overlaps,
} from '../address/index.ts';
import type { Prefix } from '../address/types.ts';
import type { Pool } from '../pool/types.ts';
import { countSpans, prefixesOf, type Span, spanOf, withoutSpans } from '../spans/spans.ts';
import { bookPool, isInRangeOrStaticArea, reservedRoles } from './subnet.ts';
import type { BookPool } from './types.ts';

/**
 * The addresses of `area` that may be allocated automatically, as disjoint spans. `area` is a block, several blocks or
 * the whole pool. With `subnet=block`, a block's gateway, first and last addresses are left out only if `area` is one
 * block. `excluded` are one network's exclusions.
 */
export function autoAllocatableSpans(
  pool: BookPool,
  area: Prefix,
  excluded: readonly Prefix[] = [],
): readonly Span[] {
  const { family } = area;
  const hasReservedAddresses = pool.subnet === 'pool' || area.length === pool.blockLength;
  const reservedAddresses = hasReservedAddresses ? [...reservedRoles(pool, area).keys()] : [];
  return withoutSpans(
    [spanOf(area)],
    [
      ...withheldSpans(pool),
      ...[...(pool.excluded ?? []), ...excluded].filter((each) => overlaps(each, area)).map(spanOf),
      ...reservedAddresses.map((value) => ({ family, first: value, last: value })),
    ],
  );
}

/**
 * The addresses that the pool's ranges, static area or disabled state exclude from automatic allocation. The spans may
 * overlap.
 */
export function withheldSpans({
  prefix,
  ranges,
  statics = [],
  isDisabled,
}: BookPool): readonly Span[] {
  const wholePoolSpans = [spanOf(prefix)];
  if (isDisabled === true) return wholePoolSpans;
  return ranges === undefined ? statics : [...withoutSpans(wholePoolSpans, ranges), ...statics];
}

const usableBlocksCache = new WeakMap<BookPool, readonly Prefix[]>();

/** The blocks that have an address for automatic allocation, as merged prefixes in address order. */
export function usableBlocks(pool: BookPool, excluded: readonly Prefix[] = []): readonly Prefix[] {
  if (excluded.length > 0) return findUsableBlocks(pool, excluded);
  const usable = usableBlocksCache.get(pool) ?? findUsableBlocks(pool, excluded);
  usableBlocksCache.set(pool, usable);
  return usable;
}

function findUsableBlocks(pool: BookPool, excluded: readonly Prefix[]): readonly Prefix[] {
  // A block that is its own subnet may have only its reserved addresses left.
  const isInUsableBlock = (part: Prefix): boolean =>
    pool.subnet === 'pool' ||
    part.length <= pool.blockLength ||
    autoAllocatableSpans(pool, enclosingPrefix(part, pool.blockLength), excluded).length > 0;
  return mergePrefixes(
    autoAllocatableSpans(pool, pool.prefix, excluded)
      .flatMap(prefixesOf)
      .filter(isInUsableBlock)
      .map((each) => enclosingPrefix(each, Math.min(each.length, pool.blockLength))),
  );
}

/**
 * Warnings about a valid pool's ranges, static area and sticky names. Each is a sentence that begins with the pool's
 * name.
 */
export function rangeWarnings({ disabled: _, ...pool }: Pool): readonly string[] {
  const parsed = bookPool(pool);
  const { family } = parsed.prefix;
  const bits = bitsOf(family);
  const warnings: string[] = [];
  for (const [value, role] of pool.subnet === 'pool' ? reservedRoles(parsed, parsed.prefix) : []) {
    const isDefaultGateway = role === 'gateway' && pool.gateway === undefined;
    if (!isDefaultGateway || !isInRangeOrStaticArea(parsed, { family, value })) continue;
    const gateway = formatAddress({ family, value });
    warnings.push(
      `${gateway} is listed, but is not allocated, because it is the default gateway; to allocate it, set gateway=ADDRESS or gateway=none, together with exclude-=${gateway}`,
    );
  }
  const hasRangeOrStatic = pool.range !== undefined || pool.static !== undefined;
  if (hasRangeOrStatic && autoAllocatableSpans(parsed, parsed.prefix).length === 0)
    warnings.push(
      'no address is left for automatic allocation, so every container must request one',
    );
  if (parsed.statics !== undefined && pool.blockLength < bits && !pool.durable) {
    warnings.push(
      `its ${countSpans(parsed.statics)} static addresses lie in blocks of /${pool.blockLength}, and while a container uses a block, other hosts cannot allocate from it; ` +
        `to request any static address on any host, use a pool with block=${bits}`,
    );
  }
  if (pool.stickyMs && pool.blockLength < bits) {
    warnings.push(
      `in blocks of /${pool.blockLength}, a name keeps its address only on its own host; ` +
        `for addresses that follow names to other hosts, create a pool with block=${bits}`,
    );
  }
  return warnings.map((warning) => `pool ${pool.name}: ${warning}`);
}
