// Pools grow, on any side of a partition and into each other's addresses, while agents die and the keystone changes owner.
import { covers, prefixOf } from '@hedgerow/core/address';
import * as testing from '@hedgerow/core/testing';
import { expect, it } from 'vitest';
import { sample } from '../support/sample.ts';
import { poolGrownInPartition } from './mutants/pooling.ts';

it('only one of several overlapping pool growths takes effect across a partition', () => {
  expect(poolGrownInPartition(testing)).toBe(undefined);
});

it.each(sample([1, 2, 3, 4, 5, 6, 7, 8], 8))(
  'nodes agree on grown pools, and use them, seed %i',
  (seed) => {
    const faults = {
      growPool: 30,
      addPool: 12,
      surge: 12,
      partition: 6,
      crash: 6,
      leave: 4,
      join: 6,
    };
    const script = { seed, nodes: 5, lastsMs: 600_000, events: { faults } };
    const [prefix, room, blockLength] =
      seed % 2 === 0
        ? [`10.96.${seed - 1}.0/25`, '10.96.0.0/21', 28]
        : [`fd00:96::${seed}00/121`, 'fd00:96::/117', 124];
    const pool = { name: 'default', prefix, blockLength, subnet: 'pool' } as const;
    const options = { pools: [pool], spare: { ...pool, name: 'spare', prefix: room } };
    const { violation, cluster } = testing.simulate(script, options);
    expect(violation).toBe(undefined);
    const replicas = cluster.nodes.flatMap(({ replica }) => replica ?? []);
    const lists = replicas.map(({ pools }) => [...pools.current.values()]);
    expect(new Set(lists.map((pools) => JSON.stringify(pools))).size).toBe(1);
    const grown = (lists[0] ?? []).filter(({ grownFrom }) => grownFrom !== undefined);
    const gained = grown.flatMap(({ name, grownFrom: [first = ''] = [] }) =>
      [...(replicas[0]?.view.pieces(name) ?? [])].filter(
        ({ prefix, version }) => version > 1 && !covers(prefixOf(first), prefixOf(prefix)),
      ),
    );
    expect(gained).not.toEqual([]);
  },
);
