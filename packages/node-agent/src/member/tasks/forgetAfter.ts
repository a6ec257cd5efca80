/**
 * `forgetAfterMs`: this node orders the plain `forget` of members that stay unreachable, as the policy in `forgetting/` decides.
 * It never skips the hold-down and never force-forgets. The hourly limit is stored before each order, so it holds across a restart.
 */

import { ok, type Result } from '@hedgerow/core';
import {
  hasConfirmedQuorum,
  isIsolated,
  storesRegisterAlone,
} from '@hedgerow/core/internal/cluster';
import type { MemberId } from '@hedgerow/core/internal/crypto';
import { type Condition, warning, warningText } from '@hedgerow/core/internal/diagnostics';
import { durationText } from '@hedgerow/core/internal/pool';
import * as z from 'zod';
import {
  type ForgetWatchState,
  forgetInMs,
  observationIntervalMs,
  planUnattendedForgets,
} from '../forgetting/unattended.ts';
import { type DepartureDeps, forget } from '../operations/departures.ts';
import type { ForgottenEvent, Parts } from '../runtime/parts.ts';
import type { Tasks } from '../runtime/tasks.ts';
import { statusOf, withMemberNames } from '../status/reports.ts';
import { intervalTask } from './schedule.ts';

const recentForgetsNote = 'forgotten within the hour';
const recentForgetsSchema = z.record(z.string(), z.number());
/** A pause between observations counts as at most this many intervals, because a suspended agent observed nothing. */
const maxCountedIntervals = 3;

const notOperatorMessage =
  'this host is not an operator, so `forgetAfterMs` only stops it from allocating after that long without a quorum. To forget hosts, also set it on an operator host ("hedgerow member ls" lists them)';

interface ForgetTaskState {
  readonly parts: DepartureDeps;
  readonly forgetAfterMs: number;
  /** The members for which this task has ordered a `forget` that is still running. */
  readonly ordered: Set<MemberId>;
  readonly refused: MemberId[];
  watch: ForgetWatchState;
  /** The list of recently forgotten members as it was last stored. `storeRecentForgets` uses it to detect a change. */
  storedKeys: string;
}

/** Creates the task that forgets unreachable members. It does nothing without `forgetAfterMs`. */
export function watchUnreachable(parts: DepartureDeps): Tasks['forgetting'] {
  const forgetAfterMs = parts.options.forgetAfterMs;
  if (forgetAfterMs === undefined) return {};
  const watchState = { gone: {}, forgotten: loadRecentForgets(parts) };
  const storedKeys = Object.keys(watchState.forgotten).join();
  const taskState: ForgetTaskState = {
    parts,
    forgetAfterMs,
    ordered: new Set(),
    refused: [],
    watch: watchState,
    storedKeys,
  };
  const onEnd = ({ member, outcome, message }: ForgottenEvent): void => {
    if (!taskState.ordered.delete(member) || outcome !== 'refused') return;
    taskState.refused.push(member);
    parts.log.warn({ member }, withMemberNames(parts, `${member} was not forgotten: ${message}`));
  };
  const intervalMs = observationIntervalMs(forgetAfterMs);
  /** The time of the last observation. It is undefined until the task starts. */
  let lastMs: number | undefined;
  let lastPause: Condition | undefined;
  const check = (): void => {
    const nowMs = performance.now();
    lastMs ??= nowMs;
    const pauseWarning = observeAndForget(
      taskState,
      Math.min(nowMs - lastMs, maxCountedIntervals * intervalMs),
    );
    if (pauseWarning !== undefined && pauseWarning.cause !== lastPause?.cause)
      parts.log.warn({ code: pauseWarning.code }, warningText(pauseWarning));
    lastPause = pauseWarning;
    lastMs = nowMs;
  };
  const timer = intervalTask(intervalMs, check);
  return {
    pauseWarning: () => lastPause,
    forgetInMs: (peer) =>
      lastMs === undefined || isNodeInactive(parts) || !isOperator(parts) || lastPause !== undefined
        ? undefined
        : forgetInMs(taskState.watch, peer, {
            forgetAfterMs,
            elapsedMs: performance.now() - lastMs,
          }),
    start() {
      if (!isOperator(parts)) parts.log.info({}, withMemberNames(parts, notOperatorMessage));
      parts.events.on('forgotten', onEnd);
      check();
      timer.start();
    },
    stop() {
      timer.stop();
      parts.events.off('forgotten', onEnd);
    },
  };
}

function isOperator({ env, shell }: DepartureDeps): boolean {
  return env.replica.admissions.mayOrder(shell.state.member);
}

function isNodeInactive({ shell: { state } }: DepartureDeps): boolean {
  return !state.booted || state.quarantined || state.isLeaving;
}

