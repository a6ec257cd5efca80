import type { Piece } from '../contract/index.ts';
import { blockKey, isAwaitedHere, isKept, isMarkedOffline, type Turn } from '../state/index.ts';
import { shut } from './shut.ts';

/**
 * Another node requests this block. If it is kept and unused, it closes at once, and is granted on the next request. False if it
 * must stay for a container that waits on this node.
 */
export function yieldKept(turn: Turn, { pool, prefix }: Piece): boolean {
  const { state } = turn;
  if (isAwaitedHere(state, pool, prefix)) return false;
  if (!isKept(state, pool, prefix) || isMarkedOffline(state, pool, prefix)) return true;
  if (state.blocks.get(blockKey(pool, prefix))?.used === 0) shut(turn, 'moved', pool, prefix);
  return true;
}
