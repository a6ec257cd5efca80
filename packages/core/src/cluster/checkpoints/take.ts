/**
 * Adopts a checkpoint in two steps: the node stores it, and then the replica drops the log entries before its cut.
 * After a crash between the steps, the next start loads the stored checkpoint.
 */

import type { Checkpoint } from '../../checkpoint/index.ts';
import { adoptCheckpoint, strandedBy } from '../../replica/checkpoints.ts';
import { checkpointTuning, type Input } from '../contract/index.ts';
import { lower, type Turn } from '../state/index.ts';
import { intend } from '../writes/index.ts';
import { tellPeers } from './notices.ts';
import { checkpointsOf } from './state.ts';

/**
 * Before it adopts a checkpoint, this node republishes the late entries of retiring members in at most this many
 * writes. A retiring member that keeps publishing cannot delay the checkpoint any further.
 */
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
 * Copies to this node's log the entries that a retiring member published after the checkpoint's cut, such as a change
 * of a pool. Adopting the checkpoint would otherwise drop those entries, and a crash would lose them. Returns true
 * while the checkpoint must wait for that write.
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

/** Handles the result of storing a checkpoint. After a failure, schedules another attempt. */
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
 * Switches the replica to a checkpoint once that is stored. It first waits for any disk write in flight, because that
 * write's log positions could fall before the checkpoint's cut.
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
