/** Counts a draining host's addresses often, because its machine may be off a second after its last container has ended. */
import type { Task } from '../../member/runtime/tasks.ts';
import { intervalTask } from '../../member/tasks/schedule.ts';

const countIntervalMs = 100;

/** The task that counts during a drain. */
export interface DrainCounter extends Task {
  /** Call it when this node begins or stops to drain. */
  changed(isDraining: boolean): void;
}

/** Creates the task, which is idle until this node drains. */
export function countWhileDraining(countUsage: () => void): DrainCounter {
  const timer = intervalTask(countIntervalMs, countUsage);
  return {
    changed: (isDraining) => (isDraining ? timer.start() : timer.stop()),
    stop: timer.stop,
  };
}
