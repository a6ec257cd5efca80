/** Samples the delay of the event loop, and logs when the warning `slow` begins and ends. */
import { warningText } from '@hedgerow/core/internal/diagnostics';
import { sampleLoopDelay } from '../../support/loopDelay.ts';
import type { Parts } from '../runtime/parts.ts';
import type { Task } from '../runtime/tasks.ts';
import { slowWarnings } from '../status/slowness.ts';
import { intervalTask } from './schedule.ts';

const intervalMs = 10_000;

/** Creates the task. The transport's timeouts stretch only while it runs. */
export function watchSlowness({ options, log }: Pick<Parts, 'options' | 'log'>): Task {
  let stopSampling: (() => void) | undefined;
  let cause: string | undefined;
  const timer = intervalTask(intervalMs, () => {
    const [slow] = slowWarnings(options.stateDir);
    if (slow?.cause === cause) return;
    cause = slow?.cause;
    if (slow === undefined) log.info({}, 'warning cleared: slow');
    else log.warn({ diagnostic: slow.code, cause }, warningText(slow));
  });
  return {
    start() {
      stopSampling = sampleLoopDelay();
      timer.start();
    },
    stop() {
      stopSampling?.();
      timer.stop();
    },
  };
}
