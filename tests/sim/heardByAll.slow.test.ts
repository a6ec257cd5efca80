// What one member says of itself reaches all others at once, whoever they are connected to.
import { Cluster } from '@hedgerow/core/testing';
import { expect, it } from 'vitest';

const members = 50;

// Some proofs are published by two members. Who had one of them from the other had all entries, but a hole in the first one's log: its set was
// equal to everybody's, so nobody sent it anything, and it could not take what the first one said next. Up to 45 seconds went by until it did.
it('a change of a quiet cluster is everywhere in a moment', () => {
  const cluster = new Cluster(1, members, { tokenPlaces: 4, linkMs: 1 });
  cluster.runUntil(5 * 60_000);
  for (let count = 0; count < 12; count += 1) {
    const author = cluster.nodes[(count * 7) % members];
    if (author === undefined) throw new Error('there is no such node');
    const name = `renamed-${count}`;
    author.take({ type: 'announce', body: { ...author.announcement(), name } });
    cluster.runUntil(cluster.nowMs + 1_000);
    const deaf = cluster.nodes.filter(
      ({ replica }) => replica?.members.get(author.member)?.name !== name,
    );
    expect(deaf.map((each) => each.name)).toEqual([]);
    cluster.runUntil(cluster.nowMs + 10_000);
  }
});
