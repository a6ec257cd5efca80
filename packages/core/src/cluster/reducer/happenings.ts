/** Who hears of what happened in other rooms, and in which order. */

import { closeContradicted, recount, watchDisputes } from '../blocks/index.ts';
import { retryWaiting } from '../exchange/index.ts';
import { answerEarly } from '../guarding/index.ts';
import { peersChanged } from '../peering/index.ts';
import {
  learnGiven,
  learnProof,
  learnReclaims,
  membersChanged,
  readOwn,
} from '../register/index.ts';
import type { Happening, Turn } from '../state/index.ts';
import { ensureAll, zonesDue } from '../supply/index.ts';
import { greetAll, judgeConnections } from './connections.ts';

/**
 * True where this node may have to stay connected to others than before. In a large cluster that does not follow from every member
 * that comes; and once a heartbeat it is looked at in any case.
 */
function mayChangePeers({ state }: Turn, happening: Happening): boolean {
  const { stayConnectedTo, keptEpochs, member } = state;
  if (happening.type === 'guardians') return true;
  if (happening.type === 'members') return stayConnectedTo === undefined;
  if (happening.type !== 'proof') return false;
  const { owner } = happening;
  if (stayConnectedTo === undefined) return true;
  return owner === member || keptEpochs.has(owner) || stayConnectedTo.has(owner);
}

/** The set was replaced: everything that follows from new entries is looked at again. */
function onCheckpoint(turn: Turn, isChecked: boolean): void {
  const { state } = turn;
  peersChanged(turn);
  if (!isChecked) {
    hear(turn, { type: 'proof', owner: state.member });
    // Reserve may have been reclaimed by records that this node will never see.
    if (state.booted && state.register.proposing !== undefined) readOwn(turn);
  }
  hear(turn, { type: 'members' });
  hear(turn, { type: 'records', records: [] });
  closeContradicted(turn);
  if (!isChecked) greetAll(turn);
}

/** Carries a happening to those who have to act on it, at once. */
export function hear(turn: Turn, happening: Happening): void {
  if (mayChangePeers(turn, happening)) peersChanged(turn);
  switch (happening.type) {
    case 'proof':
      learnProof(turn, happening.owner);
      return answerEarly(turn, happening.owner);
    case 'members':
      judgeConnections(turn);
      // Who should keep the register may have changed; grants may have waited for guardians to be known.
      membersChanged(turn);
      zonesDue(turn);
      return retryWaiting(turn);
    case 'pools':
    case 'fences':
      // Fewer addresses may be left than containers need.
      recount(turn);
      return ensureAll(turn);
    case 'records':
      // Disputed blocks close first, then this node looks whether reserve of its own was taken; only then it accepts grants.
      watchDisputes(turn);
      learnReclaims(turn, happening.records);
      learnGiven(turn, happening.records);
      return retryWaiting(turn);
    case 'checkpoint':
      return onCheckpoint(turn, happening.isChecked);
    case 'joined':
      // Before, it asked nobody for space.
      return turn.state.booted ? ensureAll(turn) : undefined;
    case 'guardians':
      // Grants may have waited for this: with three members known, a node accepts none before it has guardians.
      return retryWaiting(turn);
  }
}
