/**
 * `forgetAfterMs`: this node orders the plain `forget` of members that stay unreachable, as the policy in `forgetting/` decides.
 * It never skips the hold-down and never force-forgets. The hourly limit is stored before each order, so it holds across a restart.
 */

import { ok, type Result } from '@hedgerow/core';
import type { MemberId } from '@hedgerow/core/crypto';
import { type Condition, warning, warningText } from '@hedgerow/core/internal/diagnostics';
import {
  hasConfirmedQuorum,
  isIsolated,
  storesRegisterAlone,
} from '@hedgerow/core/internal/recovery';
import { durationText } from '@hedgerow/core/pool';
import * as z from 'zod';
import {
  forgetInMs,
  observeEveryMs,
  unattendedOrders,
  type Watch,
} from '../forgetting/unattended.ts';
import { type DepartureNeeds, forget } from '../operations/departures.ts';
import type { Forgotten, Parts } from '../runtime/parts.ts';
import type { Tasks } from '../runtime/tasks.ts';
import { statusOf, withNames } from '../status/reports.ts';
import { every } from './schedule.ts';

const limitNote = 'forgotten within the hour';
const limitShape = z.record(z.string(), z.number());
/** A pause between observations counts as at most this many intervals, because a suspended agent observed nothing. */
const maxCountedIntervals = 3;

const notOperator =
  'this host is not an operator, so `forgetAfterMs` only stops it from allocating after that long without a quorum. To forget hosts, also set it on an operator host ("hedgerow member ls" lists them)';

interface Run {
  readonly parts: DepartureNeeds;
  readonly afterMs: number;
  /** The members for which this task has ordered a `forget` that is still running. */
  readonly ordered: Set<MemberId>;
  readonly refused: MemberId[];
  watch: Watch;
  /** The list of recently forgotten members as it was last stored. `storeLimit` uses it to detect a change. */
  stored: string;
}

