// Guardians die faster than the reclaim delay. Most cases use the default timers. mutants/replacing.ts has flapping links and partitions.
import {
  allCheckers,
  bury,
  Cluster,
  type ClusterOptions,
  type SimNode,
} from '@hedgerow/core/testing';
import { expect, it } from 'vitest';
import { cutLink, minute, nodeAt, tuning, wait } from './mutants/helpers.ts';
import { countReconfigurations, guardiansOf, kill, opensBlock } from './mutants/replacing.ts';
import { runUntil } from './scriptedCluster.ts';

const pools = [
  { name: 'default', prefix: '10.0.0.0/16', blockLength: 26, subnet: 'pool' },
] as const;
const die = (node: SimNode): void => kill({ bury }, node);
const living = ({ nodes }: Cluster): readonly SimNode[] => nodes.filter(({ isUp }) => isUp);

function clusterOf(seed: number, size: number, options: ClusterOptions = {}): Cluster {
  const cluster = new Cluster(seed, size, { checkers: allCheckers, pools, ...options });
  wait(cluster, 3 * minute);
  // The checker of L6 applies from here on.
  cluster.heal();
  return cluster;
}

it('four members keep their quorum while an autoscaler replaces one every five minutes', () => {
  const cluster = clusterOf(1, 4);
  for (let round = 1; round <= 6; round += 1) {
    cluster.addNode().start();
    wait(cluster, 10_000);
    die(nodeAt(cluster, round));
    wait(cluster, 5 * minute);
  }
  expect(living(cluster).map(opensBlock)).toEqual([true, true, true, true]);
  expect(cluster.violation).toBe(undefined);
});

it.each([8, 20])(
  'in a cluster of %i, a dead member can be forgotten after its guardians have died one by one',
  (size) => {
    const cluster = clusterOf(2, size);
    const owner = nodeAt(cluster, 1);
    const first = guardiansOf(owner);
    die(owner);
    for (const guardian of first) {
      cluster.addNode().start();
      wait(cluster, 10 * minute);
      die(guardian);
    }
    wait(cluster, 10 * minute);
    const [operator] = living(cluster) as [SimNode];
    const order = cluster.replicas.order(owner.member);
    cluster.tried.add('forget');
    operator.take({ type: 'forget', member: owner.member, now: false, order });
    wait(cluster, minute);
    expect(operator.forgotten).toMatchObject([{ outcome: 'done' }]);
    expect(cluster.violation).toBe(undefined);
  },
);

it('a guardian that was added after the owner died proposes no reclaim before the delay', () => {
  const cluster = clusterOf(6, 20, { tuning: { reclaimMs: 30 * minute } });
  wait(cluster, 70 * minute);
  const owner = nodeAt(cluster, 1);
  for (const node of [owner, ...guardiansOf(owner).slice(0, 2)]) die(node);
  wait(cluster, 25 * minute);
  const kept = guardiansOf(owner).map(({ disk, isUp }) => {
    const epoch = cluster.registers.setsOf(owner.member).at(-1)?.epoch;
    const { holdings = [] } =
      disk.acceptors.get(`${owner.member} ${epoch}`)?.accepted?.cell.value ?? {};
    return isUp && holdings.some(({ use }) => use === 'reserve');
  });
  expect(kept).toEqual(Array(6).fill(true));
});

it('an owner abandons a change of guardians once the unreachable guardian is back, and still replaces one that dies later', () => {
  const cluster = clusterOf(3, 24, { tuning, areReplicasShared: true });
  const owner = nodeAt(cluster, 1);
  const guardians = guardiansOf(owner);
  const [flapping, dying] = guardians as [SimNode, SimNode];
  const drawn = () => owner.state?.register.drawn ?? [];
  cluster.tried.add('partition');
  cutLink(cluster, owner, flapping);
  runUntil(cluster, () => drawn().length > 0, minute);
  const nodes = drawn().flatMap(({ member }) => cluster.nodesOf(member));
  for (const node of nodes) if (!guardians.includes(node)) die(node);
  cluster.links.mendAll();
  wait(cluster, minute);
  expect(guardiansOf(owner)).toEqual(guardians);
  die(dying);
  wait(cluster, minute);
  expect(guardiansOf(owner)).not.toContain(dying);
});

