// Scripted runs with values, for the limits that random runs do not reach.
import { maxFrameBytes } from '@hedgerow/core/internal/codec';
import {
  maxRequestsPerBatch,
  maxValueBytes,
  type NameCommand,
} from '@hedgerow/core/internal/nameLog';
import { expect, it } from 'vitest';
import { cluster } from './cluster.ts';
import { poolsOf } from './world.ts';

it.each([
  ['a snapshot', 8],
  ['entries', 32_768],
])(
  'the longest names and values fit in frames, and reach a lagging replica in %s',
  (_, tailRows) => {
    const pool = 'p'.repeat(63);
    const network = 'fd00:1111:2222:3333:4444:5555:6666';
    const pools = poolsOf({ name: pool, prefix: `${network}:8000/113`, blockLength: 120 });
    const { world, a, c } = cluster(5, pools, { tailRows });
    // Each of these characters grows most when a message escapes it.
    const nameOf = (text: string) => text.padEnd(256, '\u0001');
    const value = JSON.stringify('"'.repeat(maxValueBytes / 2 - 1));
    let longest = 0;
    world.observe = (_, { sends }) => {
      longest = Math.max(longest, ...sends.map(({ bytes }) => bytes.length));
    };
    function callEverywhere(commandFor: (id: number) => NameCommand): void {
      for (const [place, machine] of world.machines.entries())
        for (let at = 0; at < maxRequestsPerBatch; at++)
          machine.call(commandFor(place * maxRequestsPerBatch + at), 5000, () => {});
      world.run(2000);
    }

    c.crash();
    callEverywhere((id) => ({
      type: 'allocate',
      requests: [{ name: nameOf(`${id}`), pools: [pool], value }],
    }));
    callEverywhere((id) => ({
      type: 'update',
      name: nameOf(`${id}`),
      newName: nameOf(`+${id}`),
      renameId: 'r'.repeat(22),
      poolCount: 1,
      value,
      moves: [{ pool, address: `${network}:${9000 + id}` }],
    }));
    c.start();
    world.run(3000);
    const renamed = c.log?.table
      .list(pool)
      .filter((each) => each.name.startsWith('+') && each.value === value);
    expect(renamed?.length).toBe(4 * maxRequestsPerBatch);
    expect(c.log?.table.revision).toBe(a.log?.table.revision);
    expect(longest).toBeLessThan(maxFrameBytes);
  },
);

it('the name log gives each new name the next revision, with or without a value', () => {
  const { a, allocate } = cluster(1);
  allocate(a, 'early');
  allocate(a, 'valued', { value: '1' });
  allocate(a, 'late');
  expect(a.log?.table.list('vpn').map(({ revision }) => revision)).toEqual([1, 2, 3]);
});

it('the name log updates a name in a pool that has reached its name limit', () => {
  const { world, a, allocate } = cluster(1, poolsOf({}), { names: 1 });
  allocate(a, 'old');
  const moves = [{ pool: 'vpn', address: '10.0.0.9' }];
  expect(
    world.ask(a, {
      type: 'update',
      name: 'old',
      newName: 'new',
      poolCount: 1,
      moves,
      ifRevision: 1,
    }),
  ).toEqual({
    ok: true,
    value: [{ ...moves[0], name: 'new', revision: 2 }],
  });
});

it("the name log stores only one copy of a new name's value on disk", () => {
  const { world, a, allocate } = cluster(1);
  allocate(a, 'laptop', { value: '"sales"' });
  world.run(1000);
  expect([...a.disk.values()].filter((row) => row.includes('sales'))).toHaveLength(1);
});
