/** The periodic work on registers, and the time of the next tick. */

import { cooldownsWakeMs, endExpiredHoldDowns, openDeadlineMs } from '../blocks/index.ts';
import { censusWakeMs, reclaimLeftoverSpace, relayGrants } from '../census/index.ts';
import { checkpointsOnHeartbeat, checkpointsWakeMs } from '../checkpoints/index.ts';
import type { Env } from '../contract/index.ts';
import {
  clearGrantTooOldAlarms,
  coalesceHoldings,
  mayResend,
  pruneDepartedPartners,
  pruneGrantCounters,
} from '../exchange/index.ts';
import {
  dropHoldDowns,
  pruneAcceptors,
  publishOverdueSeedProofs,
  reportBlocksInUse,
  reportDepartedContact,
} from '../guarding/index.ts';
import { handoversWakeMs } from '../handover/index.ts';
import { drainsWakeMs } from '../leaving/index.ts';
import { durableCountAnnounceAtMs, pruneStalePeers } from '../members/index.ts';
import { namesWakeMs } from '../names/index.ts';
import { markPeersStale } from '../peering/index.ts';
import {
  advanceRecoveries,
  checkGuardedRegisters,
  dropRetiredMembersState,
  handOverGuardedRegisters,
  sendForwardedRequests,
  settleGrantsWhileLeaving,
} from '../recovery/index.ts';
import {
  checkLogForRollback,
  clearOtherStarts,
  confirmIfOnlyMember,
  guardiansWaitMs,
  markGuardiansStale,
  pickOverloadedGuardian,
  retryOwnProposal,
  seedGuardians,
  sendHeartbeatIfDue,
} from '../register/index.ts';
import { firstSyncDeadlineMs, pruneSyncState, unsentGossipAtMs } from '../replication/index.ts';
import { freeRangesWakeMs, requestsWakeMs } from '../requests/index.ts';
import { estateOf, type NodeState, type Turn } from '../state/index.ts';
import { pinsWakeMs, searchesWakeMs } from '../supply/index.ts';
import { requestHellos } from './connections.ts';

/** Runs the register timers that are due, and the work of each heartbeat. */
export function runRegisterTimers(turn: Turn): void {
  retryOwnProposal(turn);
  publishOverdueSeedProofs(turn);
  if (sendHeartbeatIfDue(turn)) {
    confirmIfOnlyMember(turn);
    checkLogForRollback(turn);
    requestHellos(turn);
    pickOverloadedGuardian(turn);
    markGuardiansStale(turn);
    markPeersStale(turn);
    seedGuardians(turn);
    pruneAcceptors(turn);
    dropHoldDowns(turn);
    dropRetiredMembersState(turn);
    checkGuardedRegisters(turn);
    reclaimLeftoverSpace(turn);
    relayGrants(turn);
    pruneGrantCounters(turn);
    clearGrantTooOldAlarms(turn);
    coalesceHoldings(turn);
    checkpointsOnHeartbeat(turn);
    pruneStalePeers(turn);
    pruneSyncState(turn);
    clearOtherStarts(turn);
    pruneDepartedPartners(turn);
    reportDepartedContact(turn);
    reportBlocksInUse(turn);
  }
  settleGrantsWhileLeaving(turn);
  handOverGuardedRegisters(turn);
  advanceRecoveries(turn);
  sendForwardedRequests(turn);
  endExpiredHoldDowns(turn);
}

/** Returns the earliest deadline of any work on registers. Work that is blocked has none, and waits for an input. */
function registersWakeMs(state: NodeState, nowMs: number): number {
  const { proposing, isSetStale, moveAtMs, lookAtMs } = state.register;
  let atMs = Math.min(state.heartbeatAtMs, proposing?.timeoutAtMs ?? Number.POSITIVE_INFINITY);
  atMs = Math.min(atMs, censusWakeMs(state), checkpointsWakeMs(state));
  atMs = Math.min(atMs, drainsWakeMs(state, nowMs), cooldownsWakeMs(state));
  for (const { dueMs } of state.seeds.values()) atMs = Math.min(atMs, dueMs);
  if (!state.booted || state.isInDoubt) return atMs;
  const reviewAtMs = Math.max(moveAtMs, isSetStale ? 0 : lookAtMs);
  if (reviewAtMs > nowMs) atMs = Math.min(atMs, reviewAtMs);
  if (state.quarantined) return atMs;
  for (const recovery of state.recoveries.values()) {
    atMs = Math.min(
      atMs,
      recovery.nextAtMs ?? recovery.proposing.timeoutAtMs ?? Number.POSITIVE_INFINITY,
    );
  }
  for (const { nextAtMs } of state.forwardedRequests.values()) atMs = Math.min(atMs, nextAtMs);
  // Hold-downs need no tick if the shell probes them, because it then checks for expired ones itself.
  if (state.probesHoldDowns) return atMs;
  for (const holdDownEndMs of state.holdDownDeadlines.values())
    atMs = Math.min(atMs, holdDownEndMs);
  return atMs;
}

