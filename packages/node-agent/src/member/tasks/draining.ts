/** Does the agent's part of a drain. The reducer hands over the space and the guardian seats. */
import type { Parts } from '../runtime/parts.ts';
import type { Tasks } from '../runtime/tasks.ts';
import { intervalTask } from './schedule.ts';

/** How often a draining node counts its addresses. Its machine may be off a second after its last container has ended. */
const countIntervalMs = 100;

/** Creates the task, which is idle until this node drains. */
export function createDrainTask(parts: Pick<Parts, 'log' | 'host'>): Tasks['draining'] {
  const timer = intervalTask(countIntervalMs, () => parts.host?.runDirectory.countUsage());
  return {
    changed(isDraining) {
      parts.log.info({}, isDraining ? 'this host drains' : 'this host no longer drains');
      if (isDraining) timer.start();
      else timer.stop();
    },
    stop: timer.stop,
  };
}
