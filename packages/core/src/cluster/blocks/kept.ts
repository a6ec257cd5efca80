/** Blocks whose one address is kept for a name. */
import { prefixOf } from '../../address/index.ts';
import { containing, type Estate, without } from '../../estate/index.ts';
import type { Piece } from '../contract/index.ts';
import {
  blockKey,
  isAwaitedHere,
  isKept,
  isMarkedOffline,
  type NodeState,
  type Turn,
} from '../state/index.ts';
import { shut } from './shut.ts';

type Holdings = Estate['holdings'];

/** Holdings and the kept addresses are immutable, and most steps ask. */
const known = new WeakMap<Holdings, { readonly kept: object; readonly holdings: Holdings }>();

/** The estate without them: they are neither opened nor granted as free space. */
export function withoutKept({ names }: Pick<NodeState, 'names'>, estate: Estate): Estate {
  if (names === undefined || names.kept.size === 0) return estate;
  const { kept } = names;
  const before = known.get(estate.holdings);
  if (before?.kept === kept) return { ...estate, holdings: before.holdings };
  const reserve = estate.holdings.filter(({ use }) => use === 'reserve');
  let { holdings } = estate;
  for (const { pool, prefix } of kept.values()) {
    const address = prefixOf(prefix);
    if (containing(reserve, pool, address)) holdings = without(holdings, pool, address);
  }
  known.set(estate.holdings, { kept, holdings });
  return { ...estate, holdings };
}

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
