/**
 * Adopts a checkpoint in three steps: the node builds the content that continues from it, stores the checkpoint, and then
 * switches the replica to that content. After a crash before the switch, the next start loads the stored checkpoint.
 *
 * A checkpoint can lack entries of this node, for example if a clone has used the same log positions. The node stores
 * those with the checkpoint and applies them in the step that switches, so that it never forgets a revocation.
 */

import type { Checkpoint } from '../../checkpoint/index.ts';
import {
  adoptSuccessor,
  carryOverFor,
  lostRetiredEntryIds,
  prepareSuccessor,
} from '../../replica/checkpoints.ts';
import { checkpointTuning, type Input } from '../contract/index.ts';
import { gossipUpdate } from '../replication/index.ts';
import { clearAlarm, type Turn } from '../state/index.ts';
import { queueIntent } from '../writes/index.ts';
import { startJob } from './jobs.ts';
import { announceCheckpoint } from './notices.ts';
import { checkpointState } from './state.ts';

/**
 * Before it adopts a checkpoint, this node republishes the late entries of retiring members in at most this many
 * writes. A retiring member that keeps publishing cannot delay the checkpoint any further.
 */
const maxRepublishWrites = 4;

/**
 * Starts storing and adopting a checkpoint, unless that is under way for another one. `isComputedLocally` means that this node
 * has computed the base itself.
 */
export function beginCheckpointAdoption(
  turn: Turn,
  checkpoint: Checkpoint,
  isComputedLocally: boolean,
): void {
  const slice = checkpointState(turn);
  if (slice.taking !== undefined || turn.env.nowMs < slice.retryAtMs) return;
  // After a failed write, the work of the first attempt still counts.
  if (slice.successor?.checkpoint.id !== checkpoint.id) slice.successor = undefined;
  const target = slice.successor?.checkpoint ?? checkpoint;
  slice.taking = {
    checkpoint: target,
    isChecked: isComputedLocally,
    isStored: false,
    isDeferred: true,
  };
  if (slice.successor !== undefined) return storeCheckpointIfReady(turn);
  startJob(turn, prepareSuccessor(turn.env.replica, target), (laterTurn, successor) => {
    slice.successor = successor;
    storeCheckpointIfReady(laterTurn);
  });
}

function storeCheckpointIfReady(turn: Turn): void {
  const { taking, successor } = checkpointState(turn);
  if (successor === undefined) return;
  if (taking?.isDeferred !== true || republishLateEntries(turn)) return;
  const carriedOver = carryOverFor(turn.env.replica, successor);
  if (carriedOver !== undefined && turn.state.inFlight !== undefined) return;
  checkpointState(turn).carried = carriedOver;
  taking.isDeferred = false;
  turn.effects.push({ type: 'persistCheckpoint', bytes: taking.checkpoint.bytes, ...carriedOver });
}

/**
 * Copies to this node's log the entries that a retiring member published after the checkpoint's cut, such as a change
 * of a pool. Adopting the checkpoint would otherwise drop those entries, and a crash would lose them. Returns true
 * while the checkpoint must wait for that write.
 */
function republishLateEntries(turn: Turn): boolean {
  const { state, env } = turn;
  const { taking, successor, carried: carriedOver } = checkpointState(turn);
  if (successor === undefined || carriedOver !== undefined) return false;
  if (taking === undefined || taking.checkpoint.base.tombstones.has(state.member)) return false;
  const { rescues = 0 } = taking;
  const intents = [...state.queue, ...(state.inFlight?.applied.map(({ intent }) => intent) ?? [])];
  if (rescues > 0 && intents.some(({ kind }) => kind === 'republish')) return true;
  const ids = rescues < maxRepublishWrites ? lostRetiredEntryIds(env.replica, successor) : [];
  if (ids.length === 0) return false;
  taking.rescues = rescues + 1;
  queueIntent(turn, { kind: 'republish', ids });
  return true;
}

/** Handles the result of storing a checkpoint. After a failure, schedules another attempt. */
export function onCheckpointStored(
  turn: Turn,
  { failure }: Extract<Input, { type: 'checkpointStored' }>,
): void {
  const slice = checkpointState(turn);
  if (slice.taking === undefined) return;
  slice.taking.isStored = true;
  if (failure === undefined) return;
  slice.taking = slice.carried = undefined;
  slice.retryAtMs = turn.env.nowMs + turn.state.tuning.persistRetryMs;
  slice.lookAtMs = slice.retryAtMs;
}

/**
 * Switches the replica to a checkpoint once that is stored. It first waits for any disk write in flight, because that
 * write's log positions could fall before the checkpoint's cut.
 */
export function switchCheckpointIfStored(turn: Turn): void {
  const { state, env, effects } = turn;
  const slice = checkpointState(turn);
  if (slice.successor === undefined) return;
  storeCheckpointIfReady(turn);
  if (slice.taking?.isStored !== true || state.inFlight !== undefined) return;
  if (republishLateEntries(turn)) return;
  const { checkpoint, isChecked: isComputedLocally } = slice.taking;
  const droppedEntries = adoptSuccessor(env.replica, slice.successor);
  const update = slice.carried?.update;
  if (update !== undefined && env.replica.receive(update).refused === undefined) {
    // A shell written for 0.4.0 has stored only the checkpoint.
    effects.push({ type: 'storeLater', update });
    gossipUpdate(turn, update);
  }
  // Publishing skips the carried entries, which leaves those that arrived later or did not fit into one update.
  if (droppedEntries.length > 0) queueIntent(turn, { kind: 'publish', entries: droppedEntries });
  slice.taking = slice.offered = slice.download = slice.turn = slice.dueSinceMs = undefined;
  slice.supported = slice.rejected = slice.successor = slice.carried = slice.draft = undefined;
  // Unfinished jobs read the set that was just replaced.
  slice.jobs.length = 0;
  slice.computeAtMs.clear();
  slice.computed.clear();
  slice.voters.clear();
  slice.wrongCuts.clear();
  slice.lookAtMs = 0;
  if (isComputedLocally)
    slice.regularAtMs = env.nowMs + checkpointTuning(state.tuning).checkpointMs;
  for (const subject of ['offered', 'overdue']) clearAlarm(turn, 'checkpoint', subject);
  const { generation, id } = checkpoint;
  effects.push({
    type: 'event',
    event: { type: 'checkpoint', generation, id, isChecked: isComputedLocally },
  });
  turn.emit(turn, { type: 'checkpoint', isChecked: isComputedLocally });
  effects.push({ type: 'event', event: { type: 'ownership', records: [] } });
  const members = [...env.replica.members.values()];
  effects.push({ type: 'event', event: { type: 'members', members } });
  announceCheckpoint(turn);
}
