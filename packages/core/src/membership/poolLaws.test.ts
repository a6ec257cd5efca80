// Any set of pool changes and votes for authorities gives the pools of the reference model, in any order.
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { fakeSigner } from '../crypto/index.ts';
import type { MemberId } from '../crypto/types.ts';
import { membershipEntryId, signProperties } from '../entries/clusterEntry.ts';
import type { MembershipEntry, SignedProperties } from '../entries/types.ts';
import type { Pool, Properties, PropertyName } from '../pool/types.ts';
import { Admissions } from './admissions.ts';
import { Pools } from './pools.ts';
import { roots, vote } from './testAdmissions.ts';

const network = `sha256:${'0'.repeat(64)}`;
const born: readonly Pool[] = [
  { name: 'lan', prefix: '192.0.2.0/24', blockLength: 28, subnet: 'pool', quota: 50 },
  { name: 'classic', prefix: '10.0.0.0/16', blockLength: 26, subnet: 'block' },
];

/** Values with the pools that they fit. */
const values: readonly (readonly [PropertyName, unknown, readonly string[]])[] = [
  ['gateway', '192.0.2.9', ['lan']],
  ['gateway', '192.0.2.255', []],
  ['gateway', 'none', ['lan', 'classic']],
  ['exclude', ['192.0.2.0/28', '192.0.2.77/32'], ['lan']],
  ['exclude', ['10.0.3.0/24'], ['classic']],
  ['exclude', ['192.0.2.0/25', '192.0.2.128/25'], []],
  ['routes', 'none', ['lan', 'classic']],
  ['restMs', 0, ['lan', 'classic']],
  ['quota', 100, ['lan', 'classic']],
  ['quota', null, ['lan', 'classic']],
  ['exclude', null, ['lan', 'classic']],
];

const properties = fc
  .uniqueArray(fc.constantFrom(...values), { minLength: 1, maxLength: 3, selector: ([key]) => key })
  .map((all) => Object.fromEntries(all) as Properties);
const word = fc
  .record({
    writer: fc.constantFrom('A', 'B', 'C'),
    pool: fc.constantFrom('lan', 'classic', 'other'),
    sequence: fc.integer({ min: 1, max: 3 }),
    properties,
  })
  .map(({ writer, ...body }) => signProperties(fakeSigner(writer), { network, ...body }));
const succession = fc
  .tuple(fc.constantFrom('A', 'B'), fc.constantFrom(2, 3), fc.constantFrom(['A', 'B'], ['B']))
  .map(([writer, sequence, next]) => vote(writer, sequence, ...next));
type Entry = MembershipEntry | SignedProperties;
const entries: fc.Arbitrary<readonly Entry[]> = fc.array(
  fc.oneof({ weight: 4, arbitrary: word }, { weight: 1, arbitrary: succession }),
  { maxLength: 12 },
);

function bookOf(): {
  readonly admissions: Admissions;
  readonly pools: Pools;
  readonly take: (entry: Entry) => void;
} {
  const admissions = new Admissions(roots);
  const pools = new Pools(born, admissions.authorities);
  const take = (entry: Entry): void => {
    if (entry.type === 'properties') pools.add(entry);
    else admissions.add(entry);
  };
  return { admissions, pools, take };
}

/** The reference model, which computes each property from the whole set. */
function poolsByTheRules(all: readonly Entry[], authorities: readonly MemberId[]): unknown {
  return born.map((pool) => {
    const now: Record<string, unknown> = { ...pool };
    for (const name of new Set(values.map(([each]) => each))) {
      const words = all.flatMap((entry) => {
        if (entry.type !== 'properties' || entry.body.pool !== pool.name) return [];
        const value = entry.body.properties[name];
        const fits = values.some(
          ([key, each, where]) => key === name && each === value && where.includes(pool.name),
        );
        return fits && authorities.includes(entry.writer) ? [entry] : [];
      });
      const highest = Math.max(...words.map(({ body }) => body.sequence));
      const [decisive] = words
        .filter(({ body }) => body.sequence === highest)
        .sort((one, other) => (membershipEntryId(one) < membershipEntryId(other) ? -1 : 1));
      const value = decisive?.body.properties[name];
      if (value === null) delete now[name];
      else if (value !== undefined) now[name] = value;
    }
    return now;
  });
}

it('pools match the reference model after each entry, with or without queries in between', async () => {
  await fc.assert(
    fc.property(entries, fc.array(fc.boolean()), (all, asked) => {
      const { admissions, pools, take } = bookOf();
      all.forEach((entry, at) => {
        take(entry);
        if (asked[at] === true && at + 1 < all.length) return;
        const { current } = admissions.authorities;
        const expected = poolsByTheRules(all.slice(0, at + 1), current);
        expect([...pools.current.values()]).toEqual(expected);
      });
    }),
  );
});

it('pools do not depend on the order in which entries arrive', async () => {
  const shuffled = entries.chain((all) =>
    fc.tuple(
      fc.constant(all),
      fc.shuffledSubarray([...all], { minLength: all.length, maxLength: all.length }),
    ),
  );
  await fc.assert(
    fc.property(shuffled, ([one, other]) => {
      const [first, second] = [bookOf(), bookOf()];
      for (const entry of one) first.take(entry);
      for (const entry of other) {
        second.take(entry);
        expect(second.pools.current.size).toBe(born.length);
      }
      expect(second.pools.current).toEqual(first.pools.current);
    }),
  );
});

it('pools start as those of the genesis, and stay the same object until a change takes effect', () => {
  const { pools, take } = bookOf();
  const { current } = pools;
  expect([...current.values()]).toEqual(born);
  const body = { network, pool: 'lan', sequence: 1, properties: { quota: 50 } };
  take(signProperties(fakeSigner('A'), body));
  take(signProperties(fakeSigner('C'), { ...body, properties: { quota: 9 } }));
  expect(pools.current).toBe(current);
  take(signProperties(fakeSigner('A'), { ...body, sequence: 2, properties: { quota: 9 } }));
  expect(pools.current.get('lan')?.quota).toBe(9);
  expect(pools.current.get('classic')).toBe(born[1]);
});

it('the pool changes of a removed authority persist if a remaining authority has signed them again', async () => {
  await fc.assert(
    fc.property(fc.array(word, { maxLength: 8 }), (all) => {
      const { pools, take } = bookOf();
      take(vote('A', 2, 'A', 'B'));
      for (const entry of all) take(entry);
      const before = [...pools.current.values()];
      for (const body of pools.saidBy('A')) {
        take(signProperties(fakeSigner('B'), { ...body, sequence: body.sequence + 1 }));
      }
      expect([...pools.current.values()]).toEqual(before);
      take(vote('A', 3, 'B'));
      take(vote('B', 3, 'B'));
      expect([...pools.current.values()]).toEqual(before);
      expect(pools.saidBy('A')).toEqual([]);
    }),
  );
});

it('the next pool change gets a sequence number above those of all authorized changes', () => {
  const { pools, take } = bookOf();
  const body = { network, pool: 'lan', properties: { restMs: 0 } };
  expect(pools.nextSequence({ name: 'lan' })).toBe(1);
  take(signProperties(fakeSigner('A'), { ...body, sequence: 7 }));
  take(signProperties(fakeSigner('C'), { ...body, sequence: 9 }));
  expect(pools.nextSequence({ name: 'lan' })).toBe(8);
  expect(pools.nextSequence({ name: 'classic' })).toBe(1);
});
