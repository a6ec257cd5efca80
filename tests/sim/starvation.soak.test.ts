// No starvation (L8): small pools and ranges, in larger clusters and under faults.
import * as testing from '@hedgerow/core/testing';
import { expect, it } from 'vitest';
import { ClaimsRunDir } from '../../packages/node-agent/src/testing/claimsRunDir.ts';
import { lanSlice } from './mutants/starving.ts';
import { scarceFrom, scarceRun } from './report/scarceMix.ts';

it.each([12, 20])('serves a LAN slice on %i nodes', (nodes) => {
  expect(lanSlice(testing, nodes)).toBeUndefined();
});

it('serves a LAN slice with the real run directory', () => {
  expect(lanSlice(testing, 4, { runDir: (parts) => new ClaimsRunDir(parts) })).toBeUndefined();
});

const seeds = Array.from({ length: 42 }, (_, at) => scarceFrom + at);

it.each(seeds)('seed %i uses up its pool after faults', (seed) => {
  const { script, options } = scarceRun(seed);
  const { violation, cluster } = testing.simulate(script, options);
  expect(violation).toBeUndefined();
  expect(cluster.nodes.some(({ containers }) => containers.running.length > 0)).toBe(true);
});
