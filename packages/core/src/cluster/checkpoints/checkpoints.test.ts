// Small clusters of real reducers decide checkpoints, and nodes that missed them catch up.

import { describe, expect, it, vi } from 'vitest';
import {
  baseId,
  type CheckpointBase,
  checkpointQuorum,
  signCut,
  signSupport,
} from '../../checkpoint/index.ts';
import { fakeSigner } from '../../crypto/index.ts';
import { alarm } from '../../diagnostics/index.ts';
import { signGiveUp } from '../../entries/index.ts';
import { signLevel } from '../../membership/levels.ts';
import { computeBaseAt, currentCut, entriesAfterCut } from '../../replica/checkpoints.ts';
import { encodeVector } from '../../replica/wire.ts';
import { quarantine } from '../blocks/index.ts';
import { alarmsOf, remediesOf, waitingOf } from '../reducer/index.ts';
import { TestCluster } from '../reducer/testCluster.ts';
import { announcements, network, sealProof } from '../reducer/testEntries.ts';
import { hasOwnQuorum } from '../register/index.ts';
import { checkpointState } from './state.ts';
import { checkpointStatus } from './status.ts';
import { mayVote } from './vote.ts';

const tuning = { checkpointEntries: 8, checkpointMs: 60_000 };
const five = [...'abcde'];
let renames = 0;

/** The member announces level 2, and a new name, which is one more entry. */
function announce(cluster: TestCluster, member: string) {
  const body = {
    zone: '',
    store: `s${member}`,
    nodeAddresses: [],
    dial: [],
    name: `${member}${++renames}`,
  };
  cluster.apply(member, { type: 'announce', body, level: 2 });
}

function upgraded(members: readonly string[], old: readonly string[] = []) {
  const cluster = new TestCluster([...members, ...old], tuning);
  for (const member of members) announce(cluster, member);
  return cluster;
}

/** Enough entries and time for one more checkpoint. */
function age(cluster: TestCluster, by = 'a') {
  for (let count = 0; count < 30; count += 1) announce(cluster, by);
  cluster.advance(130_000);
}

function statusOf(cluster: TestCluster, member: string) {
  const { state, env } = cluster.node(member).turn();
  return checkpointStatus(state, env);
}

const generations = (cluster: TestCluster, members: readonly string[]) =>
  members.map((member) => statusOf(cluster, member).generation);

/** The node `a` returns after all members that it knew were replaced. */
function afterTurnover() {
  const cluster = upgraded([...'abcd']);
  cluster.down('a');
  for (const member of 'efghijkl') {
    cluster.join(member);
    announce(cluster, member);
  }
  cluster.down('b', 'c', 'd');
  age(cluster, 'e');
  cluster.up('a');
  cluster.advance(700_000);
  return cluster;
}

