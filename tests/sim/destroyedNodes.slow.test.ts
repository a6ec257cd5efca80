// Machines are destroyed without a drain, and the manager removes their members under `nodes.deletedMeansDestroyed`.
import { allCheckers, bury, Cluster, Random, type SimNode } from '@hedgerow/core/testing';
import { expect, it } from 'vitest';
import { managerOf } from '../../packages/node-agent/src/testing/drains/manager.ts';
import { sample } from '../support/sample.ts';
import { cutLink, minute, nodeAt, wait } from './mutants/helpers.ts';

/** A settled cluster with a container on each node. */
function busyCluster(seed: number, size: number): Cluster {
  const cluster = new Cluster(seed, size, {
    pools: [{ name: 'pods', prefix: '10.96.0.0/20', blockLength: 26, subnet: 'pool' }],
    checkers: allCheckers,
  });
  wait(cluster, 2 * minute);
  managerOf(cluster).deletedMeansDestroyed = true;
  for (const { containers } of cluster.nodes) containers.add();
  wait(cluster, 10_000);
  return cluster;
}

function destroy(node: SimNode): void {
  bury(node, 'die');
  managerOf(node.cluster).delete(node);
}

/** Expects that only the running nodes are members, and that no other owns space. */
function expectRecovered(cluster: Cluster): void {
  wait(cluster, 10 * minute);
  expect(cluster.violation).toBeUndefined();
  const running = cluster.nodes.filter(({ isUp }) => isUp);
  const ids = running.map(({ member }) => member).sort();
  for (const { replica } of running) {
    expect([...(replica?.present.keys() ?? [])].sort()).toEqual(ids);
    expect(ids).toEqual(expect.arrayContaining([...(replica?.view.shares('pods').keys() ?? [])]));
  }
}

it('the manager force-forgets a destroyed majority, and the one survivor owns all the space', () => {
  const cluster = busyCluster(1, 3);
  for (const node of cluster.nodes.slice(1)) destroy(node);
  expectRecovered(cluster);
});

it('the manager does not remove a running node that is cut off while another node is destroyed', () => {
  const cluster = busyCluster(1, 3);
  cutLink(cluster, nodeAt(cluster, 0), nodeAt(cluster, 1));
  destroy(nodeAt(cluster, 2));
  wait(cluster, 10 * minute);
  expect(nodeAt(cluster, 0).replica?.registers.isGone(nodeAt(cluster, 1).member)).toBe(false);
  expect(cluster.violation).toBeUndefined();
});

const seeds = Array.from({ length: 60 }, (_, seed) => seed);

it.each(sample(seeds, 15))(
  'the manager removes all randomly destroyed nodes, and the survivors get their space (seed %i)',
  (seed) => {
    const random = new Random(seed, 73);
    const cluster = busyCluster(seed, 2 + random.below(7));
    const left = [...cluster.nodes];
    const survivors = 1 + random.below(left.length - 1);
    while (left.length > survivors) {
      for (const node of left.splice(random.below(left.length), 1)) destroy(node);
      if (random.chance(0.4)) wait(cluster, random.below(minute));
    }
    expectRecovered(cluster);
  },
);
