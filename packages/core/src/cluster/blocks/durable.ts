/** Queues the changes of durable addresses, and says when this node may make them. */

import type { DurableChange } from '../../estate/changes.ts';
import { isRetired } from '../../replica/checkpoints.ts';
import type { Env, Piece } from '../contract/index.ts';
import { blockKey, estateOf, mayOpenBlocks, type NodeState, type Turn } from '../state/index.ts';
import { isChangePending, queueIntent } from '../writes/index.ts';

/** True once this start has confirmed its register, and has no reason to doubt it. */
export function mayChangeDurable(state: NodeState): boolean {
  return mayOpenBlocks(state) && state.register.doubt === undefined;
}

/**
 * Queues changes of durable addresses. They may be dropped, since the shell repeats each until the stored register
 * shows it.
 */
export function onDurableChanges(turn: Turn, changes: readonly DurableChange[]): void {
  if (!mayChangeDurable(turn.state)) return;
  for (const change of changes) queueIntent(turn, { kind: 'change', change });
}

/** True while a change of durable addresses is queued, proposed or being stored. */
export function isWritingDurable(state: NodeState): boolean {
  const kinds = ['bindDurable', 'unbindDurable', 'nameDurable'] as const;
  return kinds.some((kind) => isChangePending(state, kind));
}

/** True for a block with a durable address. */
export function hasDurableAddress(state: NodeState, { pool, prefix }: Piece): boolean {
  return estateOf(state).holdings.some(
    (each) => each.durableKeys !== undefined && each.prefix === prefix && each.pool === pool,
  );
}

/** True while a leaving node waits for this block to become empty. */
export function isWithdrawingForLeave(state: NodeState, { pool, prefix }: Piece): boolean {
  return state.isLeaving && state.blocks.get(blockKey(pool, prefix))?.phase === 'withdrawing';
}

/** True once this member has left or was forgotten, and so has no durable addresses. */
export function hasSelfDeparted(state: NodeState, { replica }: Pick<Env, 'replica'>): boolean {
  return (
    estateOf(state).sealed === true ||
    replica.registers.isGone(state.member) ||
    isRetired(replica, state.member)
  );
}
