import { expect, test } from 'vitest';
import { guardianKey } from '../../register/index.ts';
import { allCheckers } from '../../testing/checkers/all.ts';
import type { SimNode } from '../../testing/machine/node.ts';
import { Cluster } from '../../testing/world/cluster.ts';
import { phaseOf, shownHoldings, waitingOf } from './report.ts';
import { announcements } from './testEntries.ts';
import { bootedNode } from './testNode.ts';

const minute = 60_000;
const tuning = { heartbeatMs: 10_000, reclaimMs: 5 * minute, reserveBlocks: 1 };

function grown(size: number): Cluster {
  const cluster = new Cluster(3, size, { checkers: allCheckers, tuning });
  cluster.runUntil(2 * minute);
  return cluster;
}

function shown({ state, cluster }: SimNode): readonly string[] {
  const holdings = state === undefined ? [] : shownHoldings(state, cluster.nowMs);
  return holdings.map(({ prefix, use }) => `${prefix} ${use}`);
}

function decided({ cluster, member }: SimNode): readonly string[] {
  const holdings = cluster.registers.of(member).flatMap((estate) => estate.holdings);
  return holdings.map(({ prefix, use }) => `${prefix} ${use}`);
}

test('a restarted node reports no holdings until it has read its register from its guardians', () => {
  const cluster = grown(6);
  const node = cluster.nodes[2] as SimNode;
  const before = shown(node);
  node.crash('test', false);
  cluster.runUntil(cluster.nowMs + 20 * minute);
  expect(decided(node).filter((each) => each.endsWith(' reserve'))).toEqual([]);
  node.start();
  expect(node.disk.register.estate.holdings.map(({ use }) => use)).toContain('reserve');
  expect(shown(node)).toEqual([]);
  for (let step = 0; step < 10_000 && shown(node).length === 0; step += 1) {
    cluster.runUntil(cluster.nowMs + minute, cluster.steps + 1);
  }
  expect(shown(node)).toEqual(decided(node));
  expect(shown(node)).not.toEqual(before);
  expect(cluster.violation).toBe(undefined);
});

test('a restarted node without guardians reports no holdings until it reaches another member', () => {
  const cluster = grown(2);
  const [other, node] = cluster.nodes as [SimNode, SimNode];
  const before = shown(node);
  expect(before).not.toEqual([]);
  for (const each of [other, node]) each.crash('test', false);
  node.start();
  cluster.runUntil(cluster.nowMs + minute);
  expect(shown(node)).toEqual([]);
  other.start();
  cluster.runUntil(cluster.nowMs + minute);
  expect(shown(node)).toEqual(expect.arrayContaining([...before]));
  expect(cluster.violation).toBe(undefined);
});

test('a starting node names the guardians that have stopped voting if they cost it its quorum', () => {
  const { state, replica } = grown(4).nodes[2] as SimNode;
  if (state === undefined || replica === undefined) throw new Error('it does not run');
  const { register } = state;
  const [one, two] = register.proposing?.proposer.set.members ?? [];
  if (one === undefined || two === undefined) throw new Error('it has no guardians');
  const why = (...gone: readonly (typeof one)[]) => {
    const abstaining = new Map(gone.map((each) => [guardianKey(each), 0]));
    const start = { ...state, booted: false, startedAtMs: -100 * minute };
    const waiting = waitingOf(
      { ...start, register: { ...register, abstaining } },
      { replica, nowMs: 0 },
    );
    return waiting.find(({ code }) => code === 'start');
  };
  expect(why(one)).toMatchObject({ cause: 'write-refused' });
  expect(why(one, two)).toMatchObject({
    cause: 'guardians-lost',
    args: { members: [one.member, two.member] },
  });
});

function waitingAt({ state, replica, cluster }: SimNode, wanted: string) {
  if (state === undefined || replica === undefined) throw new Error('it does not run');
  return waitingOf(state, { replica, nowMs: cluster.nowMs }).find(({ code }) => code === wanted);
}

test('a restarted node in a cluster that shrank to two names the member that it waits for', () => {
  const cluster = grown(3);
  const [node, other, leaver] = cluster.nodes as [SimNode, SimNode, SimNode];
  leaver.take({ type: 'leave' });
  cluster.runUntil(cluster.nowMs + 3 * minute);
  for (const each of [leaver, other, node]) each.crash('test', false);
  node.start();
  for (const ms of [5_000, 2 * minute]) {
    cluster.runUntil(cluster.nowMs + ms);
    expect(waitingAt(node, 'start')).toMatchObject({
      cause: 'confirmation',
      args: { members: [other.member] },
    });
  }
});

test('the message for a lost quorum says how long the node can still allocate, or that it no longer can', () => {
  const cluster = new Cluster(3, 3, { tuning: { ...tuning, forgetRestMs: 10 * minute } });
  cluster.runUntil(2 * minute);
  const node = cluster.nodes[0] as SimNode;
  for (const each of cluster.nodes) each.crash('test', false);
  node.start();
  cluster.runUntil(cluster.nowMs + 10_000);
  expect(waitingAt(node, 'quorum')?.message).toContain('open blocks for at most 5m ');
  const offline = (untilMs: number) => {
    const marks = { count: 1, stored: undefined, withdrawn: new Map(), untilMs };
    const state = node.state && { ...node.state, offline: marks };
    const env = node.replica && { replica: node.replica, nowMs: cluster.nowMs };
    return state && env && waitingOf(state, env).find(({ code }) => code === 'quorum')?.message;
  };
  expect(offline(1)).toContain('offline blocks for at most 5m ');
  expect(offline(0)).toContain('containers get no addresses');
});

test('a node reports a member that has been connected for 30 s without an announcement', () => {
  const node = bootedNode();
  node.connect('b');
  const waits = () => node.waiting.filter(({ code }) => code === 'words');
  expect(waits()).toEqual([]);
  node.advance(31_000);
  expect(waits()).toMatchObject([{ args: { members: ['b'] } }]);
  node.receiveGossip(...announcements('b'));
  expect(waits()).toEqual([]);
});

test('the sole owner of a full pool reports that there are no donors', () => {
  const { state, replica } = grown(1).nodes[0] as SimNode;
  if (state === undefined || replica === undefined) throw new Error('it does not run');
  const [pool = ''] = state.pools.keys();
  const full = { ...state, wanted: new Set([pool]) };
  expect(waitingOf(full, { replica, nowMs: 0 })).toMatchObject([
    { code: 'space', args: { donors: 'none' } },
  ]);
});

test('a founder that is still opening its blocks reports no shortage', () => {
  const { state, replica } = grown(1).nodes[0] as SimNode;
  if (state === undefined || replica === undefined) throw new Error('it does not run');
  const [block] = state.blocks.values();
  if (block === undefined) throw new Error('it has no block');
  const low = { ...state, wanted: new Set([block.pool]) };
  const blocks = new Map(state.blocks).set('next', { ...block, phase: 'opening' });
  expect(waitingOf(low, { replica, nowMs: 0 })).toMatchObject([{ code: 'space' }]);
  expect(waitingOf({ ...low, blocks }, { replica, nowMs: 0 })).toEqual([]);
});

test('a node is not ready until its first block is open in the run directory', () => {
  const { state } = bootedNode().turn();
  const opening = [...state.blocks].map(
    ([key, block]) => [key, { ...block, phase: 'opening' }] as const,
  );
  expect(phaseOf(state, 1)).toBe('ready');
  expect(phaseOf({ ...state, blocks: new Map(opening) }, 1)).toBe('joining');
});
