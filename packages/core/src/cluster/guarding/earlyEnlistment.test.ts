import { expect, it } from 'vitest';
import { TestCluster } from '../reducer/testCluster.ts';

// Otherwise an owner could make its guardians synchronize as often as it likes.
it('a guardian limits how often it synchronizes because of enlistments for an epoch that it cannot verify yet', () => {
  const cluster = new TestCluster([...'abcdef']);
  const { epoch, members } = cluster.node('a').estate.guardians;
  const [guardian] = members as readonly [(typeof members)[number]];
  const previous = { epoch: epoch + 1, members };
  const set = { epoch: epoch + 2, members };
  const ask = { owner: 'a', epoch: set.epoch, type: 'enlist', set, previous } as const;
  const asks = (): number =>
    cluster
      .apply(guardian.member, { type: 'message', from: 'a', message: { type: 'register', ask } })
      .filter((each) => each.includes('syncVector')).length;
  cluster.advance(10_000);
  expect([asks(), asks(), asks()]).toEqual([1, 0, 0]);
  cluster.advance(6_000);
  expect(asks()).toBe(1);
});