describe('a checkpoint', () => {
  it('needs quorums that overlap in two members, except in a cluster of three', () => {
    expect([3, 4, 5, 6, 7, 100].map(checkpointQuorum)).toEqual([2, 3, 4, 4, 5, 51]);
  });

  it('shortens the logs of all members and changes no view', () => {
    const cluster = upgraded(five);
    const { replica } = cluster.node('c');
    const view = replica.view.canonicalBytes();
    age(cluster);
    expect(generations(cluster, five)).toEqual([1, 1, 1, 1, 1]);
    // The cut itself, and the support and vote of each member.
    expect(entriesAfterCut(replica)).toBeLessThanOrEqual(11);
    expect(replica.view.canonicalBytes()).toEqual(view);
    expect(new Set(five.map((member) => cluster.node(member).replica.mark())).size).toBe(1);
    expect(five.flatMap((member) => cluster.node(member).alarms)).toEqual([]);
  });

  it('is made although forgotten guardians have left every member without a quorum', () => {
    const cluster = upgraded(five);
    const remaining = [...'abc'];
    age(cluster);
    cluster.down('d', 'e');
    for (const member of remaining)
      cluster.node(member).receiveGossip(sealProof('d'), sealProof('e'));
    age(cluster);
    expect(remaining.filter((member) => hasOwnQuorum(cluster.node(member).turn().state))).toEqual(
      [],
    );
    expect(generations(cluster, remaining)).toEqual([2, 2, 2]);
  });

  it("needs a majority of the previous checkpoint's voters, unless too few of them are still members", () => {
    // The interval is long, so that the guardians are replaced before the next checkpoint.
    const cluster = new TestCluster([...'abcdef'], { ...tuning, checkpointMs: 400_000 });
    const forget = (member: string) => {
      cluster.down(member);
      cluster.apply('a', { type: 'forget', member, now: true });
      age(cluster);
    };
    for (const member of 'abcdef') announce(cluster, member);
    age(cluster);
    forget('f');
    forget('e');
    // Three of four members are a quorum. But d, e and f could have formed one in the same way.
    cluster.down('d');
    age(cluster);
    expect(statusOf(cluster, 'a').generation).toBe(1);
    forget('d');
    expect(statusOf(cluster, 'a').generation).toBe(2);
  });

  it('lets members join and get space afterwards', () => {
    const cluster = upgraded(five);
    age(cluster);
    cluster.join('f');
    announce(cluster, 'f');
    cluster.advance(120_000);
    expect(statusOf(cluster, 'f').id).toBe(statusOf(cluster, 'a').id);
    const [held] = cluster.node('f').estate.holdings;
    expect(cluster.node('b').replica.view.lookup('default', held?.prefix ?? '')?.owner).toBe('f');
  });

  it('does not wait for a member that has announced no feature level', () => {
    const cluster = upgraded([...'abcd'], ['e']);
    age(cluster);
    cluster.advance(130_000);
    expect(statusOf(cluster, 'a')).toMatchObject({ generation: 1, isOverdue: false });
  });

  it('is not overdue on a node that was forgotten', () => {
    const cluster = upgraded(five);
    cluster.down('a', 'e');
    age(cluster);
    cluster.advance(700_000);
    expect(statusOf(cluster, 'd').isOverdue).toBe(true);
    quarantine(cluster.node('d').turn(), '', alarm('forgotten', 'force-forgotten', {}));
    cluster.advance(130_000);
    expect(alarmsOf(cluster.node('d').turn().state).map(({ code }) => code)).toEqual(['forgotten']);
  });

  it('is not made by two members, or without a quorum', () => {
    const two = upgraded(['a', 'b']);
    age(two);
    const cluster = upgraded(five);
    cluster.down('d', 'e');
    age(cluster);
    expect([...generations(two, ['a', 'b']), ...generations(cluster, five)]).toEqual(
      Array(7).fill(0),
    );
  });

  it('is made while the first member is off, which later catches up across several generations', () => {
    const cluster = upgraded(five);
    cluster.down('a');
    for (let count = 0; count < 3; count += 1) age(cluster, 'b');
    const { generation } = statusOf(cluster, 'b');
    expect(generation).toBeGreaterThanOrEqual(3);
    expect(generations(cluster, five)).toEqual([0, ...Array(4).fill(generation)]);
    cluster.up('a');
    cluster.advance(40_000);
    expect(cluster.node('a').replica.mark()).toBe(cluster.node('b').replica.mark());
    expect(statusOf(cluster, 'a').generation).toBe(generation);
  });

  it('that a node has missed raises an alarm there, and makes the node refuse a force-forget', () => {
    const cluster = afterTurnover();
    const node = cluster.node('a');
    const { state, env } = node.turn();
    expect(alarmsOf(state).map(({ cause }) => cause)).toEqual(['unconfirmed']);
    expect(remediesOf(state, env)).toEqual([]);
    const starting = waitingOf({ ...state, booted: false }, env);
    expect(starting.filter(({ code }) => code !== 'space')).toMatchObject([{ cause: 'behind' }]);
    const order = (member: string) => signGiveUp(network, fakeSigner('a'), { member, heir: 'a' });
    const orders = [order('b'), order('c'), order('d')] as const;
    expect(node.applyRaw({ type: 'giveUp', now: true, orders })).toContainEqual({
      type: 'event',
      event: expect.objectContaining({
        outcome: 'refused',
        message: expect.stringContaining('behind'),
      }),
    });
    cluster.apply('a', { type: 'takeCheckpoint', id: statusOf(cluster, 'e').id });
    expect(statusOf(cluster, 'a').id).toBe(statusOf(cluster, 'e').id);
  });

  it('that a node has missed keeps that node from force-forgetting others, even if one sponsor admitted all the voters', () => {
    const cluster = afterTurnover();
    const node = cluster.node('a');
    const { state, env } = node.turn();
    Object.assign(state.checkpoints?.offered ?? {}, { independent: 1 });
    expect(remediesOf(state, env).map(({ action }) => action)).not.toContain('force-forget');
    const order = (member: string) => signGiveUp(network, fakeSigner('a'), { member, heir: 'a' });
    const orders = [order('b'), order('c'), order('d')] as const;
    expect(JSON.stringify(node.applyRaw({ type: 'giveUp', now: true, orders }))).toContain(
      'is behind',
    );
  });

  it('that peers offer to a node which has none keeps that node from voting, until no peer offers it', () => {
    const cluster = afterTurnover();
    expect(statusOf(cluster, 'a').generation).toBe(0);
    expect(mayVote(cluster.node('a').turn())).toBe(false);
    // All peers disconnect. Before the next heartbeat, one returns without the checkpoint.
    const node = cluster.node('a');
    cluster.down(...'efghijkl');
    node.preload(...announcements('e'), signLevel(fakeSigner('e'), network, 2));
    node.applyRaw({ type: 'connected', peer: 'e' });
    const message = { type: 'syncHash', hash: node.replica.mark() } as const;
    node.applyRaw({ type: 'message', from: 'e', message });
    cluster.advance(130_000);
    expect(mayVote(cluster.node('a').turn())).toBe(true);
  });

  it('is adopted only after it is stored on disk', () => {
    const cluster = upgraded(five);
    const node = cluster.node('e');
    node.isDiskSlow = true;
    age(cluster);
    node.fail();
    expect(generations(cluster, ['a', 'e'])).toEqual([1, 0]);
    node.isDiskSlow = false;
    cluster.advance(70_000);
    expect(statusOf(cluster, 'e').generation).toBe(1);
  });
});