it('a dead guardian of a dead owner is replaced even if all running members are overloaded', () => {
  const cluster = clusterOf(8, 8, { tuning, areReplicasShared: true });
  for (let round = 0; round < 36; round += 1) {
    const node = cluster.addNode();
    node.start();
    runUntil(cluster, () => guardiansOf(node).length >= 4, minute);
    wait(cluster, 1_000);
    die(node);
  }
  const guardian = nodeAt(cluster, 1);
  const isGuarded = (owner: SimNode): boolean => guardiansOf(owner).includes(guardian);
  // A register that still lists a dead guardian is about to lose two of four, and with them its quorum.
  const owners = cluster.nodes.filter((node) => guardiansOf(node).every(({ isUp }) => isUp));
  expect(owners.filter((owner) => !owner.isUp && isGuarded(owner)).length).toBeGreaterThan(5);
  die(guardian);
  wait(cluster, 5 * minute);
  expect(cluster.violation).toBe(undefined);
  expect(owners.filter(isGuarded).map(({ name }) => name)).toEqual([]);
});

it('a reconfiguration whose owner died is finished when one of the next guardians dies', () => {
  const cluster = clusterOf(9, 8, { tuning });
  const owner = nodeAt(cluster, 1);
  const before = guardiansOf(owner);
  cluster.addNode().start();
  runUntil(cluster, () => cluster.registers.setsOf(owner.member).length === 2, minute);
  const added = guardiansOf(owner).find((node) => !before.includes(node)) as SimNode;
  die(owner);
  die(added);
  wait(cluster, 3 * minute);
  expect(guardiansOf(owner).map(({ isUp }) => isUp)).toEqual(Array(6).fill(true));
  expect(cluster.violation).toBe(undefined);
});

it.each([9, 12, 13, 20])('a cluster of %i still opens blocks after two die at once', (size) => {
  const cluster = clusterOf(3, size);
  expect(cluster.nodes.map((node) => guardiansOf(node).length)).toEqual(Array(size).fill(6));
  for (const node of guardiansOf(nodeAt(cluster, 0)).slice(0, 2)) die(node);
  expect(living(cluster).filter((node) => !opensBlock(node))).toEqual([]);
  expect(cluster.violation).toBe(undefined);
});

it('a joining node among 8 running and 16 dead members has guardians within 10 s', () => {
  const cluster = clusterOf(4, 8, { tokenPlaces: 4 });
  const waited: number[] = [];
  for (let round = 1; round <= 16; round += 1) {
    const newcomer = cluster.addNode(nodeAt(cluster, 0));
    const sinceMs = cluster.nowMs;
    newcomer.start();
    while (guardiansOf(newcomer).length < 4 && cluster.nowMs < sinceMs + minute) wait(cluster, 500);
    waited.push(cluster.nowMs - sinceMs);
    wait(cluster, minute);
    die(nodeAt(cluster, round));
    wait(cluster, 9 * minute);
  }
  expect(Math.max(...waited)).toBeLessThanOrEqual(10_000);
  expect(cluster.violation).toBe(undefined);
});

it.each([9, 18])('%i members survive the outage of each of three zones in turn', (size) => {
  const cluster = clusterOf(5, size, { zones: 3 });
  for (const zone of new Set(cluster.nodes.map((node) => node.zone))) {
    const down = cluster.nodes.filter((node) => node.zone === zone);
    for (const node of down) node.crash('test', false);
    wait(cluster, 10 * minute);
    expect(
      living(cluster)
        .filter((node) => !opensBlock(node))
        .map(({ name }) => name),
    ).toEqual([]);
    for (const node of down) node.start();
    wait(cluster, 13 * minute);
    const zonesOf = (node: SimNode): string =>
      guardiansOf(node)
        .map((each) => each.zone)
        .sort()
        .join();
    expect(new Set(cluster.nodes.map(zonesOf)).size).toBe(1);
    expect(new Set(guardiansOf(nodeAt(cluster, 0)).map((each) => each.zone)).size).toBe(3);
  }
  const moves = countReconfigurations(cluster.nodes);
  wait(cluster, 20 * minute);
  expect(countReconfigurations(cluster.nodes)).toBe(moves);
  expect(cluster.violation).toBe(undefined);
});
