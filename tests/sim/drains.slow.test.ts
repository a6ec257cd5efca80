// Drains beside other features, with default timers.
import type { Pool } from '@hedgerow/core/internal/pool';
import * as testing from '@hedgerow/core/testing';
import { expect, it } from 'vitest';
import { managerOf } from '../../packages/node-agent/src/testing/drains/manager.ts';
import {
  cordonedGoInTurn,
  firstSuccessorDies,
  taintedBesideCordoned,
} from './mutants/cordoning.ts';
import {
  cordoned,
  deletedWhileRunning,
  drainCluster,
  drainedBesideDead,
  drainedInCooldown,
  forgedDrain,
  guardianNames,
  holdingUses,
  scaledToOne,
  successorDies,
} from './mutants/draining.ts';
import { minute, nodeAt, wait } from './mutants/helpers.ts';
import { upgradeNodeGroup } from './nodeGroup/upgrade.ts';
import { die } from './scriptedCluster.ts';

const pool: Pool = { name: 'default', prefix: '10.96.0.0/22', blockLength: 26, subnet: 'pool' };

it.each(
  Object.entries({
    cordoned,
    scaledToOne,
    deletedWhileRunning,
    drainedBesideDead,
    drainedInCooldown,
    forgedDrain,
    successorDies,
    firstSuccessorDies,
    cordonedGoInTurn,
    taintedBesideCordoned,
  }),
)('a drain keeps the invariants: %s', (_, play) => expect(play(testing)).toBe(undefined));

it.each([
  { seed: 4, nodes: 3, rounds: 2 },
  { seed: 13, nodes: 4, rounds: 1 },
  { seed: 1, nodes: 14, rounds: 1 },
])('a rolling upgrade replaces all $nodes nodes without an operator', ({ seed, ...size }) => {
  expect(upgradeNodeGroup(seed, size).nodes).toHaveLength(size.nodes * (size.rounds + 1));
});

it('a draining node stays a guardian in a cluster of three', () => {
  const cluster = drainCluster(testing, 3);
  managerOf(cluster).drain(nodeAt(cluster, 2));
  wait(cluster, minute);
  expect(cluster.nodes.map(guardianNames)).toEqual(Array(3).fill('n0 n1 n2'));
});

it('a draining node unpins a block once it is empty, and pins one again after the drain', () => {
  const cluster = drainCluster(testing, 4, { offlineBlocks: 1, pinsBlocks: true });
  const node = nodeAt(cluster, 3);
  const pins = () =>
    nodeAt(cluster, 0)
      .replica?.pins?.inForce()
      .find(({ member }) => member === node.member)?.blocks ?? [];
  node.containers.add();
  wait(cluster, 2_000);
  managerOf(cluster).drain(node);
  wait(cluster, minute);
  expect(pins()).toHaveLength(1);
  node.containers.del(0);
  wait(cluster, 2_000);
  expect([pins(), holdingUses(node)]).toEqual([[], '']);
  managerOf(cluster).restore(node);
  wait(cluster, minute);
  expect(node.disk.offline?.pinned).toHaveLength(1);
  expect(cluster.violation).toBe(undefined);
});

it("a draining node grants a zone's space only within that zone", () => {
  const cluster = drainCluster(testing, 4, { zones: 2, pools: [{ ...pool, zone: ['zone-1'] }] });
  managerOf(cluster).drain(nodeAt(cluster, 1));
  wait(cluster, 2_000);
  expect(cluster.nodes.map(holdingUses)).toEqual(['', '', '', 'committed reserve']);
  managerOf(cluster).drain(nodeAt(cluster, 3));
  wait(cluster, 2_000);
  expect(cluster.nodes.map(holdingUses)).toEqual(['', '', '', 'reserve']);
});

it("a sticky address moves to its container's new node at once, although the drained machine is already off", () => {
  const sticky = { ...pool, prefix: '10.96.0.0/27', blockLength: 32, stickyMs: 60 * minute };
  const cluster = drainCluster(testing, 4, { pools: [sticky], checkers: testing.allCheckers });
  const [node, next] = [nodeAt(cluster, 3), nodeAt(cluster, 1)];
  node.containers.add('db-0');
  wait(cluster, 6_000);
  const addresses = node.containers.running.flatMap((each) => each.addresses);
  managerOf(cluster).drain(node);
  node.containers.del(0);
  wait(cluster, 2_000);
  die(node);
  managerOf(cluster).delete(node);
  next.containers.add('db-0');
  wait(cluster, 5_000);
  expect(next.containers.running).toMatchObject([{ addresses }]);
  expect(cluster.violation).toBe(undefined);
});

it('a hold-down passes to the next heir when a drained heir is forgotten', () => {
  const cluster = drainCluster(testing, 5);
  die(nodeAt(cluster, 4));
  wait(cluster, 5_000);
  testing.tellForget(nodeAt(cluster, 3), nodeAt(cluster, 4).member, false);
  cluster.tried.add('forget');
  wait(cluster, minute);
  managerOf(cluster).drain(nodeAt(cluster, 3));
  wait(cluster, 2_000);
  expect(holdingUses(nodeAt(cluster, 3))).toBe('resting');
  die(nodeAt(cluster, 3));
  managerOf(cluster).delete(nodeAt(cluster, 3));
  wait(cluster, 5 * minute);
  expect(cluster.nodes.slice(0, 3).map(holdingUses).join()).toContain('resting');
  expect(cluster.violation).toBe(undefined);
});

it.each([true, false])(
  'a force-forget ends an inherited hold-down only with allDestroyed (set: %s)',
  (allDestroyed) => {
    const cluster = drainCluster(testing, 4);
    const [last, heir] = [nodeAt(cluster, 0), nodeAt(cluster, 2)];
    cluster.tried.add('forget').add('forgetUnsafe');
    die(nodeAt(cluster, 3));
    wait(cluster, 5_000);
    testing.tellForget(heir, nodeAt(cluster, 3).member, true);
    wait(cluster, 5_000);
    const orderFor = (node: testing.SimNode) => {
      die(node);
      cluster.givenUp.members.add(node.member);
      return cluster.replicas.giveUp(node.member, last.member);
    };
    const orders = [orderFor(heir), orderFor(nodeAt(cluster, 1))] as const;
    wait(cluster, 5 * minute);
    last.take({ type: 'giveUp', orders, now: true, allDestroyed });
    wait(cluster, minute);
    expect(last.replica?.present.size).toBe(1);
    expect(holdingUses(last).includes('resting')).toBe(!allDestroyed);
  },
);