/** Makes one observation and acts on it. Returns a warning if automatic forgetting is paused. */
function observeAndForget(run: ForgetTaskState, elapsedMs: number): Condition | undefined {
  const { parts, forgetAfterMs } = run;
  const { env, transport } = parts;
  const isOutdated = parts.tasks.contacts.unknownMembers().length > 0;
  if (!isOperator(parts) || isNodeInactive(parts) || isOutdated) {
    run.watch = { gone: {}, forgotten: run.watch.forgotten };
    return undefined;
  }
  const { peers } = statusOf(parts);
  // A member of another version runs although it is unreachable, so its time starts anew, as after a refusal.
  const running = peers
    .map(({ member }) => member)
    .filter((each) => transport.runsOtherVersion(each));
  const refused = [...run.refused.splice(0), ...running];
  const orders = planUnattendedForgets(run.watch, { peers, elapsedMs, forgetAfterMs, refused });
  run.watch = orders.watch;
  // Sending any message opens a connection.
  for (const to of orders.dial) transport.send(to, { type: 'syncHash', hash: env.replica.mark() });
  const stored = storeRecentForgets(run);
  if (!stored.ok) return warning('forget-paused', 'storage', { detail: stored.error.message });
  for (const member of orders.forget) orderForget(run, member);
  return orders.isCutOff ? warning('forget-paused', 'cut-off', {}) : undefined;
}

function orderForget({ parts, forgetAfterMs, ordered }: ForgetTaskState, member: MemberId): void {
  const { forgets } = parts.departures;
  const isRunning = forgets.has(member) && forgets.get(member) === undefined;
  if (isRunning) return;
  ordered.add(member);
  const why = `it has been unreachable for ${durationText(forgetAfterMs)} (\`forgetAfterMs\`)`;
  parts.log.info({ member }, withMemberNames(parts, `forgetting ${member}: ${why}`));
  forget(parts, member, false);
}

function loadRecentForgets({ state }: Pick<Parts, 'state'>): ForgetWatchState['forgotten'] {
  const note = state.store.note(recentForgetsNote);
  return recentForgetsSchema.parse(JSON.parse((note.ok && note.value) || '{}'));
}

/**
 * Stores which members were forgotten in the last hour and how long ago, for the hourly limit on automatic forgets. It
 * writes only when the set of members changes. After a restart the stored ages are therefore too low, which errs toward
 * forgetting fewer members.
 */
function storeRecentForgets(run: ForgetTaskState): Result<void> {
  const { forgotten } = run.watch;
  const members = Object.keys(forgotten).join();
  if (members === run.storedKeys) return ok(undefined);
  const stored = run.parts.state.store.putNotes({ [recentForgetsNote]: JSON.stringify(forgotten) });
  if (stored.ok) run.storedKeys = members;
  return stored;
}

// A node with `forgetAfterMs` stops allocating when it has had no quorum for that long, because the others may have forgotten it. The
// time of its last quorum is stored, so that neither a restart nor a reboot begins the count again.

const quorumNote = 'last quorum';

/** Creates the task that stops allocation after `forgetAfterMs` without a quorum, if that option is set. */
export function watchIsolation(
  parts: Pick<Parts, 'log' | 'options' | 'shell' | 'state'>,
): Tasks['isolation'] {
  const { shell, state, log } = parts;
  const forgetAfterMs = parts.options.forgetAfterMs;
  if (forgetAfterMs === undefined) {
    // Delete the stored time of the last quorum, which would be stale if `forgetAfterMs` were set again.
    const start = (): void => {
      if (storedQuorumMs(parts) !== undefined) state.store.putNotes({ [quorumNote]: undefined });
    };
    return { start };
  }
  let [lastQuorumMs, writtenMs] = [0, 0];
  const storeQuorumTime = (): void => {
    if (writtenMs === lastQuorumMs) return;
    writtenMs = lastQuorumMs;
    const wallMs = Math.floor(Date.now() - (performance.now() - lastQuorumMs));
    const stored = state.store.putNotes({ [quorumNote]: String(wallMs) });
    if (!stored.ok)
      log.warn({}, `cannot store the time of the ${quorumNote}: ${stored.error.message}`);
  };
  const check = (): void => {
    const hasQuorum = hasConfirmedQuorum(shell.state);
    if (hasQuorum) lastQuorumMs = performance.now();
    if (!hasQuorum || lastQuorumMs - writtenMs >= Math.min(forgetAfterMs / 10, 300_000))
      storeQuorumTime();
    if (performance.now() - lastQuorumMs >= forgetAfterMs && !isIsolated(shell.state))
      shell.dispatch({ type: 'isolated', afterMs: forgetAfterMs });
  };
  const timer = intervalTask(Math.min(1_000, forgetAfterMs / 8), check);
  const msUntilIsolated = (): number | undefined => {
    if (storesRegisterAlone(shell.state)) return undefined;
    return hasConfirmedQuorum(shell.state)
      ? forgetAfterMs
      : lastQuorumMs + forgetAfterMs - performance.now();
  };
  const task: Tasks['isolation'] = {
    start() {
      const ageMs = Date.now() - (storedQuorumMs(parts) ?? Date.now());
      // If the clock is behind the stored time, the age of the last quorum is unknown, so treat it as expired.
      lastQuorumMs = performance.now() - (ageMs < 0 ? forgetAfterMs : ageMs);
      writtenMs = storedQuorumMs(parts) === undefined ? Number.NEGATIVE_INFINITY : lastQuorumMs;
      // Set `allocationLeftMs` only once the task starts. That change makes the agent write to agent.json how long
      // plugins may still allocate.
      task.allocationLeftMs = msUntilIsolated;
      check();
      timer.start();
    },
    stop() {
      timer.stop();
      storeQuorumTime();
    },
  };
  return task;
}

function storedQuorumMs({ state }: Pick<Parts, 'state'>): number | undefined {
  const stored = state.store.note(quorumNote);
  return stored.ok && stored.value !== undefined ? Number(stored.value) || 0 : undefined;
}
