/** When a node must look at the clock again. */

import { openingMs } from '../blocks/index.ts';
import type { Env } from '../contract/index.ts';
import { mayResend } from '../exchange/index.ts';
import { handoversWakeMs } from '../handover/index.ts';
import { namesWakeMs } from '../names/index.ts';
import { firstLookEndsMs, tellAllMs } from '../replication/index.ts';
import { requestsWakeMs } from '../requests/index.ts';
import { estateOf, type State } from '../state/index.ts';
import { searchesWakeMs } from '../supply/index.ts';
import { registersWakeMs } from './timetable.ts';

/** The earliest deadline, monotonic milliseconds; never in the past by more than the step itself. */
export function nextWakeMs(state: State, env: Env): number {
  if (state.retryAtMs !== undefined) return state.retryAtMs;
  const least = env.nowMs + 1;
  const registersMs = registersWakeMs(state, env.nowMs);
  if (!state.booted) {
    return Math.max(least, Math.min(registersMs, env.nowMs + state.tuning.persistRetryMs));
  }
  let atMs = Math.min(state.syncAtMs, registersMs, searchesWakeMs(state, env.nowMs));
  atMs = Math.min(atMs, namesWakeMs(state), handoversWakeMs(state));
  atMs = Math.min(atMs, requestsWakeMs(state));
  atMs = Math.min(atMs, state.tellOn.atMs ?? atMs, tellAllMs(state));
  if (state.differing.size > 0) atMs = Math.min(atMs, state.diffFrom?.untilMs ?? atMs);
  const firstLookMs = firstLookEndsMs(state) ?? 0;
  if (firstLookMs > env.nowMs) atMs = Math.min(atMs, firstLookMs);
  for (const { to } of estateOf(state).outbox) {
    if (!mayResend(state, to)) continue;
    atMs = Math.min(atMs, state.partners.get(to)?.resendAtMs ?? 0);
  }
  for (const { round, pausedUntilMs } of state.demands.values()) {
    if (round !== undefined) atMs = Math.min(atMs, round.deadlineMs);
    else if (pausedUntilMs > env.nowMs) atMs = Math.min(atMs, pausedUntilMs);
  }
  if (state.isLeaving && !state.hasLeft) {
    atMs = Math.min(atMs, env.nowMs + state.tuning.persistRetryMs);
  }
  return Math.max(Math.min(atMs, blocksWakeMs(state, env)), least);
}

/** When a block has been empty, or on its way to be open, for long enough. */
function blocksWakeMs(state: State, env: Env): number {
  let atMs = state.offline?.retryAtMs ?? Number.POSITIVE_INFINITY;
  const { withdrawAfterMs } = state.tuning;
  for (const { phase, emptySinceMs, openedAtMs } of state.blocks.values()) {
    if (phase === 'opening') atMs = Math.min(atMs, openedAtMs + openingMs);
    if (phase !== 'open' || emptySinceMs === undefined) continue;
    const dueMs = emptySinceMs + withdrawAfterMs;
    if (dueMs > env.nowMs) atMs = Math.min(atMs, dueMs);
  }
  return atMs;
}
