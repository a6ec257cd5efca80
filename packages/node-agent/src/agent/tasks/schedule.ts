/** When a task's work runs. */
import type { Task } from '../runtime/tasks.ts';

/** Runs `work` at an interval, which does not keep the process alive. Starting it while it runs has no effect. */
export function every(intervalMs: number, work: () => void): Required<Task> {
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
export function unlessRunning(work: () => Promise<void>): () => Promise<void> {
  let isRunning = false;
  return async () => {
    if (isRunning) return;
    isRunning = true;
    await work();
    isRunning = false;
  };
}

/**
 * Runs looks one after the other. The promise is that of a look which begins after the call. All calls during one look share the next,
 * whose flag is set if any of them set it. `look` must not reject.
 */
export function inSequence(
  look: (flag: boolean) => Promise<void>,
): (flag: boolean) => Promise<void> {
  let last = Promise.resolve();
  let next: { flag: boolean } | undefined;
  const run = (): Promise<void> => {
    const flag = next?.flag ?? false;
    next = undefined;
    return look(flag);
  };
  return (flag) => {
    if (next === undefined) last = last.then(run);
    next = { flag: flag || next?.flag === true };
    return last;
  };
}
