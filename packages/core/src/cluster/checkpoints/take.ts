/**
 * Taking a checkpoint: it is stored first, and then the replica cuts its logs. After a crash in between, the next start
 * loads it.
 */

import type { Checkpoint } from '../../checkpoint/index.ts';
import { adoptCheckpoint, strandedBy } from '../../replica/checkpoints.ts';
import { checkpointTuning, type Input } from '../contract/index.ts';
import { lower, type Turn } from '../state/index.ts';
import { intend } from '../writes/index.ts';
import { tellPeers } from './notices.ts';
import { checkpointsOf } from './state.ts';

/** A retired member that keeps publishing delays a checkpoint by at most this many writes. */
const maxRescues = 4;

/**
 * Starts storing and adopting a checkpoint, unless that is under way for another one. `isChecked` means that this node
 * has computed the base itself.
 */
export function take(turn: Turn, checkpoint: Checkpoint, isChecked: boolean): void {
  const slice = checkpointsOf(turn);
  if (slice.taking !== undefined || turn.env.nowMs < slice.retryAtMs) return;
  slice.taking = { checkpoint, isChecked, isStored: false, isDeferred: true };
  storeDue(turn);
}

function storeDue(turn: Turn): void {
  const { taking } = checkpointsOf(turn);
  if (taking?.isDeferred !== true || rescueStranded(turn)) return;
  taking.isDeferred = false;
  turn.effects.push({ type: 'persistCheckpoint', bytes: taking.checkpoint.bytes });
}

/**
 * Copies to this node's log what a retiring member published after the cut, such as a change of a pool. Otherwise the
 * cut would undo it, and a crash would lose it. True while the checkpoint must wait for that write.
 */
function rescueStranded(turn: Turn): boolean {
  const { state, env } = turn;
  const { taking } = checkpointsOf(turn);
  if (taking === undefined || taking.checkpoint.base.tombstones.has(state.member)) return false;
  const { checkpoint, rescues = 0 } = taking;
  const intents = [...state.queue, ...(state.inFlight?.applied.map(({ intent }) => intent) ?? [])];
  if (rescues > 0 && intents.some(({ kind }) => kind === 'republish')) return true;
  const ids = rescues < maxRescues ? strandedBy(env.replica, checkpoint) : [];
  if (ids.length === 0) return false;
  taking.rescues = rescues + 1;
  intend(turn, { kind: 'republish', ids });
  return true;
}

/** A `persistCheckpoint` effect has ended. */
export function onCheckpointStored(
  turn: Turn,
  { failure }: Extract<Input, { type: 'checkpointStored' }>,
): void {
  const slice = checkpointsOf(turn);
  if (slice.taking === undefined) return;
  slice.taking.isStored = true;
  if (failure === undefined) return;
  slice.taking = undefined;
  slice.retryAtMs = turn.env.nowMs + turn.state.tuning.persistRetryMs;
  slice.lookAtMs = slice.retryAtMs;
}

/**
 * Cuts the logs once the checkpoint is stored. It waits for the write in flight, whose positions could fall before the
 * cut.
 */
export function switchDue(turn: Turn): void {
  const { state, env, effects } = turn;
  const slice = checkpointsOf(turn);
  storeDue(turn);
  if (slice.taking?.isStored !== true || state.inFlight !== undefined) return;
  if (rescueStranded(turn)) return;
  const { checkpoint, isChecked } = slice.taking;
  const lost = adoptCheckpoint(env.replica, checkpoint);
  if (lost.length > 0) intend(turn, { kind: 'publish', entries: lost });
  slice.taking = slice.offered = slice.download = slice.turn = slice.dueSinceMs = undefined;
  slice.supported = slice.rejected = undefined;
  slice.computeAtMs.clear();
  slice.computed.clear();
  slice.voters.clear();
  slice.wrongCuts.clear();
  slice.lookAtMs = 0;
  if (isChecked) slice.notBeforeMs = env.nowMs + checkpointTuning(state.tuning).checkpointMs;
  for (const subject of ['offered', 'overdue']) lower(turn, 'checkpoint', subject);
  const { generation, id } = checkpoint;
  effects.push({ type: 'event', event: { type: 'checkpoint', generation, id, isChecked } });
  turn.happens(turn, { type: 'checkpoint', isChecked });
  effects.push({ type: 'event', event: { type: 'ownership', records: [] } });
  const members = [...env.replica.members.values()];
  effects.push({ type: 'event', event: { type: 'members', members } });
  tellPeers(turn);
}
