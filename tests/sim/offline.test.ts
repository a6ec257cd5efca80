// Offline blocks: machines reboot while they are cut off, under the faults of the other mixes.
import * as testing from '@hedgerow/core/testing';
import { expect, it } from 'vitest';
import { claimsRunDir } from '../../packages/node-agent/src/testing/claimsRunDir.ts';
import { sample } from '../support/sample.ts';
import { edgeSites } from './mutants/edgeSites.ts';
import { nightlyRun } from './report/nightlyMix.ts';
import { offlineFrom } from './report/offlineMix.ts';

const seeds = Array.from({ length: 60 }, (_, at) => offlineFrom + at);

it.each(sample(seeds, 32))('keeps every invariant, seed %i', (seed) => {
  const { script, options } = nightlyRun(seed);
  expect(testing.simulate(script, options).violation).toBe(undefined);
});

it.each(['rebootedAlone', 'wipedOffline', 'closedAndReopened'] as const)(
  '%s, with the files and the code of the agent and the plugin',
  (name) => {
    expect(edgeSites[name](testing, { runDir: claimsRunDir })).toBe(undefined);
  },
);

it('keeps offline blocks of a pool that is added later', () => {
  const spare = { name: 'spare', prefix: '10.96.0.0/21', blockLength: 26, subnet: 'pool' } as const;
  const actions = [testing.action(60_000, 'addPool', {})];
  const script = {
    seed: 3,
    nodes: 3,
    lastsMs: 120_000,
    events: { faults: {}, workload: {}, actions },
  };
  const { violation, cluster } = testing.simulate(script, { spare, offlineBlocks: 1 });
  expect(violation).toBe(undefined);
  for (const { disk, state } of cluster.nodes) {
    expect(state?.pools.size).toBeGreaterThan(cluster.poolNames.length);
    expect(disk.offline?.blocks.map(({ pool }) => pool)).toEqual([...(state?.pools.keys() ?? [])]);
  }
});
