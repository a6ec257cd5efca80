// Addresses follow sticky names: scripted situations, and random moves under faults.
import * as testing from '@hedgerow/core/testing';
import { expect, it } from 'vitest';
import { sample } from '../support/sample.ts';
import { following, start, stop } from './mutants/following.ts';
import { namesFrom, namesRun } from './report/namesMix.ts';

it.each(Object.entries(following))('%s', (_, situation) => {
  expect(situation(testing)).toBe(undefined);
});

const seeds = Array.from({ length: 40 }, (_, at) => namesFrom + at);

it.each(sample(seeds, 40))(
  'after faults, every name still moves with its address, seed %i',
  (seed) => {
    const { script, options } = namesRun(seed);
    const { violation, cluster } = testing.simulate(script, options);
    expect(violation).toBe(undefined);

    // The cluster is no longer expected to be idle.
    cluster.quiet = undefined;
    const nodes = cluster.nodes.filter(({ isUp, isLeaving }) => isUp && !isLeaving);
    for (const name of ['vm0', 'vm1', 'vm2', 'vm3', 'vm4', 'vm5']) {
      const got = nodes.slice(0, 3).map((node) => {
        stop(cluster, name);
        return start(node, name);
      });
      expect(got[0]).not.toBe('');
      expect(new Set(got).size).toBe(1);
    }
    expect(cluster.violation).toBe(undefined);
  },
);
