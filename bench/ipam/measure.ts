// The work that both allocators do, and what it costs them.

import { readFileSync } from 'node:fs';
import { usageOf } from '../../tests/support/processUsage.ts';
import { logProgress, median } from '../page.ts';
import type { Allocator, Member } from './subject.ts';

export const concurrentCallers = 64;
/** How many allocations a single caller makes through each member. */
export const singleCallCount = 100;

/** The cost of one allocation, summed over the members and the callers. */
interface Cost {
  readonly cpuMs: number;
  readonly writtenKb: number;
  readonly perSecond: number;
  readonly medianMs: number;
}

/** The costs at one number of names. */
interface Costs {
  readonly concurrent: Cost;
  readonly alone: Cost;
}

export interface Speed {
  readonly small: Costs;
  readonly large: Costs;
  /** The number of names at the end. */
  readonly allocated: number;
}

export interface Figures extends Speed {
  readonly takeoverMs: number;
}

const sum = (all: readonly number[]): number => all.reduce((a, b) => a + b, 0);

/** Fills the allocator to a tenth of `names`, and then to all of them. */
export async function measureSpeed(members: readonly Allocator[], names: number): Promise<Speed> {
  let allocated = 0;

  async function fillTo(goal: number): Promise<readonly number[]> {
    const share = (total: number, at: number): number => Math.floor((total + at) / members.length);
    const times = await Promise.all(
      members.map((member, at) =>
        member.allocate(share(goal - allocated, at), share(concurrentCallers, at)),
      ),
    );
    allocated = goal;
    return times.flat();
  }

  async function allocateAlone(): Promise<readonly number[]> {
    const times: number[] = [];
    for (const member of members) times.push(...(await member.allocate(singleCallCount, 1)));
    allocated += times.length;
    return times;
  }

  // The window covers half of all allocations, so that it includes occasional work such as snapshots.
  async function costsAt(size: number): Promise<Costs> {
    logProgress(`filling to ${size} names`);
    await fillTo(Math.floor(size / 2));
    const concurrent = await measureCost(members, () => fillTo(size));
    return { concurrent, alone: await measureCost(members, allocateAlone) };
  }

  const small = await costsAt(Math.floor(names / 10));
  const large = await costsAt(names);
  return { small, large, allocated };
}

/** Measures the speed, and then kills each member. Throws if a name is missing afterwards. */
export async function measure(
  members: readonly Member[],
  names: number,
  endPhase?: (phase: string) => Promise<void>,
): Promise<Figures> {
  const speed = await measureSpeed(members, names);
  let { allocated } = speed;
  await endPhase?.('allocating');
  // A leader stays until it dies, so one of these kills strikes it.
  let takeoverMs = 0;
  for (const victim of members) {
    logProgress('killing a member');
    const survivors = members.filter((member) => member !== victim);
    const startMs = performance.now();
    await victim.kill();
    await Promise.all(survivors.map((member) => member.allocateEventually()));
    takeoverMs = Math.max(takeoverMs, performance.now() - startMs);
    await victim.start();
    await victim.allocateEventually();
    allocated += members.length;
    await endPhase?.('taking over, and reopening with all names');
  }
  for (const member of members) {
    const count = await member.count();
    if (count !== allocated)
      throw new Error(`A member has ${count} names instead of ${allocated}.`);
  }
  await endPhase?.('listing all names');
  return { ...speed, allocated, takeoverMs };
}

async function measureCost(
  members: readonly Allocator[],
  work: () => Promise<readonly number[]>,
): Promise<Cost> {
  const pids = members.map((member) => member.pid());
  const read = () => ({
    cpuMs: sum([process.pid, ...pids].map((pid) => usageOf(pid).cpuMs)),
    bytes: sum(pids.map(bytesWrittenBy)),
    ms: performance.now(),
  });
  const before = read();
  const times = await work();
  const after = read();
  return {
    cpuMs: (after.cpuMs - before.cpuMs) / times.length,
    writtenKb: (after.bytes - before.bytes) / 1000 / times.length,
    perSecond: (times.length * 1000) / (after.ms - before.ms),
    medianMs: median(times),
  };
}

/** Linux counts whole pages that are bound for a disk, and nothing on tmpfs. */
function bytesWrittenBy(pid: number): number {
  return Number(/^write_bytes: (\d+)/m.exec(readFileSync(`/proc/${pid}/io`, 'utf8'))?.[1]);
}
