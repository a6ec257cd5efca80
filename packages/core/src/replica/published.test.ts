// How entries count against the publishing limit, and when a member stops republishing for others.
import { expect, test, vi } from 'vitest';
import { announcement, grant, sample } from './fixtures.ts';
import { contents, kinds, publish, pull } from './testReplicas.ts';

vi.mock(import('./limits.ts'), async (original) => ({
  ...(await original()),
  hasUsedHalfOfLimit: ({ entries }) => entries >= 4,
}));

test.each(kinds)(
  "%s replica: an entry counts against its writer's publishing limit, whichever member published it",
  (_, make) => {
    const [a, b, c] = [make('a'), make('b'), make('c')];
    publish(a, grant(1), grant(2), announcement('a', 1));
    publish(b, grant(3));
    pull(b, a);
    pull(c, b);
    const counts = ['a', 'b', 'c', 'founder'].map((member) => c.published(member).entries);
    expect(counts).toEqual([1, 0, 0, 3]);
  },
);

test.each(kinds)(
  '%s replica: a member republishes entries only until it has used half of its publishing limit',
  (_, make) => {
    const [a, b] = [make('a'), make('b')];
    publish(a, ...Array.from({ length: 9 }, (_, n) => sample(n)));
    pull(b, a);
    const [first = '', second = '', third = '', ...rest] = b.ids();
    const again = b.republish([first, second, third]);
    if (again === undefined) throw new Error('nothing was published again');
    b.receive(again);
    expect(b.published('b').entries).toBe(3);
    b.receive(b.republish(rest.slice(0, 1)) ?? again);
    expect(b.published('b').entries).toBe(4);
    expect(b.republish(rest)).toBeUndefined();
    expect(contents(b)).toEqual(contents(a));
  },
);

test.each(kinds)(
  '%s replica: anti-entropy distinguishes replicas with the same entries at different log positions',
  (_, make) => {
    const [one, other, third] = [make('a'), make('b'), make('c')];
    publish(one, sample(1));
    publish(other, sample(1));
    pull(third, one);
    expect(third.hash()).toBe(other.hash());
    expect(new Set([one, other].map((each) => each.mark())).size).toBe(2);
    expect(third.mark()).toBe(one.mark());
    for (const each of [third, one]) pull(each, other);
    pull(other, one);
    expect(new Set([one, other, third].map((each) => each.mark())).size).toBe(1);
  },
);
