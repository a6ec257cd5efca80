// A pool moves from another allocator while agents crash, nodes are cut off, join, leave and die.
import * as testing from '@hedgerow/core/testing';
import { expect, it } from 'vitest';
import { claimsRunDir } from '../../packages/node-agent/src/testing/claimsRunDir.ts';
import { sample } from '../support/sample.ts';
import { migrationRun } from './migrationMix.ts';

const seeds = Array.from({ length: 300 }, (_, at) => at);

it.each(sample(seeds, 101))(
  'keeps away from the old allocator and ends unfenced, seed %i',
  (seed) => {
    const { violation, cluster } = testing.simulate(...migrationRun(testing, seed));
    expect(violation).toBe(undefined);
    expect(cluster.tried).toContain('migrate');
  },
);

it('does so with the files and the code of the agent and the plugin', () => {
  const [script, options] = migrationRun(testing, 10);
  expect(testing.simulate(script, { ...options, runDir: claimsRunDir }).violation).toBe(undefined);
});

it('finds a node that does not tell its plugins', () => {
  const [script, options] = migrationRun(testing, 10);
  const runDir = (parts: testing.RunDirParts) =>
    Object.assign(claimsRunDir(parts), { setPools: () => undefined });
  expect(testing.simulate(script, { ...options, runDir }).violation?.invariant).toBe('S10');
});
