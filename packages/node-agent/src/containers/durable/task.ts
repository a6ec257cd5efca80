/** Drives the changes of durable addresses, and wakes the calls that wait for them. */

import type { Parts } from '../../member/runtime/parts.ts';
import type { Tasks } from '../../member/runtime/tasks.ts';
import { oncePerTurn } from '../../support/turns.ts';

export function createDurableTask({ durable }: Parts): Tasks['durable'] {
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
  const waitUntil: Tasks['durable']['until'] = (condition, waitMs, signal) =>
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
