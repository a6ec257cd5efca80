// Offline blocks: machines reboot while they are cut off.
import { waitingOf } from '@hedgerow/core/internal/cluster';
import * as testing from '@hedgerow/core/testing';
import { expect, it } from 'vitest';
import { claimsRunDir } from '../../packages/node-agent/src/testing/claimsRunDir.ts';
import { offlineSituations } from './mutants/edgeSites.ts';
import { cutLink, minute, nodeAt, wait } from './mutants/helpers.ts';

it.each(['rebootedAlone', 'wipedOffline', 'closedAndReopened'] as const)(
  'offline blocks keep the invariants with the real run directory: %s',
  (name) => {
    expect(offlineSituations[name](testing, { runDir: claimsRunDir })).toBe(undefined);
  },
);

it('every node keeps offline blocks of a pool that is added later', () => {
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

it.each([1, 2, 3])('offline blocks scale with the containers of %i rebooting nodes', (nodes) => {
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

it.each([2, 3])(
  'one of %i nodes that boots alone does not open an unused block of the static area, and says why',
  (nodes) => {
    const block = '10.96.3.0/26';
    const pools = [
      { name: 'default', prefix: '10.96.0.0/22', blockLength: 26, subnet: 'pool', static: [block] },
    ] as const;
    const options = { pools, offlineBlocks: 256, fitsOfflineBlocks: true };
    const cluster = new testing.Cluster(1, nodes, { ...options, checkers: testing.allCheckers });
    const node = nodeAt(cluster, 0);
    const request = (): string | undefined => {
      for (let ms = 0; ms < 3_000; ms += 200) {
        node.take({ type: 'wanted', pool: 'default', requested: '10.96.3.9/32' });
        wait(cluster, 200);
      }
      return node.state?.blocks.get(`default ${block}`)?.phase;
    };
    wait(cluster, 2 * minute);
    expect(request()).toBe('open');
    for (const other of cluster.nodes.slice(1)) cutLink(cluster, node, other);
    node.crash('reboot', true);
    node.containers.reboot();
    node.start();
    wait(cluster, 20_000);
    expect(request()).toBe(undefined);
    const { state, replica } = node;
    const nowMs = node.clock.localMs(cluster.nowMs);
    const starts =
      state &&
      replica &&
      waitingOf(state, { replica, nowMs }).filter(({ code }) => code === 'start');
    expect(starts).toMatchObject([
      { cause: 'offline', message: expect.not.stringContaining('alone') },
    ]);
    cluster.links.mendAll();
    wait(cluster, 4 * minute);
    expect(request()).toBe('open');
    expect(cluster.violation).toBe(undefined);
  },
);

it('a node adds an offline block if a container runs outside its present offline blocks', () => {
  const pools = [
    { name: 'default', prefix: '10.96.0.0/20', blockLength: 26, subnet: 'pool' },
  ] as const;
  const cluster = new testing.Cluster(1, 1, { pools, offlineBlocks: 256, fitsOfflineBlocks: true });
  const node = nodeAt(cluster, 0);
  const offline = (): readonly string[] =>
    node.disk.offline?.blocks.map(({ prefix }) => prefix) ?? [];
  const second = '10.96.3.0/26';
  wait(cluster, minute);
  node.take({ type: 'wanted', pool: 'default', requested: '10.96.3.9/32' });
  wait(cluster, 1_000);
  expect(node.state?.blocks.get(`default ${second}`)?.phase).toBe('open');
  const before = offline();
  expect(before).not.toContain(second);

  const blocks = [{ pool: 'default', prefix: second, used: 1, usable: 64, previous: 1 }];
  node.take({ type: 'usage', blocks });
  node.take({ type: 'tick' });
  wait(cluster, 1_000);
  expect(offline()).toEqual([...before, second]);
});
