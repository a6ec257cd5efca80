// Pools with fewer addresses than their nodes would keep as spares.
import { afterEach, beforeEach, expect, it } from 'vitest';
import { type Cleanup, createCleanup } from '../support/cleanup.ts';
import { addressOf } from '../support/cni.ts';
import { cniStatus, exhaustSlice, startSlice, untilHealthy } from '../support/lanSlice.ts';
import type { TestNode } from '../support/testNode.ts';
import { until } from '../support/until.ts';

let cleanup: Cleanup;
beforeEach(() => {
  cleanup = createCleanup();
});
afterEach(() => cleanup.run());

it('three agents use up a range, refuse one more container, and move released addresses between nodes', async () => {
  expect(await exhaustSlice(await startSlice(cleanup, 3, 11), 11)).toHaveLength(16);
});

it('two nodes that share a single address are both ready, and it moves between them after its cooldown', async () => {
  const [a, b] = (await startSlice(cleanup, 2, 1)) as [TestNode, TestNode];
  await untilHealthy(b);
  expect((await cniStatus(b)).ok).toBe(true);
  expect(addressOf(await b.cni('ADD', 'job'))).toBe('192.0.2.200');
  await untilHealthy(a);
  expect((await cniStatus(a)).ok).toBe(true);

  const setCooldown = (rest: string) => a.json('pool', 'set', 'default', `rest=${rest}`);
  await setCooldown('1h');
  await b.cni('DEL', 'job');
  await until('the refusal names the cooldown', async () => {
    const { answer } = await a.cni('ADD', 'job', { waitMs: 500 });
    return /1 free address is in cooldown on n1, and the first can move here in 3\d{3} s/.test(
      answer?.details ?? '',
    );
  });
  await setCooldown('0s');
  expect(addressOf(await a.cni('ADD', 'job'))).toBe('192.0.2.200');
});
