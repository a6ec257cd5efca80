// The one method by which benchmarks measure idle CPU and resident memory. The head of the report describes it.
import { readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { type ProcessUsage, usageWithChildren } from '../tests/support/processUsage.ts';
import { until } from '../tests/support/until.ts';
import { median } from './page.ts';

const memorySamples = 11;

/** The cost of an agent or a host that has no work. */
export interface IdleCost {
  readonly cpuMsPerMinute: number;
  readonly residentMb: number;
}

/**
 * Waits while agents close their on-demand connections and collect their garbage. A measurement of less than a
 * minute is only a trial, and waits no longer than it measures.
 */
export function settle(idleSeconds: number, settleSeconds = 120): Promise<void> {
  return sleep(settleMs(idleSeconds, settleSeconds));
}

/** How long `settle` waits. */
export function settleMs(idleSeconds: number, settleSeconds = 120): number {
  return (idleSeconds < 60 ? idleSeconds : settleSeconds) * 1000;
}

/** Samples `read` for so many seconds, and returns the mean rate of CPU time and the median memory. Call `settle` first. */
export async function idleCost(
  read: () => Promise<ProcessUsage>,
  seconds: number,
): Promise<IdleCost> {
  const first = await read();
  const beganMs = performance.now();
  const resident: number[] = [];
  let last = first;
  while (resident.length < memorySamples) {
    await sleep((seconds * 1000) / memorySamples);
    last = await read();
    resident.push(last.residentMb);
  }
  const minutes = (performance.now() - beganMs) / 60_000;
  return { cpuMsPerMinute: (last.cpuMs - first.cpuMs) / minutes, residentMb: median(resident) };
}

/** Returns the medians over these agents, each with its child processes. Call `settle` first. */
export async function idleCostOfAgents(
  pids: readonly number[],
  seconds: number,
): Promise<IdleCost> {
  // A reading fails if a child exits during it, so it is retried.
  const read = (pid: number): Promise<ProcessUsage> =>
    until(`the usage of process ${pid} is read`, () => usageWithChildren(pid));
  const all = await Promise.all(pids.map((pid) => idleCost(() => read(pid), seconds)));
  return {
    cpuMsPerMinute: median(all.map(({ cpuMsPerMinute }) => cpuMsPerMinute)),
    residentMb: median(all.map(({ residentMb }) => residentMb)),
  };
}

/** Returns the median over these agents of the bytes that they write per second, to the network and the disk. */
export async function idleWrites(pids: readonly number[], seconds: number): Promise<number> {
  const writtenBy = (pid: number): number =>
    Number(/^wchar: (\d+)/m.exec(readFileSync(`/proc/${pid}/io`, 'utf8'))?.[1]);
  const before = pids.map(writtenBy);
  await sleep(seconds * 1000);
  return median(pids.map((pid, at) => writtenBy(pid) - (before[at] ?? 0))) / seconds;
}
