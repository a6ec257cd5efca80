// The one method by which benchmarks measure idle CPU and resident memory.
import { setTimeout as sleep } from 'node:timers/promises';
import { type ProcessUsage, usageWithChildren } from '../tests/support/processUsage.ts';
import { until } from '../tests/support/until.ts';
import { median } from './section.ts';

const memorySamples = 11;

/** Waits twice as long as the measurement, while agents close their on-demand connections and collect their garbage. */
export function settle(idleSeconds: number): Promise<void> {
  return sleep(2 * idleSeconds * 1000);
}

/** Samples an agent with its child processes, and returns its mean share of a core and its median memory. */
async function idleCost(
  pid: number,
  seconds: number,
): Promise<{ cpuPercent: number; residentMb: number }> {
  // A reading fails if a child exits during it, so it is retried.
  const read = (): Promise<ProcessUsage> =>
    until(`the usage of process ${pid} is read`, () => usageWithChildren(pid));
  const first = await read();
  const beganMs = performance.now();
  const resident: number[] = [];
  let last = first;
  while (resident.length < memorySamples) {
    await sleep((seconds * 1000) / memorySamples);
    last = await read();
    resident.push(last.residentMb);
  }
  const share = (last.cpuMs - first.cpuMs) / (performance.now() - beganMs);
  // CPU time comes in steps of 10 ms, so further digits would be noise.
  return { cpuPercent: Number((100 * share).toFixed(2)), residentMb: median(resident) };
}

/** Returns the medians over these agents, by their labels in the report. Call `settle` first. */
export async function idleFigures(
  pids: readonly number[],
  seconds: number,
): Promise<Record<string, number>> {
  const all = await Promise.all(pids.map((pid) => idleCost(pid, seconds)));
  return {
    'idle CPU, % of a core': median(all.map(({ cpuPercent }) => cpuPercent)),
    'idle memory, MB': Math.round(median(all.map(({ residentMb }) => residentMb))),
  };
}
