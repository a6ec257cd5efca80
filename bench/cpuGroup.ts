// Counts the CPU time of a benchmark and all that it starts. Other work on the machine changes that far less than elapsed time.
import { mkdirSync, readFileSync, rmdirSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { cgroupOf } from '../tests/packages/bareHost.ts';
import type { Cleanup } from '../tests/support/cleanup.ts';
import { until } from '../tests/support/until.ts';

/** Moves this process into a new cgroup, and returns a function that reads the group's CPU seconds. */
export function enterCpuGroup(cleanup: Cleanup): () => number {
  const group = cgroupOf({ name: `hedgerow-bench-${process.pid}` });
  mkdirSync(group);
  writeFileSync(`${group}/cgroup.procs`, String(process.pid));
  cleanup.add(group, async () => {
    writeFileSync(`${dirname(group)}/cgroup.procs`, String(process.pid));
    await until('the cgroup is empty', () =>
      readFileSync(`${group}/cgroup.events`, 'utf8').includes('populated 0'),
    );
    rmdirSync(group);
  });
  return () =>
    Number(/usage_usec (\d+)/.exec(readFileSync(`${group}/cpu.stat`, 'utf8'))?.[1]) / 1e6;
}
