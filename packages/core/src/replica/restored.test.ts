// A rolled-back publisher reuses log positions. Both kinds of replica must detect and repair that.
import { describe, expect, test } from 'vitest';
import { entryId } from '../entries/index.ts';
import { grant } from './fixtures.ts';
import {
  contents,
  kinds,
  publish,
  pull,
  type ReplicaFactory,
  syncReplicas,
} from './testReplicas.ts';
import type { Replica, Update } from './types.ts';

describe.each(kinds)(
  '%s replica, after a rolled-back publisher has reused log positions:',
  (_, make) => restoredPublishers(make),
);

function restoredPublishers(make: ReplicaFactory): void {
  /** `a` published grant 1, was rolled back, and published grant 2 at the same position. */
  function forked(): { a: Replica; b: Replica } {
    const [before, a, b] = [make('a'), make('a'), make('b')];
    b.receive(publish(before, grant(1)));
    publish(a, grant(2));
    return { a, b };
  }

  test('replicas with equal vectors differ in their hashes, and anti-entropy repairs both', () => {
    const { a, b } = forked();
    expect(a.vector()).toEqual(b.vector());
    expect([a.diff(b.vector()), b.diff(a.vector())]).toEqual([undefined, undefined]);
    expect(a.hash()).not.toBe(b.hash());
    syncReplicas(a, b);
    expect(contents(a)).toEqual(contents(b));
  });

  test('an occupied position is reported, and the rest of the update is accepted', () => {
    const { a, b } = forked();
    publish(a, grant(3));
    const everything = a.diff(make('x').vector()) as Update;
    expect(b.receive(everything)).toMatchObject({ added: [grant(3)], refused: { code: 'taken' } });
    expect(b.has(entryId(grant(2)))).toBe(false);
    syncReplicas(a, b);
    expect(contents(a)).toEqual(contents(b));
  });

  test('a prepared update whose position is now occupied is refused, and can be prepared again', () => {
    const [before, a, b] = [make('a'), make('a'), make('b')];
    b.receive(publish(before, grant(1)));
    const late = a.prepare([grant(2)]) as Update;
    pull(a, b);
    expect(a.receive(late)).toMatchObject({ added: [], refused: { code: 'taken' } });
    publish(a, grant(2));
    expect(pull(b, a)?.added).toEqual([grant(2)]);
  });

  test('a missing entry is republished only once', () => {
    const { a, b } = forked();
    const [missing] = a.ids();
    a.receive(a.republish([missing as string]) as Update);
    expect(a.republish([missing as string])).toBeUndefined();
    expect(a.republish(['0'.repeat(64)])).toBeUndefined();
    expect(pull(b, a)?.added).toEqual([grant(2)]);
  });

  test('an entry is republished again if its new position was also occupied', () => {
    const { a } = forked();
    const c = make('c');
    const before = make('a');
    for (const n of [1, 4, 5]) c.receive(publish(before, grant(n)));
    a.receive(a.republish(a.ids()) as Update);
    pull(a, c);
    expect(a.vector()).toEqual(c.vector());
    syncReplicas(a, c);
    expect(contents(a)).toEqual(contents(c));
  });

  // The restored log has grown as long as the original, so the publisher cannot see that its positions were occupied.
  test('an entry is republished once more if a peer with an equally long log still lacks it', () => {
    const { a } = forked();
    const [before, c] = [make('a'), make('c')];
    for (const n of [1, 4]) c.receive(publish(before, grant(n)));
    const [missing = ''] = a.ids();
    a.receive(a.republish([missing]) as Update);
    publish(a, grant(6));
    pull(c, a);
    expect([a.vector(), c.has(missing)]).toEqual([c.vector(), false]);
    expect(a.republish([missing])).toBeUndefined();
    a.doubt([missing], a.ownPlaces);
    a.receive(a.republish([missing]) as Update);
    expect(pull(c, a)?.added).toEqual([grant(2)]);
    // A Byzantine peer could repeat that claim indefinitely.
    a.doubt([missing], a.ownPlaces);
    expect(a.republish([missing])).toBeUndefined();
  });
}
