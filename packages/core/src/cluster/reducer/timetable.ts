/** What registers need as time goes by, and when. */

import { restsDue } from '../blocks/index.ts';
import { censusWakeMs, takeLeftovers } from '../census/index.ts';
import { checkpointsBeat, checkpointsWakeMs } from '../checkpoints/index.ts';
import { coalesceDue, dropPastPartners, lowerTooOld, pruneDue } from '../exchange/index.ts';
import {
  dropHoldDowns,
  dropOver,
  seedsDue,
  tellStillHeard,
  tellStillUsed,
} from '../guarding/index.ts';
import { dropPastPeers } from '../members/index.ts';
import { peersChanged } from '../peering/index.ts';
import { dropRetired, errandsDue, recoveriesDue, watchKept } from '../recovery/index.ts';
import {
  beatWhenDue,
  doubtDue,
  learnPublished,
  membersChanged,
  ownDue,
  relieve,
  seedAll,
} from '../register/index.ts';
import { dropPastDiffs } from '../replication/index.ts';
import type { State, Turn } from '../state/index.ts';
import { askForGreetings } from './connections.ts';

/** Everything about registers that is due. */
export function registersDue(turn: Turn): void {
  ownDue(turn);
  seedsDue(turn);
  if (beatWhenDue(turn)) {
    doubtDue(turn);
    learnPublished(turn);
    askForGreetings(turn);
    relieve(turn);
    membersChanged(turn);
    peersChanged(turn);
    seedAll(turn);
    dropOver(turn);
    dropHoldDowns(turn);
    dropRetired(turn);
    watchKept(turn);
    takeLeftovers(turn);
    pruneDue(turn);
    lowerTooOld(turn);
    coalesceDue(turn);
    checkpointsBeat(turn);
    dropPastPeers(turn);
    dropPastDiffs(turn);
    dropPastPartners(turn);
    tellStillHeard(turn);
    tellStillUsed(turn);
  }
  recoveriesDue(turn);
  errandsDue(turn);
  restsDue(turn);
}

/** The earliest time at which a register needs another look. What cannot go on by itself waits for an input instead. */
export function registersWakeMs(state: State, nowMs: number): number {
  const { proposing, isSetStale, moveAtMs, lookAtMs } = state.register;
  let atMs = Math.min(state.heartbeatAtMs, proposing?.timeoutAtMs ?? Number.POSITIVE_INFINITY);
  atMs = Math.min(atMs, censusWakeMs(state), checkpointsWakeMs(state));
  for (const { dueMs } of state.seeds.values()) atMs = Math.min(atMs, dueMs);
  if (!state.booted || state.quarantined) return atMs;
  const lookMs = Math.max(moveAtMs, isSetStale ? 0 : lookAtMs);
  if (lookMs > nowMs) atMs = Math.min(atMs, lookMs);
  for (const recovery of state.recoveries.values()) {
    atMs = Math.min(
      atMs,
      recovery.nextAtMs ?? recovery.proposing.timeoutAtMs ?? Number.POSITIVE_INFINITY,
    );
  }
  for (const { nextAtMs } of state.errands.values()) atMs = Math.min(atMs, nextAtMs);
  // A shell that probes looks for hold-downs that are over by itself.
  if (state.probesHoldDowns) return atMs;
  for (const restMs of state.rests.values()) atMs = Math.min(atMs, restMs);
  return atMs;
}
