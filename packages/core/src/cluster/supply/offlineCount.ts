/**
 * How many offline blocks of a pool a node wants.
 *
 * Guarantee: a fitted number is never below that of the stored marks, because only an operator's action may drop a mark.
 */
import { capacityOf } from '../blocks/index.ts';
import { blockKey, type NodeState, sliceOf } from '../state/index.ts';

/** A node fits at most this share of a pool's blocks as offline blocks, because it never grants them to other nodes. */
const largestShare = 1 / 8;
/** A pool with at most this many addresses cannot spare any for fitted offline blocks. */
const smallPoolAddresses = 256;

/** The configured number, or with `isFitted`, one more than the node has while its containers would fill those. */
export function offlineCount(state: NodeState, name: string): number {
  const { count = 0, isFitted, stored } = state.offline ?? {};
  const pool = state.pools.get(name);
  if (!isFitted || pool === undefined) return count;
  const marked = (stored?.blocks ?? []).filter((block) => block.pool === name);
  const { blocks, addresses } = capacityOf(pool);
  // Single-address blocks exist so that each address can move between nodes.
  const isSmall =
    addresses <= smallPoolAddresses ||
    addresses <= blocks ||
    sliceOf(state, 'supply').small.has(name);
  const limit = isSmall ? 0 : Math.min(count, Math.floor(blocks * largestShare));
  if (marked.length >= limit) return Math.min(count, marked.length);
  let room = 0;
  for (const { prefix } of marked) {
    const block = state.blocks.get(blockKey(name, prefix));
    // After a reboot, the usage is unknown until the marked blocks are open again.
    if (block === undefined) return marked.length;
    room += block.usable;
  }
  for (const block of state.blocks.values()) if (block.pool === name) room -= block.used;
  return marked.length + (room > 0 ? 0 : 1);
}