/**
 * The time of the next tick, in monotonic milliseconds: the earliest deadline or, after a failed persist, its retry.
 */
export function nextWakeMs(state: NodeState, env: Env): number {
  if (state.retryAtMs !== undefined) return state.retryAtMs;
  const earliestMs = env.nowMs + 1;
  const registersWakeAtMs = registersWakeMs(state, env.nowMs);
  if (!state.booted)
    return Math.max(earliestMs, Math.min(registersWakeAtMs, startingWakeMs(state, env)));
  let atMs = Math.min(state.syncAtMs, registersWakeAtMs, searchesWakeMs(state, env.nowMs));
  atMs = Math.min(atMs, namesWakeMs(state), handoversWakeMs(state));
  atMs = Math.min(atMs, requestsWakeMs(state), freeRangesWakeMs(state), pinsWakeMs(state));
  atMs = Math.min(atMs, state.relayTimer.atMs ?? atMs, unsentGossipAtMs(state));
  if (state.differing.size > 0) atMs = Math.min(atMs, state.diffFrom?.untilMs ?? atMs);
  if (state.zoneGrantsAtMs > env.nowMs) atMs = Math.min(atMs, state.zoneGrantsAtMs);
  atMs = Math.min(atMs, state.proposeAtMs ?? atMs);
  const announceAtMs = durableCountAnnounceAtMs(state, env);
  if (announceAtMs > env.nowMs) atMs = Math.min(atMs, announceAtMs);
  atMs = Math.min(atMs, guardianWaitEndMs(state, env));
  const firstSyncEndMs = firstSyncDeadlineMs(state) ?? 0;
  if (firstSyncEndMs > env.nowMs) atMs = Math.min(atMs, firstSyncEndMs);
  for (const { to } of estateOf(state).outbox) {
    if (!mayResend(state, to)) continue;
    atMs = Math.min(atMs, state.partners.get(to)?.resendAtMs ?? 0);
  }
  for (const { round, pausedUntilMs } of state.demands.values()) {
    if (round !== undefined) atMs = Math.min(atMs, round.deadlineMs);
    else if (pausedUntilMs > env.nowMs) atMs = Math.min(atMs, pausedUntilMs);
  }
  if (state.isLeaving && !state.hasLeft) atMs = Math.min(atMs, leavingWakeMs(state, env));
  return Math.max(Math.min(atMs, blocksWakeMs(state, env)), earliestMs);
}

/** The next tick of a node that has not booted. It boots as soon as it has finished listening for peers. */
function startingWakeMs({ listensUntilMs, tuning }: NodeState, { nowMs }: Env): number {
  const nextRetryAtMs = nowMs + tuning.persistRetryMs;
  return listensUntilMs > nowMs ? Math.min(listensUntilMs, nextRetryAtMs) : nextRetryAtMs;
}

/**
 * The next tick of a leaving node. It finishes its grants to departed members only on ticks, so other inputs must not
 * postpone the tick.
 */
function leavingWakeMs(state: NodeState, { nowMs, replica }: Env): number {
  const intervalMs = state.tuning.persistRetryMs;
  const isSettling = estateOf(state).outbox.some(({ to }) => replica.registers.isGone(to));
  return isSettling ? (Math.floor(nowMs / intervalMs) + 1) * intervalMs : nowMs + intervalMs;
}

/** The time at which a node that needs space stops waiting for guardians. */
function guardianWaitEndMs(state: NodeState, env: Env): number {
  const waitMs = state.isExchangeDeferred ? guardiansWaitMs({ state, env }) : 0;
  return waitMs > 0 ? env.nowMs + waitMs : Number.POSITIVE_INFINITY;
}

/**
 * The next time at which an empty block may be withdrawn, an opening block is late, or a write of the offline blocks is
 * retried.
 */
function blocksWakeMs(state: NodeState, env: Env): number {
  let atMs = state.offline?.retryAtMs ?? Number.POSITIVE_INFINITY;
  const { withdrawAfterMs } = state.tuning;
  for (const block of state.blocks.values()) {
    const { phase, emptySinceMs } = block;
    if (phase === 'opening') atMs = Math.min(atMs, openDeadlineMs(block));
    if (phase !== 'open' || emptySinceMs === undefined) continue;
    const dueMs = emptySinceMs + withdrawAfterMs;
    if (dueMs > env.nowMs) atMs = Math.min(atMs, dueMs);
  }
  return atMs;
}
