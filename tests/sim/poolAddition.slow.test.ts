// Authorities add pools, some of them overlapping, on any side of a partition, while agents die and the keystone changes owner.
import { type Outcome, type Script, simulate } from '@hedgerow/core/testing';
import { expect, it } from 'vitest';

const spare = { name: 'spare', prefix: '10.96.0.0/21', blockLength: 26, subnet: 'pool' } as const;

function play(script: Omit<Script, 'lastsMs'>): Outcome {
  const outcome = simulate({ ...script, lastsMs: 600_000 }, { spare });
  expect(outcome.violation).toBe(undefined);
  return outcome;
}

/** The names of added pools, which are the same on all nodes. */
function added({ cluster }: Outcome): readonly string[] {
  const known = cluster.nodes.flatMap(({ replica }) =>
    replica === undefined ? [] : [[...replica.pools.current.values()]],
  );
  expect(new Set(known.map((pools) => JSON.stringify(pools))).size).toBe(1);
  return (known[0] ?? []).flatMap(({ name }) => (cluster.poolNames.includes(name) ? [] : [name]));
}

it.each([1, 2, 3])(
  'pools that are added under faults never overlap, and spread to several nodes, seed %i',
  (seed) => {
    const faults = {
      addPool: 20,
      partition: 4,
      crash: 4,
      leave: 4,
      die: 2,
      forget: 20,
      lose: 0.05,
    };
    const outcome = play({ seed, nodes: 5, events: { faults } });
    expect(outcome.cluster.tried).toContain('addPool');
    expect(added(outcome).length).toBeGreaterThan(0);
    const last = added(outcome).at(-1) ?? '';
    const view = outcome.cluster.nodes.find(({ replica }) => replica !== undefined)?.replica?.view;
    expect(view?.shares(last).size).toBeGreaterThan(1);
  },
);
