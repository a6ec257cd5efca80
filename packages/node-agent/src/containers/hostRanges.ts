/** Tells a program outside the agent which ranges this host has. */

import { poolInfos } from './allocator/allocations.ts';
import { nodeHost } from './allocator/context.ts';

/** The ranges in which this host allocates now, by pool. It reads the run directory, so it needs no running agent. */
export function readHostRanges(runDir: string): ReadonlyMap<string, readonly string[]> {
  const pools = poolInfos({ host: nodeHost, root: runDir, network: '' });
  return new Map(
    (pools.ok ? pools.value : []).flatMap(({ name, ranges }) => (ranges ? [[name, ranges]] : [])),
  );
}
