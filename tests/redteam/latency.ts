// The latency of an ADD under attack. Baseline and attack alternate, so that a change in the machine's load affects both.

import { setTimeout as sleep } from 'node:timers/promises';
import type { Cleanup } from '../support/cleanup.ts';
import { usageOf } from '../support/processUsage.ts';
import { until } from '../support/until.ts';
import type { Order } from './attacks/attack.ts';
import { addsOn, type Stand } from './stand.ts';
import { startNeighbour, startTurns } from './startAttack.ts';

const turnMs = 1000;

/** The median ADD of two adjacent turns, in milliseconds. */
export type Latency = readonly [baseline: number, attacked: number];

/** Measures `count` pairs of turns, and resolves to the pair with the median ratio. */
export async function latencyUnder(
  cleanup: Cleanup,
  stand: Stand,
  name: string,
  order: Order,
  count: number,
): Promise<Latency> {
  const attacker = await startTurns(cleanup, name, order);
  const pairs: Latency[] = [];
  let attempts = 0;
  while (pairs.length < count) {
    await untilIdle(stand);
    const endNeighbour = startNeighbour(cleanup);
    const baseline = await medianAdd(stand);
    endNeighbour();
    const [attacked, struck] = await Promise.all([medianAdd(stand), attacker.strike(turnMs)]);
    pairs.push([baseline, attacked]);
    attempts += struck;
  }
  attacker.stop();
  if (attempts === 0) throw new Error(`${name} made no attempt, so its latency means nothing`);
  return medianBy(pairs, ([baseline, attacked]) => attacked / baseline);
}

/** Waits until the agents have worked off the last turn, which would otherwise raise the baseline. */
function untilIdle({ agents }: Stand): Promise<boolean> {
  const cpuMs = (): number => agents.reduce((sum, { pid }) => sum + usageOf(pid).cpuMs, 0);
  return until('the agents are idle', async () => {
    const beforeMs = cpuMs();
    await sleep(200);
    return cpuMs() - beforeMs <= 10;
  });
}

async function medianAdd(stand: Stand): Promise<number> {
  const endMs = performance.now() + turnMs;
  const adds: number[] = [];
  do adds.push(...(await addsOn(stand, stand.nodes.length)));
  while (performance.now() < endMs);
  return medianBy(adds, (ms) => ms);
}

function medianBy<T>(items: readonly T[], rank: (item: T) => number): T {
  return items.toSorted((one, other) => rank(one) - rank(other))[items.length >> 1] as T;
}
