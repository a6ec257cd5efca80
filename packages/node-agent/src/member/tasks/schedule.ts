/** Helpers that schedule the work of background tasks. */

import { reportBug } from '../../support/bugs.ts';
import type { Task } from '../runtime/tasks.ts';

/** Runs `work` at an interval, which does not keep the process alive. Starting it while it runs has no effect. */
export function intervalTask(intervalMs: number, work: () => void): Required<Task> {
  let timer: NodeJS.Timeout | undefined;
  return {
    start() {
      timer ??= setInterval(work, intervalMs).unref();
    },
    stop() {
      clearInterval(timer);
      timer = undefined;
    },
  };
}

/** Skips each call that comes while an earlier one is running. */
export function skipIfRunning(work: () => Promise<void>): () => Promise<void> {
  let isRunning = false;
  return async () => {
    if (isRunning) return;
    isRunning = true;
    await work().catch(reportBug);
    isRunning = false;
  };
}

/**
 * Wraps `work` so that its runs never overlap. Each call resolves after a run that began after the call. Calls that
 * arrive during a run share the next run, whose flag is true if any of them passed true.
 * A run that rejects does not stop later ones.
 */
export function serializeRuns(
  work: (flag: boolean) => Promise<void>,
): (flag: boolean) => Promise<void> {
  let lastRun = Promise.resolve();
  let queuedRun: { flag: boolean } | undefined;
  const run = (): Promise<void> => {
    const flag = queuedRun?.flag ?? false;
    queuedRun = undefined;
    return work(flag);
  };
  return (flag) => {
    if (queuedRun === undefined) lastRun = lastRun.then(run, run);
    queuedRun = { flag: flag || queuedRun?.flag === true };
    return lastRun;
  };
}
