/** Drives the changes of durable addresses, and wakes the calls that wait for them. */

import type { Task } from '../../member/runtime/tasks.ts';
import { oncePerTurn } from '../../support/turns.ts';
import type { DurableAddresses } from '../rundir/durable.ts';

/** The task that drives the changes. */
export interface DurableTask extends Task {
  /** Advances the changes of durable allocations. Call it after each reducer step, and after queuing a change. */
  check(): void;
  /** Resolves with true once the condition holds, or with false after `waitMs` or when the signal aborts. */
  until(condition: () => boolean, waitMs: number, signal: AbortSignal): Promise<boolean>;
}

/** Creates the task. It needs no start. */
export function createDurableTask(durable: DurableAddresses): DurableTask {
  const waiters = new Set<() => void>();
  let isStopped = false;
  let retry: NodeJS.Timeout | undefined;
  const check: () => void = oncePerTurn(() => {
    if (isStopped) return;
    if (durable.reconcileSlice()) check();
    clearTimeout(retry);
    if (durable.isWaiting) retry = setTimeout(check, 500);
    for (const wake of waiters) wake();
  });
  const waitUntil: DurableTask['until'] = (condition, waitMs, signal) =>
    new Promise((resolve) => {
      let isTimedOut = false;
      const timer = setTimeout(
        () => {
          isTimedOut = true;
          wake();
        },
        Math.min(waitMs, 2 ** 31 - 1),
      );
      const wake = (): void => {
        const isMet = !isStopped && condition();
        if (!isMet && !isTimedOut && !signal.aborted) return;
        clearTimeout(timer);
        waiters.delete(wake);
        signal.removeEventListener('abort', wake);
        resolve(isMet);
      };
      waiters.add(wake);
      signal.addEventListener('abort', wake);
      wake();
      check();
    });
  return {
    check,
    until: waitUntil,
    stop() {
      isStopped = true;
      clearTimeout(retry);
    },
  };
}
