/**
 * How many offline blocks of a pool a node wants.
 *
 * Guarantee: an automatically chosen ("fitted") number is never below the number of offline blocks recorded on disk,
 * apart from those that move for a fixed address. Static blocks do not count.
 */
import type { Pool } from '../../pool/types.ts';
import {
  capacityOf,
  isStaticBlock,
  keepsRanges,
  openRangesOf,
  retainedOfflineBlocks,
} from '../blocks/index.ts';
import type { Piece } from '../contract/index.ts';
import { blockKey, type NodeState, sliceOf } from '../state/index.ts';

/**
 * A node automatically keeps at most this share of a pool's blocks as offline blocks, because it never grants them to
 * other nodes.
 */
const maxOfflineShareOfPool = 1 / 8;
/** In a pool with at most this many addresses, a node keeps no offline blocks automatically. */
const smallPoolAddresses = 256;

/** The most offline blocks that a node keeps automatically in a pool of this size and block size. */
export function maxAutoOfflineBlocks(pool: Pool): number {
  const { blocks, addresses } = capacityOf(pool);
  // A pool of single-address blocks counts as small, because its addresses must stay free to move between nodes.
  if (addresses <= smallPoolAddresses || addresses <= blocks) return 0;
  return Math.floor(blocks * maxOfflineShareOfPool);
}

/**
 * Returns how many offline blocks this node wants in a pool. That is the configured number, unless `isFitted` makes it
 * an upper limit. The node then adds one block at a time while its containers, with the previous addresses that
 * it remembers for them, would fill those that it has, or while a container runs in another block.
 */
export function wantedOfflineBlockCount(state: NodeState, name: string): number {
  const { count = 0, isFitted, chosen } = state.offline ?? {};
  if (chosen) return chosen.filter((block) => block.pool === name).length;
  const pool = state.pools.get(name);
  if (pool === undefined) return count;
  const offlineBlocks = retainedOfflineBlocks(state).filter(
    (block) => block.pool === name && !isStaticBlock(state, block),
  );
  // No other node can get a range, so each qualifies, even in a small pool. No range opens only to be an offline block.
  if (keepsRanges(state, pool)) {
    // A named range stays open even if it has no usable address, but cannot be an offline block then.
    const usableRanges = openRangesOf(state, pool).filter(
      (prefix) => state.blocks.get(blockKey(name, prefix))?.usable !== 0,
    );
    const ranges = [...offlineBlocks.map(({ prefix }) => prefix), ...usableRanges];
    return Math.min(count, new Set(ranges).size);
  }
  if (!isFitted) return count;
  const isSmall = sliceOf(state, 'supply').small.has(name);
  const limit = isSmall ? 0 : Math.min(count, maxAutoOfflineBlocks(pool));
  if (offlineBlocks.length >= limit) return Math.min(count, offlineBlocks.length);
  let freeAddresses = 0;
  for (const { prefix } of offlineBlocks) {
    const block = state.blocks.get(blockKey(name, prefix));
    // Keep the current number of offline blocks until all are open again after a reboot, because their usage is unknown
    // until then.
    if (block === undefined) return offlineBlocks.length;
    freeAddresses += block.usable;
  }
  for (const block of state.blocks.values())
    if (block.pool === name && !isStaticBlock(state, block))
      freeAddresses -= Math.max(block.used, block.previous ?? 0);
  return (
    offlineBlocks.length +
    (freeAddresses > 0 && !usesNonOfflineBlock(state, name, offlineBlocks) ? 0 : 1)
  );
}

/** True if a container runs outside the offline blocks, so that its address would not return after a boot without peers. */
function usesNonOfflineBlock(
  state: NodeState,
  name: string,
  offlineBlocks: readonly Piece[],
): boolean {
  return [...state.blocks.values()]
    .filter(({ pool, phase, usable }) => pool === name && phase === 'open' && usable > 0)
    .some(({ prefix, used }) => used > 0 && !offlineBlocks.some((each) => each.prefix === prefix));
}
