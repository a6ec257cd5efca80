/**
 * In disputed space, a node opens no block, makes no grant, and allocates nothing from blocks that were open. Live
 * addresses stay in use, and no tie-break picks a winner.
 */

import { overlaps, prefixOf } from '../../address/index.ts';
import { alarm } from '../../diagnostics/index.ts';
import type { Holding } from '../../estate/index.ts';
import type { OwnershipView } from '../../ownership/index.ts';
import type { Dispute } from '../../ownership/types.ts';
import {
  blockKey,
  clearAlarm,
  estateOf,
  type NodeState,
  raiseAlarm,
  type Turn,
} from '../state/index.ts';
import { closeBlock } from './close.ts';

/** Closes this node's disputed blocks and raises the alarms. Called after new records or dispute resolutions. */
export function checkDisputes(turn: Turn): void {
  const disputes = turn.env.replica.view.disputes();
  clearResolvedAlarms(turn, disputes);
  if (disputes.length === 0) return;
  for (const dispute of disputes) {
    const { signer: member, pool, prefix, records } = dispute;
    const args = { member, pool, prefix, records };
    raiseAlarm(turn, records.join(' '), alarm('dispute', 'granted-twice', args));
    for (const holding of estateOf(turn.state).holdings) {
      if (holding.use !== 'committed' || holding.pool !== dispute.pool) continue;
      if (!overlaps(prefixOf(holding.prefix), prefixOf(dispute.prefix))) continue;
      closeBlock(turn, 'doubt', holding.pool, holding.prefix);
    }
  }
}

/** Clears the alarms about resolved disputes, and about invalid grants from members that have since been revoked. */
function clearResolvedAlarms(turn: Turn, disputes: readonly Dispute[]): void {
  const { rulings, admissions, view } = turn.env.replica;
  if (rulings.standing.length === 0) return;
  const openSubjects = new Set(disputes.map(({ records }) => records.join(' ')));
  for (const [key, { code, member = '' }] of turn.state.alarms) {
    const subject = key.slice('dispute '.length);
    if (code !== 'dispute' || openSubjects.has(subject)) continue;
    const isRecordDispute = view.status(subject.split(' ')[0] ?? '') !== undefined;
    if (isRecordDispute || admissions.isRevoked(member)) clearAlarm(turn, 'dispute', subject);
  }
}

// This section handles holdings that the last checkpoint gives to another member. That happens if a faulty member
// granted them twice and the voters knew only of the other grant, or if the checkpoint is false. No dispute can show
// it, because the records' history is gone.

/** True if the holding's record predates the checkpoint, and the view names another owner. */
export function isContradictedByView(
  state: NodeState,
  view: OwnershipView,
  holding: Holding,
): boolean {
  if (view.hasBase !== true) return false;
  if (view.ownerOf(holding) === state.member) return false;
  const status = view.status(holding.record);
  if (status === 'fallen' || (status !== 'void' && view.isOld(holding) !== true)) return false;
  const owner = view.lookup(holding.pool, holding.prefix)?.owner;
  return owner === undefined ? status !== 'active' : owner !== state.member;
}

/** Closes the open blocks that the checkpoint assigns to another member. Their containers keep their addresses. */
export function closeContradictedBlocks(turn: Turn): void {
  const { state, env } = turn;
  if (env.replica.checkpoint === undefined || !state.booted) return;
  const contradictedHoldings = estateOf(state).holdings.filter(
    (each) => each.use === 'committed' && isContradictedByView(state, env.replica.view, each),
  );
  // Skip withdrawn blocks, which have no containers. The guardians may have decided such a block's release, and then a
  // reclaim, without this node knowing.
  const blocks = contradictedHoldings.filter(
    ({ pool, prefix }) => state.blocks.get(blockKey(pool, prefix))?.phase !== 'withdrawn',
  );
  for (const { pool, prefix } of blocks) closeBlock(turn, 'doubt', pool, prefix);
  const [first] = blocks;
  if (first === undefined || state.quarantined) return clearAlarm(turn, 'checkpoint', 'space-lost');
  const args = { pool: first.pool, prefix: first.prefix, blocks: blocks.length };
  raiseAlarm(turn, 'space-lost', alarm('checkpoint', 'space-lost', args));
}
