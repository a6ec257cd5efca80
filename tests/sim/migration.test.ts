// A pool moves from another allocator, with the files and the code of the agent and the plugin.
import * as testing from '@hedgerow/core/testing';
import { expect, it } from 'vitest';
import { claimsRunDir } from '../../packages/node-agent/src/testing/claimsRunDir.ts';

const events = { faults: { migrate: 400, crash: 6 }, workload: { add: 60, del: 40 } };
const script = { seed: 10, nodes: 3, lastsMs: 600_000, events };

it('keeps away from the old allocator, and ends unfenced', () => {
  expect(testing.simulate(script, { runDir: claimsRunDir }).violation).toBe(undefined);
});

it('finds a node that does not tell its plugins', () => {
  const runDir = (parts: testing.RunDirParts) =>
    Object.assign(claimsRunDir(parts), { setPools: () => undefined });
  expect(testing.simulate(script, { runDir }).violation?.invariant).toBe('S10');
});
