// Nodes join while an attacker floods the port from another address.

import type { Cleanup } from '../support/cleanup.ts';
import { createNode } from '../support/testNode.ts';
import { until } from '../support/until.ts';
import { createRogueNode } from './attacks/rogueNode.ts';
import { startAttack } from './startAttack.ts';
import { maxUsage, type TargetCluster } from './targetCluster.ts';

/** Opens 500 connections a second to the first agent, and says nothing on them, while `work` is done. */
async function duringFlood<T>(
  cleanup: Cleanup,
  cluster: TargetCluster,
  work: () => Promise<T>,
): Promise<T> {
  const targets = cluster.order.targets.slice(0, 1);
  const flood = startAttack(cleanup, ['halfOpen'], 3600, { ...cluster.order, targets });
  await until('the flood has begun', () => maxUsage(cluster).files > cluster.idle.files + 20);
  const result = await work();
  flood.stop();
  await flood.struck;
  return result;
}

/** Counts the attempts that the joining nodes need in total, until each is connected. */
export function countAttempts(
  cleanup: Cleanup,
  cluster: TargetCluster,
  joinerCount: number,
): Promise<number> {
  return duringFlood(cleanup, cluster, async () => {
    let attempts = 0;
    for (let n = 0; n < joinerCount; n += 1) {
      const joiner = await createRogueNode(cluster.order);
      await until('a newcomer is connected', async () => {
        attempts += 1;
        return (await joiner.connect(cluster.order.targets[0] ?? '')) !== undefined;
      });
      await joiner.node.stop();
    }
    return attempts;
  });
}

/** How many of ten join at the first attempt, by `hedgerow join`. */
export function countJoins(cleanup: Cleanup, cluster: TargetCluster): Promise<number> {
  return duringFlood(cleanup, cluster, async () => {
    let joined = 0;
    for (let n = 0; n < 10; n += 1) {
      const joiner = await createNode(cleanup, cluster.home, `newcomer-${n}`);
      const hasJoined = await joiner.join(cluster.order.token).then(
        () => true,
        () => false,
      );
      if (hasJoined) joined += 1;
    }
    return joined;
  });
}
