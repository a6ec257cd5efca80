/**
 * What a dispute stops: new commits and grants in the disputed addresses, and new addresses in
 * committed blocks there. Addresses that are live stay; nothing is decided by a tie-break.
 */

import { overlaps, prefixOf } from '../../address/index.ts';
import { alarm } from '../../diagnostics/index.ts';
import { type Estate, without } from '../../estate/index.ts';
import type { Dispute, OwnershipView } from '../../ownership/types.ts';
import { estateOf, lower, type NodeState, raise, type Turn } from '../state/index.ts';
import { isContradicted } from './contradicted.ts';
import { withoutExcluded } from './excluded.ts';
import { withoutHeld } from './held.ts';
import { shut } from './shut.ts';

/** What may be committed: what is certain, and of use to containers. */
export function usableEstate(state: NodeState, view: OwnershipView, estate: Estate): Estate {
  return withoutExcluded(state, certain(state, view, estate));
}

/**
 * The estate without what is disputed, and without what containers of another member on this machine use, whatever its
 * pool and the size of its blocks were.
 */
export function certain(state: NodeState, view: OwnershipView, estate: Estate): Estate {
  let { holdings } = estate;
  for (const { phase, prefix } of state.blocks.values()) {
    if (phase !== 'lost') continue;
    for (const pool of state.pools.keys()) holdings = without(holdings, pool, prefixOf(prefix));
  }
  for (const dispute of view.disputes()) {
    holdings = without(holdings, dispute.pool, prefixOf(dispute.prefix));
  }
  // What fell by a ruling is others', also where this node has not let go of it yet.
  if (holdings.some(({ record }) => view.status(record) === 'fallen')) {
    holdings = holdings.filter(({ record }) => view.status(record) !== 'fallen');
  }
  if (holdings.some((each) => isContradicted(state, view, each)))
    holdings = holdings.filter((each) => !isContradicted(state, view, each));
  return holdings === estate.holdings ? estate : { ...estate, holdings };
}

/**
 * What may be granted: what is not disputed or held, and has a record in the set. A grant of anything else would wait at its
 * taker for that record, and with it all grants after it. Example: a liar's record was taken here and a crash kept it
 * from being published: nobody will ever see it.
 */
export function grantable(state: NodeState, view: OwnershipView, estate: Estate): Estate {
  const all = certain(state, view, withoutHeld(state, estate));
  const holdings = all.holdings.filter(({ record }) => view.status(record) !== undefined);
  return holdings.length === all.holdings.length ? all : { ...all, holdings };
}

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
