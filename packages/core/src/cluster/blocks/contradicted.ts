/**
 * Holdings that the last checkpoint gives to another member. That happens if a faulty member granted them twice and the voters knew only of
 * the other grant, or if the checkpoint is false. No dispute can show it, because the records' history is gone.
 */

import { alarm } from '../../diagnostics/index.ts';
import type { Holding } from '../../estate/index.ts';
import type { OwnershipView } from '../../ownership/index.ts';
import { estateOf, lower, type NodeState, raise, type Turn } from '../state/index.ts';
import { shut } from './shut.ts';

/** True if the checkpoint has passed this holding's record, and the view names another owner. */
export function isContradicted(state: NodeState, view: OwnershipView, holding: Holding): boolean {
  if (view.hasBase !== true) return false;
  if (view.ownerOf?.(holding) === state.member) return false;
  const status = view.status(holding.record);
  if (status === 'fallen' || (status !== 'void' && view.isOld?.(holding) !== true)) return false;
  const owner = view.lookup(holding.pool, holding.prefix)?.owner;
  return owner === undefined ? status !== 'active' : owner !== state.member;
}

/** Closes such blocks. Their containers keep their addresses. */
export function closeContradicted(turn: Turn): void {
  const { state, env } = turn;
  if (env.replica.checkpoint === undefined || !state.booted) return;
  const blocks = estateOf(state).holdings.filter(
    (each) => each.use === 'committed' && isContradicted(state, env.replica.view, each),
  );
  for (const { pool, prefix } of blocks) shut(turn, 'doubt', pool, prefix);
  const [first] = blocks;
  if (first === undefined || state.quarantined) return lower(turn, 'checkpoint', 'space-lost');
  const args = { pool: first.pool, prefix: first.prefix, blocks: blocks.length };
  raise(turn, 'space-lost', alarm('checkpoint', 'space-lost', args));
}
