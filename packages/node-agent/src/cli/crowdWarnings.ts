/** Says which pools are too small, or have too large blocks, for the nodes that a cluster is meant for. */
import { bitsOf, prefixOf } from '@hedgerow/core/address';
import type { Pool } from '@hedgerow/core/pool';

/** So many addresses are more than the containers of most nodes: what lies about in open blocks is not missed. */
const plenty = 256;
/** With so many blocks for each node little is left over in those that are half full. */
const fineBlocks = 32;
const coarseBlocks = 16;

/** At most one warning for each pool; none when `members` is unknown. */
export function crowdWarnings(
  pools: readonly Pool[],
  members: number | undefined,
): readonly string[] {
  if (members === undefined) return [];
  return pools.flatMap((pool) => {
    const { family, length } = prefixOf(pool.prefix);
    const bits = bitsOf(family);
    const blocks = 2 ** (pool.blockLength - length);
    const isScarce = 2 ** (bits - length) < plenty * members && blocks < coarseBlocks * members;
    if (blocks >= members && !isScarce) return [];
    const has = `pool ${pool.name}: ${pool.prefix} has ${blocks} blocks of /${pool.blockLength} for ${members} nodes, so`;
    const why =
      blocks < members
        ? 'some nodes will have no addresses to allocate'
        : 'once it is nearly full, free addresses will be stranded in open blocks of nodes that do not need them';
    const finer = Math.min(bits, length + Math.ceil(Math.log2(fineBlocks * members)));
    const advice =
      finer > pool.blockLength
        ? `Create it with block=${finer}, or use a larger prefix.`
        : 'Use a larger prefix.';
    return [`${has} ${why}. ${advice} The block size cannot be changed later.`];
  });
}