describe('a checkpoint that takes many steps to compute', () => {
  const workOf = (cluster: TestCluster, member: string) =>
    checkpointState(cluster.node(member).turn());

  /** Five members that handle two entries per step, at the moment when `member` begins to compute. */
  function computing(member: string) {
    const cluster = upgraded(five);
    for (const each of five) Object.assign(workOf(cluster, each), { itemsPerStep: 2 });
    for (let count = 0; count < 100; count += 1) announce(cluster, 'a');
    for (let ms = 0; ms < 130_000 && workOf(cluster, member).jobs.length === 0; ms += 5)
      cluster.advance(5);
    expect(workOf(cluster, member).jobs).toHaveLength(1);
    return cluster;
  }

  it('is decided in the first round, and keeps the entries that arrive meanwhile', () => {
    const cluster = computing('b');
    const before = renames;
    while (generations(cluster, five).includes(0) && renames < before + 80) {
      announce(cluster, 'c');
      cluster.advance(10);
    }
    expect(renames - before).toBeGreaterThan(10);
    const replicas = five.map((member) => cluster.node(member).replica);
    expect(replicas.map(({ checkpoint }) => checkpoint?.round)).toEqual([1, 1, 1, 1, 1]);
    expect(new Set(replicas.map((replica) => replica.mark())).size).toBe(1);
    for (const { members } of replicas) expect(members.get('c')?.name).toBe(`c${renames}`);
  });

  it('advances by one slice per tick, and not on gossip', () => {
    const cluster = computing('b');
    const next = vi.spyOn(workOf(cluster, 'b').jobs[0] as Generator, 'next');
    announce(cluster, 'c');
    expect(next).toHaveBeenCalledTimes(0);
    cluster.apply('b', { type: 'tick' });
    expect(next).toHaveBeenCalledTimes(2);
  });

  it('is not supported by a node that learns of a new member meanwhile', () => {
    const cluster = computing('b');
    cluster.down('a', 'c', 'd', 'e');
    const node = cluster.node('b');
    node.receiveGossip(...announcements('f'), signLevel(fakeSigner('f'), network, 2));
    cluster.advance(1_000);
    expect(workOf(cluster, 'b').computed.size).toBe(1);
    expect(node.replica.proposals.roundOf('b')).toBe(0);
  });

  it('is not computed again when the write to disk fails and is retried', () => {
    const cluster = computing('b');
    const node = cluster.node('b');
    for (let ms = 0; ms < 2_000 && !workOf(cluster, 'b').taking; ms += 1) cluster.advance(1);
    node.isDiskSlow = true;
    cluster.advance(500);
    const started = vi.spyOn(workOf(cluster, 'b').jobs, 'push');
    node.fail();
    node.isDiskSlow = false;
    expect(statusOf(cluster, 'b').generation).toBe(0);
    cluster.advance(1_200);
    expect(statusOf(cluster, 'b').generation).toBe(1);
    expect(started).toHaveBeenCalledTimes(0);
  });

  it('is downloaded and adopted by a joining node', () => {
    const cluster = upgraded(five);
    age(cluster);
    cluster.down(...five);
    cluster.join('f');
    announce(cluster, 'f');
    workOf(cluster, 'f').itemsPerStep = 2;
    for (const member of five) cluster.up(member);
    expect(workOf(cluster, 'f').jobs).toHaveLength(1);
    cluster.advance(5_000);
    expect(statusOf(cluster, 'f').id).toBe(statusOf(cluster, 'a').id);
  });
});

