/** Chooses the block size of a new pool whose definition has no `block=`. */
import { bitsOf, prefixOf } from '../address/index.ts';
import { must } from '../result.ts';
import { countSpans, parseSpan, type Span, withoutSpans } from '../spans/spans.ts';
import type { Pool } from './types.ts';

/** A block of a large pool has 2^6 addresses. */
const largeBlockBits = 6;
/** A smaller pool is cut into about this many blocks. */
const targetBlockCount = 64;
/** Up to this many usable addresses, a block is one address, so that no free address is stranded on another node. */
const singleAddressPoolLimit = 256;
/**
 * Replaces `singleAddressPoolLimit` for a pool with a static area. Static addresses can move between nodes independently only in
 * single-address blocks.
 */
const singleAddressStaticLimit = 1024;

/**
 * Returns the block length of a large pool: /26 or /122, or the whole pool if that is smaller. Earlier releases used
 * this length for every pool.
 */
export function largeBlockLength(pool: Pick<Pool, 'prefix'>): number {
  const { family, length } = prefixOf(pool.prefix);
  return Math.max(bitsOf(family) - largeBlockBits, length);
}

/**
 * Chooses a block length that suits the number of usable addresses in a valid pool. With `subnet=block`, each block is
 * a subnet, and so always gets the size that large pools use.
 */
export function autoBlockLength(pool: Pool): number {
  const largeLength = largeBlockLength(pool);
  if (pool.subnet === 'block') return largeLength;
  const { prefix, range = [prefix], exclude = [] } = pool;
  const spansOf = (items: readonly string[]): Span[] => items.map((item) => must(parseSpan(item)));
  const staticOrExcludedSpans = spansOf([...(pool.static ?? []), ...exclude]);
  const usableAddressCount = Number(
    countSpans(withoutSpans(spansOf(range), staticOrExcludedSpans)),
  );
  const bits = bitsOf(prefixOf(prefix).family);
  if (
    usableAddressCount <=
    (pool.static === undefined ? singleAddressPoolLimit : singleAddressStaticLimit)
  )
    return bits;
  return Math.max(largeLength, bits - Math.round(Math.log2(usableAddressCount / targetBlockCount)));
}
