// Nodes join while an attacker floods the port from another address.

import type { Cleanup } from '../support/cleanup.ts';
import { createNode } from '../support/testNode.ts';
import { until } from '../support/until.ts';
import { createThief } from './attacks/thief.ts';
import { type Stand, useOf } from './stand.ts';
import { startAttack } from './startAttack.ts';

/** Opens 500 connections a second to the first agent, and says nothing on them, while `work` is done. */
async function flooded<T>(cleanup: Cleanup, stand: Stand, work: () => Promise<T>): Promise<T> {
  const targets = stand.order.targets.slice(0, 1);
  const flood = startAttack(cleanup, ['halfOpen'], 3600, { ...stand.order, targets });
  await until('the flood has begun', () => useOf(stand).files > stand.idle.files + 20);
  const done = await work();
  flood.stop();
  await flood.struck;
  return done;
}

/** Counts the attempts that the joining nodes need in total, until each is connected. */
export function countAttempts(
  cleanup: Cleanup,
  stand: Stand,
  joinerCount: number,
): Promise<number> {
  return flooded(cleanup, stand, async () => {
    let attempts = 0;
    for (let n = 0; n < joinerCount; n += 1) {
      const joiner = await createThief(stand.order);
      await until('a newcomer is connected', async () => {
        attempts += 1;
        return (await joiner.connect(stand.order.targets[0] ?? '')) !== undefined;
      });
      await joiner.node.stop();
    }
    return attempts;
  });
}

/** How many of ten join at the first attempt, by `hedgerow join`. */
export function countJoins(cleanup: Cleanup, stand: Stand): Promise<number> {
  return flooded(cleanup, stand, async () => {
    let joined = 0;
    for (let n = 0; n < 10; n += 1) {
      const joiner = await createNode(cleanup, stand.home, `newcomer-${n}`);
      const isIn = await joiner.join(stand.order.token).then(
        () => true,
        () => false,
      );
      if (isIn) joined += 1;
    }
    return joined;
  });
}