describe('outdated checkpoint proposals', () => {
  /** Signs six different proposals, which is more than a node caches, and delivers none. No checkpoint is due afterwards. */
  function proposals(cluster: TestCluster, supporters: readonly string[]) {
    for (const member of five)
      Object.assign(cluster.node(member).turn().state.tuning, { checkpointEntries: 10_000 });
    const { replica } = cluster.node('a');
    return [1, 2, 3, 4, 5, 6].flatMap((round) => {
      announce(cluster, 'a');
      cluster.advance(1_000);
      const cut = currentCut(replica);
      const base = computeBaseAt(replica, cut) as CheckpointBase;
      const choice = { generation: base.generation, round, id: baseId(base) };
      return [
        ...signCut(fakeSigner('abcd'.charAt(round % 4)), network, choice, encodeVector(cut)),
        ...supporters.map((member) => signSupport(fakeSigner(member), network, choice)),
      ];
    });
  }

  /** Delivers the proposals to the node `e`, and counts the bases that it computes in ten minutes. */
  function computations(cluster: TestCluster, entries: ReturnType<typeof proposals>) {
    const node = cluster.node('e');
    const cached = vi.spyOn(checkpointState(node.turn()).computed, 'set');
    cluster.down('a', 'b', 'c', 'd');
    node.receiveGossip(...entries);
    expect(node.replica.proposals.all()).toHaveLength(6);
    cluster.advance(600_000);
    return cached.mock.calls.length;
  }

  it('have their base computed only once each, although the cache cannot hold all the bases', () => {
    const cluster = upgraded(five);
    const entries = proposals(cluster, ['a']);
    for (let count = 0; count < 100; count += 1) announce(cluster, 'a');
    cluster.advance(1_000);
    expect(computations(cluster, entries)).toBe(6);
  });

  it('do not have their base computed if a member has joined since and few members support them', () => {
    const cluster = upgraded(five);
    age(cluster);
    const entries = proposals(cluster, ['a', 'b']);
    cluster.join('f');
    announce(cluster, 'f');
    cluster.advance(10_000);
    cluster.down('f');
    expect(computations(cluster, entries)).toBe(0);
  });
});
