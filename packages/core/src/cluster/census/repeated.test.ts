import { expect, it } from 'vitest';
import { fakeSigner } from '../../crypto/index.ts';
import { signGiveUp } from '../../entries/index.ts';
import { TestCluster } from '../reducer/testCluster.ts';
import { network } from '../reducer/testEntries.ts';

it('a repeated force-forget with nothing to inherit ends at once', () => {
  const cluster = new TestCluster(['a', 'b']);
  const order = signGiveUp(network, fakeSigner('a'), { member: 'b', heir: 'a' });
  const command = { type: 'giveUp', now: false, orders: [order] } as const;
  cluster.down('b');
  cluster.advance(200_000);
  cluster.apply('a', command);
  cluster.advance(60_000);
  cluster.apply('a', command);
  cluster.clock.nowMs += 1;
  expect(cluster.node('a').applyRaw({ type: 'tick' })).toContainEqual({
    type: 'event',
    event: expect.objectContaining({ member: 'b', outcome: 'done' }),
  });
});
