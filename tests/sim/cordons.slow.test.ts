// Clusters of random sizes in which all nodes but one or two are cordoned, with default timers.
import * as testing from '@hedgerow/core/testing';
import { expect, it } from 'vitest';
import { managerOf } from '../../packages/node-agent/src/testing/drains/manager.ts';
import { sample } from '../support/sample.ts';
import { guardianNames } from './mutants/draining.ts';
import { minute, wait } from './mutants/helpers.ts';

const seeds = Array.from({ length: 40 }, (_, seed) => seed);

function cordonedCluster(seed: number) {
  const random = new testing.Random(seed, 74);
  const cluster = new testing.Cluster(seed, seed % 8 === 7 ? 14 : 3 + random.below(5), {
    pools: [{ name: 'pods', prefix: '10.96.0.0/16', blockLength: 26, subnet: 'pool' }],
    checkers: testing.allCheckers,
    zones: random.chance(0.3) ? 3 : 0,
  });
  wait(cluster, minute);
  const cordoned = [...cluster.nodes];
  const draw = (nodes: testing.SimNode[]) => nodes.splice(random.below(nodes.length), 1);
  const staying = [...draw(cordoned), ...(random.chance(0.3) ? draw(cordoned) : [])];
  for (const node of cordoned) {
    managerOf(cluster).cordon(node);
    wait(cluster, random.below(2_000));
  }
  wait(cluster, 10_000);
  return { cluster, staying, cordoned, draw };
}

it.each(sample(seeds, 15))(
  'with cordoned nodes, all others still start containers after any one machine is lost (seed %i)',
  (seed) => {
    const { cluster, staying, cordoned, draw } = cordonedCluster(seed);
    for (const node of cluster.nodes) expect(guardianNames(node).split(' ')).toHaveLength(3);
    for (const node of draw(seed % 2 === 0 ? staying : cordoned)) testing.bury(node, 'die');
    wait(cluster, minute);
    const running = [...staying, ...cordoned];
    for (const { containers } of running) containers.add();
    wait(cluster, 6_000);
    const stopped = running.filter(({ containers }) => containers.running.length === 0);
    expect(stopped.map(({ name }) => name)).toEqual([]);
    expect(cluster.violation).toBeUndefined();
  },
);

it.each(sample(seeds, 15))(
  'cordoned nodes that are destroyed one after another are removed without an operator (seed %i)',
  (seed) => {
    const { cluster, staying, cordoned, draw } = cordonedCluster(seed);
    while (cordoned.length > 0)
      for (const node of draw(cordoned)) {
        testing.bury(node, 'die');
        managerOf(cluster).delete(node);
        wait(cluster, 10_000);
      }
    wait(cluster, 6 * minute);
    for (const { replica } of staying) expect(replica?.present.size).toBe(staying.length);
    expect(cluster.violation).toBeUndefined();
  },
);
