// Compares simulated replicas that share their storage with independent ones.
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { fakeSigner, fakeVerify } from '../../crypto/index.ts';
import { UnsharedContent } from '../../replica/content.ts';
import { freshLedger, network } from '../../replica/fixtures.ts';
import { createEntryCheck } from '../../replica/plainReplica.ts';
import { contents, makePlain, samples } from '../../replica/testReplicas.ts';
import type { Replica, Update } from '../../replica/types.ts';
import { SharedReplica, Shelf } from './index.ts';

const names = ['a', 'b', 'c', 'd'];

/** A node publishes, receives an old or new update, or pulls everything from another. */
const event = fc.record({
  type: fc.constantFrom('publish', 'deliver', 'deliver', 'pull'),
  node: fc.nat(names.length - 1),
  pick: fc.nat(60),
});

/** Plays one event, and adds a published update to `mail`. */
function play(replicas: readonly Replica[], mail: Update[], { type, node, pick }: Event): void {
  const replica = replicas[node] as Replica;
  if (type === 'publish') {
    const update = replica.prepare(samples(pick, 3));
    if (update === undefined) return;
    mail.push(update);
    replica.receive(update);
  } else if (type === 'deliver') {
    const update = mail[pick % mail.length];
    if (update !== undefined) replica.receive(update);
  } else {
    const other = replicas[pick % replicas.length] as Replica;
    const diff = other.diff(replica.vector());
    if (diff !== undefined) replica.receive(diff);
  }
}

type Event = typeof event extends fc.Arbitrary<infer T> ? T : never;

function makeShared(shelf: Shelf): readonly SharedReplica[] {
  const check = createEntryCheck(network, fakeVerify);
  return names.map((name) => new SharedReplica(shelf, fakeSigner(name), 'store', check));
}

it('a simulated replica that shares storage has the same contents as an independent one', async () => {
  await fc.assert(
    fc.property(fc.array(event, { maxLength: 60 }), (events) => {
      const shared = makeShared(new Shelf(() => UnsharedContent.empty(freshLedger())));
      const alone = names.map((name) => makePlain(name));
      const [theirs, mail]: [Update[], Update[]] = [[], []];
      for (const each of events) {
        play(shared, theirs, each);
        play(alone, mail, each);
        const [one, other] = [shared, alone].map((all) => all[each.node] as Replica);
        expect(one?.vector()).toEqual(other?.vector());
        expect(one?.mark()).toBe(other?.mark());
      }
      expect(shared.map(contents)).toEqual(alone.map(contents));
    }),
    { numRuns: 200 },
  );
});

it('simulated replicas with equal sets share one copy', () => {
  let made = 0;
  const shelf = new Shelf(() => {
    made += 1;
    return UnsharedContent.empty(freshLedger());
  });
  const [first, ...others] = makeShared(shelf) as [SharedReplica, ...SharedReplica[]];
  for (let n = 0; n < 50; n += 1) {
    const update = first.prepare(samples(3 * n, 3)) as Update;
    for (const each of [first, ...others]) each.receive(update);
  }
  expect(others.map((each) => each.view === first.view)).toEqual([true, true, true]);
  expect(made).toBeLessThan(4);
  for (const each of [first, ...others]) each.release();
});
