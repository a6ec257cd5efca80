/** The handlers of internal events, in the order in which they run. */

import {
  checkDisputes,
  closeContradictedBlocks,
  onWithheldAddresses,
  recountUsableAddresses,
} from '../blocks/index.ts';
import { dropPoolDemand, retryDeferredGrants } from '../exchange/index.ts';
import { retryDeferredEnlist } from '../guarding/index.ts';
import { reevaluateDrainOrder } from '../leaving/index.ts';
import { isEphemeral, updateArrivals } from '../members/index.ts';
import { markPeersStale } from '../peering/index.ts';
import {
  checkRecordsForRollback,
  markGuardiansStale,
  onRegisterProof,
  readOwnRegister,
  rereadIfReclaimed,
} from '../register/index.ts';
import type { InternalEvent, Turn } from '../state/index.ts';
import { dropPoolSupply, ensureSupply, pollPinsSoon, shedOutOfZoneSpace } from '../supply/index.ts';
import { reclassifyPeers, sendHelloToAll } from './connections.ts';

/**
 * True if the event may change which members this node stays connected to. In a large cluster a new member alone does
 * not, unless this node is ephemeral; the choice is reviewed at every heartbeat anyway.
 */
function affectsPeerChoice(turn: Turn, event: InternalEvent): boolean {
  const { stayConnectedTo, keptEpochs, member } = turn.state;
  if (event.type === 'guardians') return true;
  if (event.type === 'members') return stayConnectedTo === undefined || isEphemeral(turn);
  if (event.type !== 'proof') return false;
  const { owner } = event;
  if (stayConnectedTo === undefined) return true;
  return owner === member || keptEpochs.has(owner) || stayConnectedTo.has(owner);
}

/** A checkpoint replaced the replicated set: reruns the handlers that react to new entries. */
function onCheckpoint(turn: Turn, isComputedLocally: boolean): void {
  const { state } = turn;
  markPeersStale(turn);
  if (!isComputedLocally) {
    dispatchEvent(turn, { type: 'proof', owner: state.member });
    // Reread this node's register. The checkpoint may have replaced records that reclaimed its reserve, and this node
    // will never receive them.
    if (state.booted && state.register.proposing !== undefined) readOwnRegister(turn);
  }
  dispatchEvent(turn, { type: 'members' });
  dispatchEvent(turn, { type: 'records', records: [] });
  closeContradictedBlocks(turn);
  if (!isComputedLocally) sendHelloToAll(turn);
}

/** Runs the handlers of an internal event, synchronously. */
export function dispatchEvent(turn: Turn, event: InternalEvent): void {
  if (affectsPeerChoice(turn, event)) markPeersStale(turn);
  switch (event.type) {
    case 'proof':
      onRegisterProof(turn, event.owner);
      return retryDeferredEnlist(turn, event.owner);
    case 'members':
      reclassifyPeers(turn);
      reevaluateDrainOrder(turn);
      // The best choice of guardians may have changed, and deferred grants may be acceptable now.
      markGuardiansStale(turn);
      shedOutOfZoneSpace(turn);
      pollPinsSoon(turn);
      return retryDeferredGrants(turn);
    case 'poolRemoved':
      dropPoolDemand(turn, event.pool);
      dropPoolSupply(turn, event.pool);
      return onWithheldAddresses(turn, { type: 'withheld', pool: event.pool, prefixes: [] });
    case 'pools':
    case 'fences':
      // Recount and refill the free addresses, because the change may have left fewer than containers need.
      recountUsableAddresses(turn);
      return ensureSupply(turn);
    case 'records':
      // Order matters: close disputed blocks, check whether this node's reserve was reclaimed, and only then accept
      // grants.
      checkDisputes(turn);
      rereadIfReclaimed(turn, event.records);
      checkRecordsForRollback(turn, event.records);
      return retryDeferredGrants(turn);
    case 'checkpoint':
      return onCheckpoint(turn, event.isChecked);
    case 'joined':
      // Request space now, because a joining node requests none before its first sync.
      updateArrivals(turn);
      return turn.state.booted ? ensureSupply(turn) : undefined;
    case 'guardians':
      // Retry deferred grants, because a node accepts none while it is about to get its first guardians.
      return retryDeferredGrants(turn);
  }
}
