/** Repeats a step of the opening, and tells the operator what it waits for. */
import { setTimeout as sleep } from 'node:timers/promises';
import { type Result, refuse } from '@hedgerow/core';
import { warnProgram } from '../../support/warnProgram.ts';
import { openFunctions } from '../terms.ts';
import type { LocalReplica } from './self.ts';

/** After this many milliseconds, the program gets a warning. */
const warnAfterMs = 30_000;
const firstPauseMs = 100;
const maxPauseMs = 2_000;

/** Calls `attempt` until it returns a result instead of a reason to wait. Codes: its own, and `aborted`. */
export async function retryUntilDone<T>(
  { log, options, role }: LocalReplica,
  signal: AbortSignal,
  attempt: () => Promise<Result<T> | string>,
): Promise<Result<T>> {
  const startedAtMs = performance.now();
  let lastReason = '';
  let warnedReason = '';
  for (let pauseMs = firstPauseMs; !signal.aborted; pauseMs = Math.min(pauseMs * 1.3, maxPauseMs)) {
    const outcome = await attempt();
    if (typeof outcome !== 'string') return outcome;
    if (signal.aborted) break;
    if (outcome !== lastReason) log.info({}, `waiting for the listed replicas: ${outcome}`);
    lastReason = outcome;
    if (lastReason !== warnedReason && performance.now() - startedAtMs > warnAfterMs) {
      warnProgram(
        options.log,
        'HEDGEROW_WAITING',
        `${openFunctions[role.kind]} is waiting. ${lastReason}`,
      );
      warnedReason = lastReason;
    }
    await sleep(pauseMs, undefined, { signal }).catch(() => {});
  }
  return refuse(
    'aborted',
    `The caller aborted the wait for the listed replicas. ${lastReason}`.trim(),
  );
}
