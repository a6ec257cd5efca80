/** What an operator should know about the ranges, the static area and the sticky names of a valid pool. */
import { bitsOf, formatAddress } from '../address/index.ts';
import { countSpans } from '../address/spans.ts';
import type { Pool } from '../pool/types.ts';
import { automaticIn } from './automatic.ts';
import { bookPool, isListed, rolesIn } from './subnet.ts';

/** Each warning is a sentence that begins with the pool's name. */
export function rangeWarnings({ disabled: _, ...pool }: Pool): readonly string[] {
  const book = bookPool(pool);
  const { family } = book.prefix;
  const bits = bitsOf(family);
  const warnings: string[] = [];
  for (const [value, role] of pool.subnet === 'pool' ? rolesIn(book, book.prefix) : []) {
    const isGuessed = role === 'gateway' && pool.gateway === undefined;
    if (!isGuessed || !isListed(book, { family, value })) continue;
    warnings.push(
      `${formatAddress({ family, value })} is listed, but is not allocated, because it is the default gateway; to allocate it, set gateway=ADDRESS or gateway=none`,
    );
  }
  const isRanged = pool.range !== undefined || pool.static !== undefined;
  if (isRanged && automaticIn(book, book.prefix).length === 0)
    warnings.push(
      'no address is left for automatic allocation, so every container must request one',
    );
  if (book.statics !== undefined && pool.blockLength < bits) {
    warnings.push(
      `its ${countSpans(book.statics)} static addresses lie in blocks of /${pool.blockLength}, and while a container uses a block, other nodes cannot allocate from it; ` +
        `to request any static address on any node, use a pool with block=${bits}`,
    );
  }
  if (pool.stickyMs && pool.blockLength < bits) {
    warnings.push(
      `in blocks of /${pool.blockLength}, a name keeps its address only on its own node; ` +
        `for addresses that follow names to other nodes, create a pool with block=${bits}`,
    );
  }
  return warnings.map((warning) => `pool ${pool.name}: ${warning}`);
}
