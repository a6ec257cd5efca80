/** Keeps the disk space reserved with which this node starts on a full disk. */
import type { Parts } from '../runtime/parts.ts';
import type { Task } from '../runtime/tasks.ts';
import { intervalTask } from './schedule.ts';

const intervalMs = 10_000;

/** Creates the task. It reserves the space at the start, and again when the database has grown into it. */
export function reserveDiskSpace({ state, log }: Pick<Parts, 'state' | 'log'>): Task {
  const reserve = (): void => {
    const reserved = state.store.preallocate();
    if (!reserved.ok) log.debug({ problem: reserved.error.message }, 'cannot reserve disk space');
  };
  const timer = intervalTask(intervalMs, reserve);
  return {
    start() {
      reserve();
      timer.start();
    },
    stop: timer.stop,
  };
}
