/**
 * Schedules the work on checkpoints. It runs after the replicated set or a peer's report has changed, at a deadline,
 * and once per heartbeat.
 */

import { checkpointQuorum } from '../../checkpoint/index.ts';
import { alarm } from '../../diagnostics/index.ts';
import { closeContradictedBlocks } from '../blocks/index.ts';
import { checkpointTuning, type Input } from '../contract/index.ts';
import { currentMembers, seemsAlive } from '../members/index.ts';
import {
  clearAlarm,
  findAlarm,
  isSetOutdated,
  mayCompact,
  type NodeState,
  raiseAlarm,
  type Turn,
} from '../state/index.ts';
import { switchCheckpointIfStored } from './adopt.ts';
import { advanceDownload } from './download.ts';
import { ageMembers } from './early.ts';
import { advanceJob, isComputing } from './jobs.ts';
import { announceCheckpoint } from './notices.ts';
import { checkpointState } from './state.ts';
import { isCheckpointDue } from './status.ts';
import { adoptOfferIfTrusted } from './trust.ts';
import { updateRefusedCheckpointAlarm } from './undone.ts';
import { advanceVoting } from './vote.ts';

/** A checkpoint is overdue once it has been due for this many times `checkpointMs`: a day by default. */
const overdueIntervals = 4;

/**
 * The least time between two checks that new entries cause, in milliseconds: none below 250 members, and a second at
 * 5,000. A check passes over all members, and each member publishes two entries per round.
 */
function checkIntervalMs({ env }: Turn): number {
  return 50 * Math.floor(env.replica.present.size / 250);
}

/** Advances voting, downloading and taking of checkpoints. Called in every step. */
export function advanceCheckpoints(turn: Turn, input: Input): void {
  const { state, env } = turn;
  if (!mayCompact(state)) return;
  const slice = checkpointState(turn);
  // Only a tick advances a job, because the shell may handle many other inputs in one turn of its event loop.
  if (input.type === 'tick' && isComputing(turn)) {
    advanceJob(turn);
    slice.lookAtMs = 0;
  }
  switchCheckpointIfStored(turn);
  const { proposals, size } = env.replica;
  if (slice.taking !== undefined || isComputing(turn)) return;
  if (slice.lookedAtSize !== size) slice.lookAtMs = Math.min(slice.lookAtMs, slice.pausedUntilMs);
  if (env.nowMs < slice.lookAtMs) return;
  slice.lookedAtSize = size;
  slice.pausedUntilMs = env.nowMs + checkIntervalMs(turn);
  const deadlines = [
    advanceVoting(turn, proposals),
    adoptOfferIfTrusted(turn),
    ...slice.computeAtMs.values(),
    slice.retryAtMs,
  ];
  if (slice.taking === undefined) deadlines.push(advanceDownload(turn));
  slice.lookAtMs = Math.min(...deadlines.filter((atMs) => atMs > env.nowMs));
}

/** When `advanceCheckpoints` must run again. */
export function checkpointsWakeMs(state: NodeState): number {
  const { checkpoints } = state;
  if (!mayCompact(state) || checkpoints === undefined) return Number.POSITIVE_INFINITY;
  if (checkpoints.jobs.length > 0) return 0;
  return checkpoints.taking === undefined ? checkpoints.lookAtMs : Number.POSITIVE_INFINITY;
}

/**
 * Once per heartbeat, tells peers about this node's checkpoint, closes the blocks that the checkpoint assigns to
 * others, and updates the alarms about undone and overdue checkpoints.
 */
export function checkpointsOnHeartbeat(turn: Turn): void {
  if (!mayCompact(turn.state)) return;
  checkpointState(turn).lookAtMs = 0;
  ageMembers(turn);
  announceCheckpoint(turn);
  closeContradictedBlocks(turn);
  updateRefusedCheckpointAlarm(turn);
  updateOverdueAlarm(turn);
}

function updateOverdueAlarm(turn: Turn): void {
  const { state, env } = turn;
  const slice = checkpointState(turn);
  // Do not report an overdue checkpoint if this node may have been removed from the cluster. Another alarm already
  // tells the operator what to do.
  const isWaiting = isCheckpointDue(turn) && !isSetOutdated(state) && !state.isInDoubt;
  slice.dueSinceMs = isWaiting ? (slice.dueSinceMs ?? env.nowMs) : undefined;
  const limitMs = overdueIntervals * checkpointTuning(state.tuning).checkpointMs;
  const waitedMs = env.nowMs - (slice.dueSinceMs ?? env.nowMs);
  if (waitedMs < Math.max(limitMs, 10 * state.tuning.heartbeatMs))
    return clearAlarm(turn, 'checkpoint', 'overdue');
  const living = currentMembers(turn);
  const unreachable = living.filter((member) => !seemsAlive(turn, member)).sort();
  const counts = { voters: living.length, quorum: checkpointQuorum(living.length) };
  const newAlarm = alarm('checkpoint', 'overdue', { ...counts, unreachable });
  if (findAlarm(turn, 'checkpoint', 'overdue')?.message !== newAlarm.message)
    clearAlarm(turn, 'checkpoint', 'overdue');
  raiseAlarm(turn, 'overdue', newAlarm);
}
