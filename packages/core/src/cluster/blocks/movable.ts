/**
 * Which offline blocks may move to another node, so that a fixed address can follow its container.
 *
 * Guarantee: a pool's first offline block never moves, and neither does one of a configured number. So no request by
 * another member leaves a node unable to start containers alone.
 */
import { covers, prefixOf } from '../../address/index.ts';
import type { Piece } from '../contract/index.ts';
import { blockKey, type NodeState, recordedOfflineBlocks } from '../state/index.ts';
import { capacityOf } from './usable.ts';

/**
 * True for a block in which no address is allocated automatically, as in a pool's `static` range. A node whose program
 * chooses the offline blocks has none, because that program may allocate any address of them.
 */
export function isStaticBlock(
  { pools, offline }: NodeState,
  { pool: name, prefix }: Piece,
): boolean {
  const pool = pools.get(name);
  if (pool === undefined || offline?.chosen) return false;
  return capacityOf(pool).unusable.some((each) => covers(each, prefixOf(prefix)));
}

/** True if this node releases the offline block when it is empty, and another node requests one of its addresses. */
export function isMovableOfflineBlock(state: NodeState, block: Piece): boolean {
  if (isStaticBlock(state, block)) return true;
  if (!state.offline?.isFitted) return false;
  const firstNonStaticBlock = recordedOfflineBlocks(state).find(
    (each) => each.pool === block.pool && !isStaticBlock(state, each),
  );
  return firstNonStaticBlock?.prefix !== block.prefix;
}

/** The offline blocks on disk, without the movable ones that have left the run directory. */
export function retainedOfflineBlocks(state: NodeState): readonly Piece[] {
  return (state.offline?.stored?.blocks ?? []).filter((block) => {
    const { phase } = state.blocks.get(blockKey(block.pool, block.prefix)) ?? {};
    return phase !== 'withdrawn' || !isMovableOfflineBlock(state, block);
  });
}
