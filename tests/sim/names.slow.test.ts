// Addresses follow sticky names: scripted situations, and random moves under faults.
import * as testing from '@hedgerow/core/testing';
import { expect, it } from 'vitest';
import { claimsRunDir } from '../../packages/node-agent/src/testing/claimsRunDir.ts';
import { sample } from '../support/sample.ts';
import { startContainer, stickyNameSituations, stopContainers } from './mutants/stickyNames.ts';

it.each(Object.entries(stickyNameSituations))(
  'sticky names keep the invariants: %s',
  (_, situation) => {
    expect(situation(testing)).toBe(undefined);
  },
);

const pool = {
  name: 'default',
  prefix: '10.32.0.0/26',
  blockLength: 32,
  subnet: 'pool',
  stickyMs: 3_600_000,
} as const;

const faults = {
  moveName: 60,
  lose: 0.03,
  duplicate: 0.03,
  reorder: 0.1,
  delay: 0.02,
  staleReplay: 0.01,
  partition: 6,
  oneWay: 3,
  disconnect: 6,
  crash: 6,
  crashAfterPersist: 3,
  reboot: 3,
  pause: 3,
  writeError: 0.02,
  leave: 0.5,
  join: 1,
};

const seeds = Array.from({ length: 10 }, (_, at) => 4_280_000_000 + at);

it.each(sample(seeds, 10))(
  'after faults, every name still moves with its address, seed %i',
  (seed) => {
    const events = { faults, workload: { add: 20, del: 20 } };
    const script = { seed, nodes: 3 + (seed % 3), lastsMs: 600_000, events };
    const tuning = { lowFree: 1, highFree: 2, reserveBlocks: 1 };
    const options = { pools: [pool], tuning, runDir: claimsRunDir };
    const { violation, cluster } = testing.simulate(script, options);
    expect(violation).toBe(undefined);

    // The cluster is no longer expected to be idle.
    cluster.quiet = undefined;
    const nodes = cluster.nodes.filter(({ isUp, isLeaving }) => isUp && !isLeaving);
    for (const name of ['vm0', 'vm1', 'vm2', 'vm3', 'vm4', 'vm5']) {
      const got = nodes.slice(0, 3).map((node) => {
        stopContainers(cluster, name);
        return startContainer(node, name);
      });
      expect(got[0]).not.toBe('');
      expect(new Set(got).size).toBe(1);
    }
    expect(cluster.violation).toBe(undefined);
  },
);
