// A member's announcement reaches all others at once, whichever peers they are connected to.
import { Cluster } from '@hedgerow/core/testing';
import { expect, it } from 'vitest';

const members = 50;

// Two members can publish the same proof. A node that got it from the second has every entry, but a gap in the first one's log. Unless
// that gap is filled, it delays the first member's next entry by up to 45 s.
it('an announcement reaches all 50 members of an idle cluster within 1 s', () => {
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
