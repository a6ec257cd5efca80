/**
 * What a dispute stops: new commits and grants in the disputed addresses, and new addresses in
 * committed blocks there. Addresses that are live stay; nothing is decided by a tie-break.
 */

import { overlaps, prefixOf } from '../../address/index.ts';
import { alarm } from '../../diagnostics/index.ts';
import type { Dispute } from '../../ownership/types.ts';
import { estateOf, lower, raise, type Turn } from '../state/index.ts';
import { shut } from './shut.ts';

/** Closes this node's disputed blocks and raises the alarms. Called when records are new in the set, or ruled about. */
export function watchDisputes(turn: Turn): void {
  const disputes = turn.env.replica.view.disputes();
  lowerEnded(turn, disputes);
  if (disputes.length === 0) return;
  for (const dispute of disputes) {
    const { signer: member, pool, prefix, records } = dispute;
    const args = { member, pool, prefix, records };
    raise(turn, records.join(' '), { ...alarm('dispute', 'granted-twice', args), dispute });
    for (const holding of estateOf(turn.state).holdings) {
      if (holding.use !== 'committed' || holding.pool !== dispute.pool) continue;
      if (!overlaps(prefixOf(holding.prefix), prefixOf(dispute.prefix))) continue;
      shut(turn, 'doubt', holding.pool, holding.prefix);
    }
  }
}

/** Takes back alarms about disputes that a ruling ended, and about grants of members that were taken out since. */
function lowerEnded(turn: Turn, disputes: readonly Dispute[]): void {
  const { rulings, admissions, view } = turn.env.replica;
  if (rulings.standing.length === 0) return;
  const left = new Set(disputes.map(({ records }) => records.join(' ')));
  for (const [key, { code, member = '' }] of turn.state.alarms) {
    const subject = key.slice('dispute '.length);
    if (code !== 'dispute' || left.has(subject)) continue;
    const isOfRecords = view.status(subject.split(' ')[0] ?? '') !== undefined;
    if (isOfRecords || admissions.isRevoked(member)) lower(turn, 'dispute', subject);
  }
}
