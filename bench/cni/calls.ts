// The measurements that every allocator takes: single calls and bursts.

import { logProgress } from '../section.ts';
import type { Call, Program } from '../spawner/plan.ts';
import type { Allocator } from './allocators.ts';
import { addressOf, type Caller, hasSucceeded, mustSucceed } from './caller.ts';
import type { Bursts, Latency, RunSize } from './results.ts';

const verbs = ['ADD', 'DEL'];

/** Times ADD and DEL while so many addresses are allocated. The allocators take turns, so that a change in the machine's load reaches all of them. */
export async function measureLatency(
  caller: Caller,
  allocators: readonly Allocator[],
  allocated: number,
  runSize: RunSize,
): Promise<readonly Latency[]> {
  logProgress(`single calls while ${allocated} addresses are allocated`);
  const subjects = [];
  for (const allocator of allocators) {
    const network = await allocator.network(allocated);
    const programs = [network];
    const job = { kind: 'sequence', verbs, programs, limitMs: runSize.turnLimitMs } as const;
    const warmUp = await caller.run({ ...job, prefix: 'warm', count: 1 });
    // On a full network, a failure is a result. On an empty one, the set-up is wrong.
    if (allocated === 0) mustSucceed('warming up', warmUp);
    subjects.push({ name: allocator.name, network, job, calls: [] as Call[] });
  }
  for (let turn = 0; turn < runSize.turns; turn += 1) {
    for (const { job, calls } of subjects)
      calls.push(
        ...(await caller.run({ ...job, prefix: `t${turn}-`, count: runSize.callsPerTurn })),
      );
  }
  const all: Latency[] = [];
  for (const { name, network, calls } of subjects) {
    const succeeded = calls.filter(hasSucceeded);
    const [add = [], del = []] = verbs.map((verb) =>
      succeeded.filter((call) => call.verb === verb).map(({ ms }) => ms),
    );
    const failed = calls.length - succeeded.length + ((await network.unreleased?.()) ?? 0);
    all.push({ allocator: name, allocated, add, del, failed });
  }
  return all;
}

/** Times each size of burst. `createNetwork` returns a network in which no address was allocated yet. Throws at a duplicate address. */
export async function measureBursts(
  caller: Caller,
  allocator: string,
  createNetwork: () => Promise<Program>,
  runSize: Pick<RunSize, 'bursts' | 'rounds' | 'repeatLimitMs' | 'burstLimitMs'>,
): Promise<readonly Bursts[]> {
  const all: Bursts[] = [];
  for (const size of runSize.bursts) {
    logProgress(`${allocator}: ${size} ADDs at once`);
    const job = { kind: 'burst', verb: 'ADD', prefix: 'b', count: size } as const;
    const rounds: (readonly Call[])[] = [];
    const endMs = performance.now() + runSize.repeatLimitMs;
    do {
      const programs = [await createNetwork()];
      rounds.push(await caller.run({ ...job, programs, limitMs: runSize.burstLimitMs }));
    } while (rounds.length < runSize.rounds && performance.now() < endMs);
    const succeeded = rounds.map((calls) => calls.filter(hasSucceeded));
    const distinct = succeeded.flatMap((calls) => [...new Set(calls.map(addressOf))]);
    if (distinct.length < succeeded.flat().length)
      throw new Error(`${allocator} allocated an address twice.`);
    const failures = rounds.flat().filter((call) => call.status !== null && !hasSucceeded(call));
    if (failures[0] !== undefined)
      logProgress(`${failures.length} failed, such as: ${failures[0].output.replace(/\s+/g, ' ')}`);
    all.push({
      allocator,
      size,
      rounds: succeeded.map((calls) => calls.map(({ ms }) => ms)),
    });
  }
  return all;
}
