// Offline blocks: machines reboot while they are cut off.
import * as testing from '@hedgerow/core/testing';
import { expect, it } from 'vitest';
import { claimsRunDir } from '../../packages/node-agent/src/testing/claimsRunDir.ts';
import { edgeSites } from './mutants/edgeSites.ts';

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

it.each([1, 2, 3])('fits offline blocks to the containers of %i nodes that reboot', (nodes) => {
  const pools = [
    { name: 'default', prefix: '10.96.0.0/22', blockLength: 30, subnet: 'pool' },
  ] as const;
  const events = { faults: { rebootCutOff: 40, crash: 20 }, workload: { add: 300, del: 60 } };
  const options = { pools, offlineBlocks: 256, fitsOfflineBlocks: true };
  const { violation, cluster } = testing.simulate(
    { seed: nodes, nodes, lastsMs: 300_000, events },
    options,
  );
  expect(violation).toBe(undefined);
  const most = Math.max(...cluster.nodes.map(({ disk }) => disk.offline?.blocks.length ?? 0));
  expect(most).toBeGreaterThan(1);
  expect(most).toBeLessThanOrEqual(32);
});
