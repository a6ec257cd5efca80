/** Releases the addresses that a killed `doctor` or `up` had allocated for its packet probe. */
import { defaultRunDir, runPlace } from '@hedgerow/core/claims';
import { releaseKilledProbes } from '../../host/leaks/index.ts';
import { noBootId, nodeFiles } from '../../rundir/index.ts';
import type { Parts } from '../runtime/parts.ts';
import type { Task } from '../runtime/tasks.ts';
import { intervalTask, skipIfRunning } from './schedule.ts';

const intervalMs = 5_000;

/**
 * Creates the task that releases the addresses of killed packet probes. Each round reads one directory, usually empty.
 */
export function sweepKilledProbes({ options, bootId }: Pick<Parts, 'options' | 'bootId'>): Task {
  const place = runPlace(options.runDir ?? defaultRunDir, bootId);
  if (place === undefined || bootId === noBootId) return {};
  return intervalTask(
    intervalMs,
    skipIfRunning(() => releaseKilledProbes(nodeFiles, place)),
  );
}
