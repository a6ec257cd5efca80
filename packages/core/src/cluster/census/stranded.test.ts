import { assert, expect, it, vi } from 'vitest';
import { TestCluster } from '../reducer/testCluster.ts';
import { founder, pool } from '../reducer/testEntries.ts';
import { hasSpaceNeedingCensus } from './conditions.ts';

it("a forgotten donor's unacknowledged grant can only be recovered by a census once its recipient is retired", () => {
  const cluster = new TestCluster([...'abcde'], { heartbeatMs: 5_000 });
  const inCounter = cluster.node('e').estate.in[founder] ?? 0;
  const request = { type: 'request', pool: pool.name, length: 26, needed: true } as const;
  cluster.down('e');
  cluster.apply(founder, { type: 'message', from: 'e', message: { ...request, inCounter } });
  assert(cluster.node(founder).estate.outbox[0]);
  cluster.down(founder);
  const turn = cluster.node('b').turn();
  const { replica } = turn.env;
  vi.spyOn(replica.registers, 'isGone').mockImplementation((each) => [founder, 'e'].includes(each));
  expect(hasSpaceNeedingCensus(turn, founder)).toBe(false);
  Object.defineProperty(replica, 'checkpoint', { value: { base: { tombstones: new Set(['e']) } } });
  expect(hasSpaceNeedingCensus(turn, founder)).toBe(true);
});
