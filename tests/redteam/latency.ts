// The latency of an ADD under attack. Baseline and attack alternate, so that a change in the machine's load affects both.

import { setTimeout as sleep } from 'node:timers/promises';
import type { Cleanup } from '../support/cleanup.ts';
import { usageOf } from '../support/processUsage.ts';
import { until } from '../support/until.ts';
import type { AttackConfig } from './attacks/attack.ts';
import { startBusyLoop, startTurnAttacker } from './startAttack.ts';
import { type TargetCluster, timeAdds } from './targetCluster.ts';

const turnMs = 1000;

/** The median ADD of two adjacent turns, in milliseconds. */
export type Latency = readonly [baseline: number, attacked: number];

/** Measures `count` pairs of turns, and resolves to the pair with the median ratio. */
export async function measureAddLatency(
  cleanup: Cleanup,
  cluster: TargetCluster,
  name: string,
  config: AttackConfig,
  count: number,
): Promise<Latency> {
  const attacker = await startTurnAttacker(cleanup, name, config);
  const pairs: Latency[] = [];
  let attempts = 0;
  while (pairs.length < count) {
    await untilIdle(cluster);
    const stopBusyLoop = startBusyLoop(cleanup);
    const baseline = await medianAdd(cluster);
    stopBusyLoop();
    const [attacked, turnAttempts] = await Promise.all([
      medianAdd(cluster),
      attacker.strike(turnMs),
    ]);
    pairs.push([baseline, attacked]);
    attempts += turnAttempts;
  }
  attacker.stop();
  if (attempts === 0) throw new Error(`${name} made no attempt, so its latency means nothing`);
  return medianBy(pairs, ([baseline, attacked]) => attacked / baseline);
}

/** Waits until the agents have worked off the last turn, which would otherwise raise the baseline. */
function untilIdle({ agents }: TargetCluster): Promise<boolean> {
  const cpuMs = (): number => agents.reduce((sum, { pid }) => sum + usageOf(pid).cpuMs, 0);
  return until('the agents are idle', async () => {
    const beforeMs = cpuMs();
    await sleep(200);
    return cpuMs() - beforeMs <= 10;
  });
}

async function medianAdd(cluster: TargetCluster): Promise<number> {
  const endMs = performance.now() + turnMs;
  const adds: number[] = [];
  do adds.push(...(await timeAdds(cluster, cluster.nodes.length)));
  while (performance.now() < endMs);
  return medianBy(adds, (ms) => ms);
}

function medianBy<T>(items: readonly T[], rank: (item: T) => number): T {
  return items.toSorted((one, other) => rank(one) - rank(other))[items.length >> 1] as T;
}
