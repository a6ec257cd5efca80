// What a process used so far, as Linux counts it (proc(5)).

import { readFileSync } from 'node:fs';

/** CPU time of all its threads, and resident memory. */
export interface ProcessUsage {
  readonly cpuMs: number;
  readonly residentMb: number;
}

/** Ticks of /proc are hundredths of a second on every architecture that Node runs on. */
const tickMs = 10;

/** The fields after the name, which is in parentheses and may contain anything. The first is the state. */
export function statOf(pid: number): readonly string[] {
  return readFileSync(`/proc/${pid}/stat`, 'utf8')
    .replace(/^.*\) /s, '')
    .split(' ');
}

/** The processes that its main thread started, and has not reaped. */
export function childrenOf(pid: number): readonly number[] {
  const pids = readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8').match(/\d+/g) ?? [];
  return pids.map(Number);
}

export function usageOf(pid: number): ProcessUsage {
  const fields = statOf(pid);
  const resident = /VmRSS:\s+(\d+)/.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))?.[1];
  return {
    cpuMs: (Number(fields[11]) + Number(fields[12])) * tickMs,
    residentMb: Number(resident) / 1024,
  };
}

/** Includes its running children, and the CPU time of those that it reaped. Throws if a child exits meanwhile. */
export function usageWithChildren(pid: number): ProcessUsage {
  const children = childrenOf(pid);
  const fields = statOf(pid);
  const reaped = { cpuMs: (Number(fields[13]) + Number(fields[14])) * tickMs, residentMb: 0 };
  return [usageOf(pid), ...children.map(usageWithChildren)].reduce(
    (sum, { cpuMs, residentMb }) => ({
      cpuMs: sum.cpuMs + cpuMs,
      // A zombie reports no memory.
      residentMb: sum.residentMb + (residentMb || 0),
    }),
    reaped,
  );
}