/** Creates the task that forgets unreachable members. It does nothing without `forgetAfterMs`. */
export function watchUnreachable(parts: DepartureNeeds): Tasks['unreachable'] {
  const afterMs = parts.options.forgetAfterMs;
  if (afterMs === undefined) return {};
  const watch = { gone: {}, forgotten: storedLimit(parts) };
  const stored = Object.keys(watch.forgotten).join();
  const run: Run = { parts, afterMs, ordered: new Set(), refused: [], watch, stored };
  const onEnd = ({ member, outcome, message }: Forgotten): void => {
    if (!run.ordered.delete(member) || outcome !== 'refused') return;
    run.refused.push(member);
    parts.log.warn({ member }, withNames(parts, `${member} was not forgotten: ${message}`));
  };
  const everyMs = observeEveryMs(afterMs);
  /** The time of the last observation. It is undefined until the task starts. */
  let lastMs: number | undefined;
  const check = (): void => {
    const nowMs = performance.now();
    lastMs ??= nowMs;
    const paused = observe(run, Math.min(nowMs - lastMs, maxCountedIntervals * everyMs));
    if (paused !== undefined && paused.cause !== parts.reports.forgetPaused?.cause)
      parts.log.warn({ code: paused.code }, warningText(paused));
    parts.reports.forgetPaused = paused;
    lastMs = nowMs;
  };
  const timer = every(everyMs, check);
  parts.reports.forgetInMs = (peer) =>
    lastMs === undefined ||
    isIdle(parts) ||
    !isOperator(parts) ||
    parts.reports.forgetPaused !== undefined
      ? undefined
      : forgetInMs(run.watch, peer, { afterMs, passedMs: performance.now() - lastMs });
  return {
    start() {
      if (!isOperator(parts)) parts.log.info({}, withNames(parts, notOperator));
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

function isOperator({ env, shell }: DepartureNeeds): boolean {
  return env.replica.admissions.mayOrder(shell.state.member);
}

function isIdle({ shell: { state } }: DepartureNeeds): boolean {
  return !state.booted || state.quarantined || state.isLeaving;
}

/** Makes one observation and acts on it. Returns a warning if automatic forgetting is paused. */
function observe(run: Run, passedMs: number): Condition | undefined {
  const { parts, afterMs } = run;
  const { env, transport } = parts;
  const isOutdated = (parts.reports.unknownMembers?.() ?? []).length > 0;
  if (!isOperator(parts) || isIdle(parts) || isOutdated) {
    run.watch = { gone: {}, forgotten: run.watch.forgotten };
    return undefined;
  }
  const { peers } = statusOf(parts);
  const refused = run.refused.splice(0);
  const orders = unattendedOrders(run.watch, { peers, passedMs, afterMs, refused });
  run.watch = orders.watch;
  // Sending any message opens a connection.
  for (const to of orders.dial) transport.send(to, { type: 'syncHash', hash: env.replica.mark() });
  const stored = storeLimit(run);
  if (!stored.ok) return warning('forget-paused', 'storage', { detail: stored.error.message });
  for (const member of orders.forget) order(run, member);
  return orders.isCutOff ? warning('forget-paused', 'cut-off', {}) : undefined;
}

function order({ parts, afterMs, ordered }: Run, member: MemberId): void {
  const { forgets } = parts.departures;
  const isRunning = forgets.has(member) && forgets.get(member) === undefined;
  if (isRunning) return;
  ordered.add(member);
  const why = `it has been unreachable for ${durationText(afterMs)} (\`forgetAfterMs\`)`;
  parts.log.info({ member }, withNames(parts, `forgetting ${member}: ${why}`));
  forget(parts, member, false);
}

function storedLimit({ state }: Pick<Parts, 'state'>): Watch['forgotten'] {
  const note = state.store.note(limitNote);
  return limitShape.parse(JSON.parse((note.ok && note.value) || '{}'));
}

/**
 * Stores which members were forgotten in the last hour and how long ago, for the hourly limit on automatic forgets. It
 * writes only when the set of members changes. After a restart the stored ages are therefore too low, which errs toward
 * forgetting fewer members.
 */
function storeLimit(run: Run): Result<void> {
  const { forgotten } = run.watch;
  const members = Object.keys(forgotten).join();
  if (members === run.stored) return ok(undefined);
  const stored = run.parts.state.store.putNotes({ [limitNote]: JSON.stringify(forgotten) });
  if (stored.ok) run.stored = members;
  return stored;
}

// A node with `forgetAfterMs` stops allocating when it has had no quorum for that long, because the others may have forgotten it. The
// time of its last quorum is stored, so that neither a restart nor a reboot begins the count again.

const quorumNote = 'last quorum';

/** Creates the task that stops allocation after `forgetAfterMs` without a quorum, if that option is set. */
export function watchIsolation(
  parts: Pick<Parts, 'log' | 'options' | 'reports' | 'shell' | 'state'>,
): Tasks['isolation'] {
  const { shell, state, log } = parts;
  const afterMs = parts.options.forgetAfterMs;
  if (afterMs === undefined) {
    // Delete the stored time of the last quorum, which would be stale if `forgetAfterMs` were set again.
    const start = (): void => {
      if (storedAtMs(parts) !== undefined) state.store.putNotes({ [quorumNote]: undefined });
    };
    return { start };
  }
  let [lastMs, writtenMs] = [0, 0];
  const store = (): void => {
    if (writtenMs === lastMs) return;
    writtenMs = lastMs;
    const wallMs = Math.floor(Date.now() - (performance.now() - lastMs));
    const stored = state.store.putNotes({ [quorumNote]: String(wallMs) });
    if (!stored.ok)
      log.warn({}, `cannot store the time of the ${quorumNote}: ${stored.error.message}`);
  };
  const check = (): void => {
    const hasQuorum = hasConfirmedQuorum(shell.state);
    if (hasQuorum) lastMs = performance.now();
    if (!hasQuorum || lastMs - writtenMs >= Math.min(afterMs / 10, 300_000)) store();
    if (performance.now() - lastMs >= afterMs && !isIsolated(shell.state))
      shell.dispatch({ type: 'isolated', afterMs });
  };
  const timer = every(Math.min(1_000, afterMs / 8), check);
  const leftMs = (): number | undefined => {
    if (storesRegisterAlone(shell.state)) return undefined;
    return hasConfirmedQuorum(shell.state) ? afterMs : lastMs + afterMs - performance.now();
  };
  return {
    start() {
      const ageMs = Date.now() - (storedAtMs(parts) ?? Date.now());
      // If the clock is behind the stored time, the age of the last quorum is unknown, so treat it as expired.
      lastMs = performance.now() - (ageMs < 0 ? afterMs : ageMs);
      writtenMs = storedAtMs(parts) === undefined ? Number.NEGATIVE_INFINITY : lastMs;
      // Set `allocationLeftMs` only once the task starts. That change makes the agent write to agent.json how long
      // plugins may still allocate.
      parts.reports.allocationLeftMs = leftMs;
      check();
      timer.start();
    },
    stop() {
      timer.stop();
      store();
    },
  };
}

function storedAtMs({ state }: Pick<Parts, 'state'>): number | undefined {
  const stored = state.store.note(quorumNote);
  return stored.ok && stored.value !== undefined ? Number(stored.value) || 0 : undefined;
}
