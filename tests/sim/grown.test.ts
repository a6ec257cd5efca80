// Pools grow, on whatever side of a partition and into each other's addresses, while agents die and the keystone changes hands.
import { covers, prefixOf } from '@hedgerow/core/address';
import * as testing from '@hedgerow/core/testing';
import { expect, it } from 'vitest';
import { sample } from '../support/sample.ts';
import { grownApart } from './mutants/pooling.ts';
import { growthRun } from './report/growthMix.ts';

it('carries out one of several requests that overlap across a partition', () => {
  expect(grownApart(testing)).toBe(undefined);
});

it.each(sample([1, 2, 3, 4, 5, 6, 7, 8], 8))(
  'nodes agree on grown pools, and use them, seed %i',
  (seed) => {
    const { script, options } = growthRun(seed);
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
