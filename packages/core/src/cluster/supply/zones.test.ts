import { expect, it } from 'vitest';
import { announcements, grantRecord, pool } from '../reducer/testEntries.ts';
import { bootedNode } from '../reducer/testNode.ts';

it('a node grants its reserve soon after a busy recipient has answered its probe too late', () => {
  const node = bootedNode({ member: 'new' });
  node.receiveGossip(...announcements('a'));
  node.connect('a');
  node.receive('a', { type: 'grant', counter: 1, record: grantRecord('10.0.128.0/20', 'new') });
  node.advance(1_500);
  const pools = node.turn().state.pools as Map<string, object>;
  pools.set(pool.name, { ...pool, isEnding: true });
  for (let tick = 0; tick < 6; tick++) node.advance(500);
  expect(node.estate.outbox).toEqual([]);

  node.receive('a', { type: 'heartbeatReply', bootNonce: 'any' });
  const waitMs = node.wakeAtMs - node.clock.nowMs;
  expect(waitMs).toBeLessThanOrEqual(500);
  node.advance(waitMs);
  expect(node.estate.outbox.map(({ to }) => to)).toContain('a');
});
