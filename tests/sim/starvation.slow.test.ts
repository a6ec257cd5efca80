// No starvation (L8): small pools and ranges, in scripted situations.
import * as testing from '@hedgerow/core/testing';
import { expect, it } from 'vitest';
import { starvationSituations } from './mutants/starving.ts';

it.each(Object.entries(starvationSituations))(
  'no node starves in the situation %s',
  (_, situation) => {
    expect(situation(testing)).toBeUndefined();
  },
);

it('a node gets blocks from older members that ignore surveys, and does not report the pool as full', () => {
  const pool = { name: 'default', prefix: '10.0.0.0/27', blockLength: 32, subnet: 'pool' } as const;
  const cluster = new testing.Cluster(1, 3, { pools: [pool], checkers: testing.allCheckers });
  const [upgraded, ...released] = cluster.nodes as [testing.SimNode, ...testing.SimNode[]];
  for (const node of released) {
    const take = node.take.bind(node);
    node.take = (input) => {
      if (input.type !== 'message' || input.message.type !== 'survey') take(input);
    };
  }
  cluster.runUntil(300_000);
  for (let count = 0; count < 28; count += 1) {
    upgraded.containers.add();
    cluster.runUntil(cluster.nowMs + 6_000);
  }
  // Each of the others keeps its last block.
  expect(upgraded.containers.running.length).toBeGreaterThanOrEqual(24);
  expect(upgraded.containers.failures).toBeGreaterThan(0);
  const searches = [...(upgraded.state?.searches?.values() ?? [])];
  expect(searches.map(({ shortage }) => shortage)).toEqual([undefined]);
  expect(cluster.violation).toBeUndefined();
});
