// Guardians die faster than the reclaim delay. The timers are the default ones. mutants/replacing.ts has flapping links and partitions.
import {
  allCheckers,
  bury,
  Cluster,
  type ClusterOptions,
  type SimNode,
} from '@hedgerow/core/testing';
import { expect, it } from 'vitest';
import { guardiansOf, kill, movesOf, opensBlock } from './mutants/replacing.ts';
import { at, minute, wait } from './mutants/stage.ts';

const pools = [
  { name: 'default', prefix: '10.0.0.0/16', blockLength: 26, subnet: 'pool' },
] as const;
const die = (node: SimNode): void => kill({ bury }, node);
const living = ({ nodes }: Cluster): readonly SimNode[] => nodes.filter(({ isUp }) => isUp);

function clusterOf(seed: number, size: number, options: ClusterOptions = {}): Cluster {
  const cluster = new Cluster(seed, size, { checkers: allCheckers, pools, ...options });
  wait(cluster, 3 * minute);
  // From here on L6 watches.
  cluster.heal();
  return cluster;
}

it('four members keep their quorum while an autoscaler replaces one every five minutes', () => {
  const cluster = clusterOf(1, 4);
  for (let round = 1; round <= 6; round += 1) {
    cluster.addNode().start();
    wait(cluster, 10_000);
    die(at(cluster, round));
    wait(cluster, 5 * minute);
  }
  expect(living(cluster).map(opensBlock)).toEqual([true, true, true, true]);
  expect(cluster.violation).toBe(undefined);
});

it.each([8, 20])(
  'a dead member of %i can be forgotten after all its guardians died too',
  (size) => {
    const cluster = clusterOf(2, size);
    const owner = at(cluster, 1);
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

it('a guardian that took its seat after the owner died proposes no reclaim before the delay', () => {
  const cluster = clusterOf(6, 20, { tuning: { reclaimMs: 30 * minute } });
  wait(cluster, 70 * minute);
  const owner = at(cluster, 1);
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

it.each([9, 12, 13, 20])('any two of %i members may die at once', (size) => {
  const cluster = clusterOf(3, size);
  expect(cluster.nodes.map((node) => guardiansOf(node).length)).toEqual(Array(size).fill(6));
  for (const node of guardiansOf(at(cluster, 0)).slice(0, 2)) die(node);
  expect(living(cluster).filter((node) => !opensBlock(node))).toEqual([]);
  expect(cluster.violation).toBe(undefined);
});

it('a newcomer among 8 running and 16 dead members has guardians within 10 s', () => {
  const cluster = clusterOf(4, 8, { tokenPlaces: 4 });
  const waited: number[] = [];
  for (let round = 1; round <= 16; round += 1) {
    const newcomer = cluster.addNode(at(cluster, 0));
    const sinceMs = cluster.nowMs;
    newcomer.start();
    while (guardiansOf(newcomer).length < 4 && cluster.nowMs < sinceMs + minute) wait(cluster, 500);
    waited.push(cluster.nowMs - sinceMs);
    wait(cluster, minute);
    die(at(cluster, round));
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
    expect(new Set(guardiansOf(at(cluster, 0)).map((each) => each.zone)).size).toBe(3);
  }
  const moves = movesOf(cluster.nodes);
  wait(cluster, 20 * minute);
  expect(movesOf(cluster.nodes)).toBe(moves);
  expect(cluster.violation).toBe(undefined);
});
