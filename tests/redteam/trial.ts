// One attack on a cluster, and what it did.

import { setTimeout as sleep } from 'node:timers/promises';
import type { Cleanup } from '../support/cleanup.ts';
import { until } from '../support/until.ts';
import type { Identity } from './attacks/identity.ts';
import { startAttack } from './startAttack.ts';
import {
  maxUsage,
  openBlocksText,
  storedStates,
  type TargetCluster,
  timeAdds,
  untilAgreed,
  untilWritesStop,
} from './targetCluster.ts';

/** What an attack led to. */
export interface Outcome {
  readonly attacks: string;
  readonly struck: Readonly<Record<string, number>>;
  /** Resident memory of the agent that used most, at its highest. */
  readonly mostMb: number;
  readonly logBytes: number;
  /** What is not as it was: the blocks that are open for containers, or anything else in a database. */
  readonly changed: 'nothing' | 'entries' | 'blocks';
  /** The highest CPU time of any agent, per second of the attack. */
  readonly cpuMs: number;
}

/** How to attack. */
export interface AttackOptions {
  readonly names: readonly string[];
  readonly seconds: number;
  /** The attacker's identity, if it is a member. */
  readonly identity?: Identity;
  /** The pause between rounds of ADDs. Without one, a busy machine leaves almost no CPU time to the attacker. */
  readonly pauseMs?: number;
}

/** Attacks for `seconds`, then waits until the agents agree and hold no more connections than before. */
export async function tryAttack(
  cleanup: Cleanup,
  cluster: TargetCluster,
  { names, seconds, identity, pauseMs = 0 }: AttackOptions,
): Promise<Outcome> {
  const before = maxUsage(cluster);
  const openBlocksBefore = await openBlocksText(cluster);
  const state = storedStates(cluster).join();
  const begunMs = performance.now();
  const { struck } = startAttack(cleanup, names, seconds, {
    ...cluster.order,
    ...(identity && { identity }),
  });
  let isOver = false;
  const finished = struck.finally(() => {
    isOver = true;
  });
  // The `await` below reports a failure.
  finished.catch(() => {});
  let mostMb = 0;
  const sampleMemory = (): void => {
    mostMb = Math.max(mostMb, maxUsage(cluster).residentMb);
  };
  while (!isOver) {
    sampleMemory();
    await timeAdds(cluster, 3);
    await sleep(pauseMs);
  }
  const durationMs = performance.now() - begunMs;
  const after = maxUsage(cluster);
  await until('the connections of the attacker are gone', () => {
    sampleMemory();
    return maxUsage(cluster).files <= before.files + 8;
  });
  await untilAgreed(cluster);
  await untilWritesStop(cluster);
  const isStateUnchanged = storedStates(cluster).join() === state;
  const areBlocksUnchanged = (await openBlocksText(cluster)) === openBlocksBefore;
  return {
    attacks: names.join(', '),
    struck: await finished,
    mostMb,
    logBytes: maxUsage(cluster).logBytes - before.logBytes,
    changed: !areBlocksUnchanged ? 'blocks' : isStateUnchanged ? 'nothing' : 'entries',
    cpuMs: ((after.cpuMs - before.cpuMs) / durationMs) * 1000,
  };
}
