// A node that knows only the genesis sees the founder as the owner of everything, and no other member.
import { assert, expect, it } from 'vitest';
import { fakeSigner } from '../../crypto/index.ts';
import { signGiveUp } from '../../entries/index.ts';
import { remediesOf } from '../reducer/index.ts';
import { TestCluster } from '../reducer/testCluster.ts';
import { founder, network } from '../reducer/testEntries.ts';
import type { Turn } from '../state/index.ts';
import { forceForgetProblem } from './conditions.ts';

const minute = 60_000;
const tuning = { heartbeatMs: 5_000 };

/** The founder is dead, and `c` has joined without reaching `b`. */
function joinedTooLate(): TestCluster {
  const cluster = new TestCluster([founder, 'b'], tuning);
  cluster.down(founder, 'b');
  cluster.join('c');
  cluster.advance(minute);
  return cluster;
}

function orderOf(heir: string, member: string) {
  return signGiveUp(network, fakeSigner(founder), { member, heir });
}

/** The test genesis lists all members as founders. While `read` runs, only the first is one. */
function readOn<T>(cluster: TestCluster, member: string, read: (turn: Turn) => T): T {
  const turn = cluster.node(member).turn();
  const { admissions } = turn.env.replica;
  const { roots } = admissions;
  Object.assign(admissions, { roots: { ...roots, founders: [{ member: founder }] } });
  const result = read(turn);
  Object.assign(admissions, { roots });
  return result;
}

function problemOn(cluster: TestCluster, heir: string, member = founder): string | undefined {
  return readOn(cluster, heir, (turn) =>
    forceForgetProblem(turn, [member], [orderOf(heir, member)]),
  )?.message;
}

function restart(cluster: TestCluster, member: string): void {
  cluster.down(member);
  cluster.restart(member);
  cluster.advance(minute);
}

it('a node that has never synchronized refuses a census, also after a restart', () => {
  const cluster = joinedTooLate();
  expect(problemOn(cluster, 'c')).toMatch(/never synchronized/);
  restart(cluster, 'c');
  expect(problemOn(cluster, 'c')).toMatch(/never synchronized/);
});

it('a node that has never synchronized still refuses after it meets another unsynchronized node', () => {
  const cluster = joinedTooLate();
  cluster.join('d');
  cluster.advance(minute);
  expect(cluster.node('c').replica.members.has('d')).toBe(true);
  expect(problemOn(cluster, 'c')).toMatch(/never synchronized/);
});

it("a node that has never synchronized gives no advice to rejoin while a checkpoint awaits the operator's decision", () => {
  const plan = readOn(joinedTooLate(), 'c', ({ state, env }) => {
    const waiting = { ...state, checkpoints: { offered: { independent: 1 } } };
    return remediesOf(waiting as typeof state, env);
  });
  expect(plan).toEqual([]);
});

it("an unsynchronized node advises synchronizing first, and its later census takes no running member's space", () => {
  const cluster = joinedTooLate();
  const plan = readOn(cluster, 'c', ({ state, env }) => remediesOf(state, env));
  expect(plan).toEqual([{ action: 'synchronize', members: [founder] }]);
  cluster.up('b');
  cluster.advance(minute);
  const { view, registers } = cluster.node('c').replica;
  const open = cluster.node('b').estate.holdings.find(({ use }) => use === 'committed');
  assert(open);
  expect(problemOn(cluster, 'c')).toBeUndefined();
  cluster.apply('c', { type: 'giveUp', orders: [orderOf('c', founder)], now: false });
  cluster.advance(minute);
  expect(registers.isOverridden(founder)).toBe(true);
  expect(view.lookup(open.pool, open.prefix)).toMatchObject({ owner: 'b', disputed: false });
});

it.each([
  [founder, 'b'],
  ['b', founder],
])(
  'in a cluster of two, member %s may force-forget member %s after restarting alone',
  (heir, dead) => {
    const cluster = new TestCluster([founder, 'b'], tuning);
    cluster.down(dead);
    restart(cluster, heir);
    expect(problemOn(cluster, heir, dead)).toBeUndefined();
  },
);
