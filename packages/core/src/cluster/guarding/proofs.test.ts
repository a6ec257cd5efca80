import { expect, it } from 'vitest';
import { firstEstate, type Guardian } from '../../estate/index.ts';
import { seedBallot } from '../../register/index.ts';
import { TestCluster } from '../reducer/testCluster.ts';

// Otherwise an attacker could use up the guardian's publishing limit.
it('a guardian does not publish a forged proof of a guardian change', () => {
  const cluster = new TestCluster([...'abcdef']);
  const { epoch, members } = cluster.node('a').estate.guardians;
  const [guardian] = members as readonly [Guardian];
  const { replica } = cluster.node(guardian.member);
  const before = replica.published(guardian.member).entries;
  for (const later of [1, 2, 3]) {
    const next = { epoch: epoch + later, members: [guardian] };
    const stop = { version: 1, mark: '', value: firstEstate('a', []), next };
    const from = { epoch: next.epoch - 1, members };
    const seed = { from, stop, ballot: seedBallot, votes: [] };
    const message = { type: 'register', ask: { owner: 'a', epoch, type: 'seed', seed } } as const;
    cluster.apply(guardian.member, { type: 'message', from: 'f', message });
    cluster.advance(3_000);
  }
  expect(replica.published(guardian.member).entries).toBe(before);
});
