/** Releases the addresses that a killed `doctor` or `up` had allocated for its packet probe. */

import type { Task } from '../../member/runtime/tasks.ts';
import { intervalTask, skipIfRunning } from '../../member/tasks/schedule.ts';
import type { Host } from '../host.ts';
import { releaseKilledProbes } from '../leaks/index.ts';
import { runLocation } from '../locations.ts';
import { nodeFiles } from '../rundir/index.ts';

const intervalMs = 5_000;

/**
 * Creates the task that releases the addresses of killed packet probes. Each round reads one directory, usually empty.
 */
export function sweepKilledProbes(parts: Pick<Host, 'options' | 'bootId'>): Task {
  const place = runLocation(parts);
  return intervalTask(
    intervalMs,
    skipIfRunning(() => releaseKilledProbes(nodeFiles, place)),
  );
}
