/** The handlers of internal events, in the order in which they run. */

import { closeContradicted, recount, watchDisputes } from '../blocks/index.ts';
import { retryWaiting } from '../exchange/index.ts';
import { answerEarly } from '../guarding/index.ts';
import { reviewDrains } from '../leaving/index.ts';
import { peersChanged } from '../peering/index.ts';
import {
  checkRecordsForRollback,
  learnProof,
  learnReclaims,
  membersChanged,
  readOwn,
} from '../register/index.ts';
import type { InternalEvent, Turn } from '../state/index.ts';
import { ensureAll, pollPinsSoon, zonesDue } from '../supply/index.ts';
import { greetAll, reclassifyPeers } from './connections.ts';

/**
 * True if the event may change which members this node stays connected to. In a large cluster a new member alone does
 * not; the choice is reviewed at every heartbeat anyway.
 */
function mayChangePeers({ state }: Turn, event: InternalEvent): boolean {
  const { stayConnectedTo, keptEpochs, member } = state;
  if (event.type === 'guardians') return true;
  if (event.type === 'members') return stayConnectedTo === undefined;
  if (event.type !== 'proof') return false;
  const { owner } = event;
  if (stayConnectedTo === undefined) return true;
  return owner === member || keptEpochs.has(owner) || stayConnectedTo.has(owner);
}

/** A checkpoint replaced the replicated set: reruns the handlers that react to new entries. */
function onCheckpoint(turn: Turn, isChecked: boolean): void {
  const { state } = turn;
  peersChanged(turn);
  if (!isChecked) {
    dispatchEvent(turn, { type: 'proof', owner: state.member });
    // Reread this node's register. The checkpoint may have replaced records that reclaimed its reserve, and this node
    // will never receive them.
    if (state.booted && state.register.proposing !== undefined) readOwn(turn);
  }
  dispatchEvent(turn, { type: 'members' });
  dispatchEvent(turn, { type: 'records', records: [] });
  closeContradicted(turn);
  if (!isChecked) greetAll(turn);
}

/** Runs the handlers of an internal event, synchronously. */
export function dispatchEvent(turn: Turn, event: InternalEvent): void {
  if (mayChangePeers(turn, event)) peersChanged(turn);
  switch (event.type) {
    case 'proof':
      learnProof(turn, event.owner);
      return answerEarly(turn, event.owner);
    case 'members':
      reclassifyPeers(turn);
      reviewDrains(turn);
      // The best choice of guardians may have changed, and deferred grants may be acceptable now.
      membersChanged(turn);
      zonesDue(turn);
      pollPinsSoon(turn);
      return retryWaiting(turn);
    case 'pools':
    case 'fences':
      // Recount and refill the free addresses, because the change may have left fewer than containers need.
      recount(turn);
      return ensureAll(turn);
    case 'records':
      // Order matters: close disputed blocks, check whether this node's reserve was reclaimed, and only then accept
      // grants.
      watchDisputes(turn);
      learnReclaims(turn, event.records);
      checkRecordsForRollback(turn, event.records);
      return retryWaiting(turn);
    case 'checkpoint':
      return onCheckpoint(turn, event.isChecked);
    case 'joined':
      // Request space now, because a joining node requests none before its first sync.
      return turn.state.booted ? ensureAll(turn) : undefined;
    case 'guardians':
      // Retry deferred grants, because a node accepts none while it is about to get its first guardians.
      return retryWaiting(turn);
  }
}
