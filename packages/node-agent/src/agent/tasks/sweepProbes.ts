/** Releases the addresses that a killed `doctor` or `up` had allocated for its packet probe. */

import { releaseKilledProbes } from '../../host/leaks/index.ts';
import { nodeFiles } from '../../rundir/index.ts';
import { runLocation } from '../runtime/locations.ts';
import type { HostParts } from '../runtime/parts.ts';
import type { Task } from '../runtime/tasks.ts';
import { intervalTask, skipIfRunning } from './schedule.ts';

const intervalMs = 5_000;

/**
 * Creates the task that releases the addresses of killed packet probes. Each round reads one directory, usually empty.
 */
export function sweepKilledProbes(parts: Pick<HostParts, 'options' | 'bootId'>): Task {
  const place = runLocation(parts);
  return intervalTask(
    intervalMs,
    skipIfRunning(() => releaseKilledProbes(nodeFiles, place)),
  );
}
