// The work that both allocators do, and what it costs them.

import { usageOf } from '../../tests/support/processUsage.ts';
import { logProgress, median } from '../section.ts';
import type { Member } from './subject.ts';

const concurrentCallers = 64;
/** How many allocations a single caller makes through each member. */
const singleCallCount = 100;

/** Fills the allocator, and then kills each member in turn. Throws if a name is missing afterwards. */
export async function measure(
  members: readonly Member[],
  names: number,
): Promise<Record<string, number>> {
  logProgress(`allocating ${names} names`);
  // The second half is measured. It is long enough to include occasional work such as snapshots.
  const measured = Math.floor(names / 2);
  await allocateConcurrently(members, names - measured);
  const [beganMs, cpuBeforeMs] = [performance.now(), cpuMsOf(members)];
  await allocateConcurrently(members, measured);
  const [elapsedMs, cpuMs] = [performance.now() - beganMs, cpuMsOf(members) - cpuBeforeMs];
  const aloneMs: number[] = [];
  for (const member of members) aloneMs.push(...(await member.allocate(singleCallCount, 1)));
  const takeoverMs = await measureTakeover(members);
  const expected = names + aloneMs.length + members.length ** 2;
  for (const member of members) {
    const count = await member.count();
    if (count !== expected) throw new Error(`A member has ${count} names instead of ${expected}.`);
  }
  return {
    'one allocation, ms': median(aloneMs),
    [`allocations a second, ${concurrentCallers} callers`]: (1000 * measured) / elapsedMs,
    'CPU for each of those, ms': cpuMs / measured,
    "pause after the leader's death, ms": takeoverMs,
  };
}

async function allocateConcurrently(members: readonly Member[], count: number): Promise<void> {
  const share = (total: number, at: number): number => Math.floor((total + at) / members.length);
  await Promise.all(
    members.map((member, at) => member.allocate(share(count, at), share(concurrentCallers, at))),
  );
}

/** Includes this process, which has etcd's callers. */
function cpuMsOf(members: readonly Member[]): number {
  const pids = [process.pid, ...members.map((member) => member.pid())];
  return pids.reduce((sum, pid) => sum + usageOf(pid).cpuMs, 0);
}

/** A leader stays until it dies, so one of the kills strikes it. After each, every member allocates one name. */
async function measureTakeover(members: readonly Member[]): Promise<number> {
  let longestMs = 0;
  for (const victim of members) {
    logProgress('killing a member');
    const survivors = members.filter((member) => member !== victim);
    const startMs = performance.now();
    await victim.kill();
    await Promise.all(survivors.map((member) => member.allocateEventually()));
    longestMs = Math.max(longestMs, performance.now() - startMs);
    await victim.start();
    await victim.allocateEventually();
  }
  return longestMs;
}
