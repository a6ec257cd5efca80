import { describe, expect, it, vi } from 'vitest';
import { fakeSigner, type MemberId } from '../../crypto/index.ts';
import { signAdmission, signOrder } from '../../entries/index.ts';
import type { Change, Estate } from '../../estate/index.ts';
import { setOf } from '../../register/fixtures.ts';
import type { Ask } from '../../register/index.ts';
import type { Effect, Message } from '../contract/index.ts';
import { registerRules } from '../guarding/index.ts';
import { TestCluster } from '../reducer/testCluster.ts';
import { founder, grantRecord, guardiansProof, network, pool } from '../reducer/testEntries.ts';
import { bootedNode } from '../reducer/testNode.ts';
import { decidedCell as decidedWith } from './testCase.ts';

const minute = 60_000;
const tuning = { heartbeatMs: 10_000, reclaimMs: 5 * minute };
const eight = ['a', 'b', 'c', 'd', 'e', 'f', 'g', 'h'];

/** Guardians of a member, and the others. */
function around(cluster: TestCluster, owner: MemberId): readonly (readonly MemberId[])[] {
  const set = cluster.node(owner).replica.registers.latest(owner)?.members ?? [];
  const guardians = set.map(({ member }) => member);
  const others = eight.filter((each) => each !== owner && !guardians.includes(each));
  return [guardians, others];
}

/** The events that a node emits during `work`. */
function eventsOf(cluster: TestCluster, member: MemberId, work: () => void): readonly unknown[] {
  const took = vi.spyOn(cluster.node(member), 'applyRaw');
  work();
  const effects = took.mock.results.flatMap(({ value }) => value as readonly Effect[]);
  return effects.flatMap((each) => (each.type === 'event' ? [each.event] : []));
}

describe('a node that is not a guardian of a register', () => {
  it('gets no promise from its guardians, and changes nothing there', () => {
    const cluster = new TestCluster(eight, tuning);
    const [[guardian = ''] = [], [nonMember = ''] = []] = around(cluster, 'e');
    const before = cluster.node(guardian).turn().state.acceptors;
    const records = [...before.values()].map(({ record }) => record);
    const { epoch } = cluster.node('e').estate.guardians;
    const ballot = { counter: 1000, proposer: nonMember, bootNonce: 'n' };
    const ask: Ask<Estate, Change> = { type: 'prepare', owner: 'e', epoch, ballot, has: '' };
    const done = cluster.node(guardian).applyRaw({
      type: 'message',
      from: nonMember,
      message: { type: 'register', ask },
    });
    expect(done).toMatchObject([{ message: { answer: { type: 'refused', because: 'invalid' } } }]);
    expect([...before.values()].map(({ record }) => record)).toEqual(records);
  });

  it('forwards a forget to a guardian, and tells the operator which member is the heir', () => {
    const cluster = new TestCluster(eight, tuning);
    // Only the founder may order it: a member is forgotten that it does not guard.
    const members = [...eight];
    const isFree = (each: MemberId): boolean =>
      around(cluster, each)[1]?.includes(founder) === true;
    for (const each of 'ijklmnopqrst') {
      if (members.some(isFree)) break;
      cluster.join(each);
      members.push(each);
      cluster.advance(minute);
    }
    const dead = members.find(isFree) as MemberId;
    const [guardians = []] = around(cluster, dead);
    cluster.down(dead);
    cluster.advance(minute);
    const told = eventsOf(cluster, founder, () => {
      cluster.apply(founder, { type: 'forget', member: dead, now: true });
      cluster.advance(minute);
    });
    const message = expect.stringMatching(/^[a-t] now owns its addresses/);
    const event = { type: 'forgotten', member: dead, outcome: 'done', message };
    expect(told).toContainEqual(expect.objectContaining(event));
    const { replica } = cluster.node(founder);
    expect([replica.registers.isGone(dead), [...replica.view.ownedBy(dead)]]).toEqual([true, []]);
    expect(guardians.some((each) => (cluster.node(each).estate.in[dead] ?? 0) > 0)).toBe(true);
  });

  it("refuses a forget if it is not an operator, says where to run it, and accepts an authority's order", () => {
    const cluster = new TestCluster(eight, tuning);
    const authority = fakeSigner(founder);
    const entries = [...'bcdefgh'].map((member) =>
      signAdmission(authority, {
        network,
        member,
        sequence: 1,
        role: 'member',
        salt: '0'.repeat(32),
      }),
    );
    cluster.apply(founder, { type: 'membership', entries });
    cluster.advance(minute);
    cluster.down('e');
    cluster.advance(minute);
    const told = eventsOf(cluster, 'b', () => {
      cluster.apply('b', { type: 'forget', member: 'e', now: true });
      cluster.advance(2 * minute);
    });
    const message = expect.stringContaining('run it on a or');
    expect(told).toContainEqual({
      type: 'forgotten',
      member: 'e',
      outcome: 'refused',
      cause: 'not-operator',
      message,
    });
    expect(cluster.node('b').replica.registers.isGone('e')).toBe(false);
    const order = signOrder(network, authority, 'e');
    cluster.apply('b', { type: 'forget', member: 'e', now: true, order });
    cluster.advance(2 * minute);
    expect(cluster.node('b').replica.registers.isGone('e')).toBe(true);
  });

  it.each([
    [{ cause: 'still-running', message: 'any words' }, false],
    [{ cause: 'frozen', message: 'e is still running' }, true],
  ])(
    'uses the cause, not the text, of the refusal %j to decide whether a force-forget may follow',
    (refusal, mayFollow) => {
      const cluster = new TestCluster(eight, tuning);
      const [, [outsider = ''] = []] = around(cluster, 'e');
      cluster.down('e');
      const node = cluster.node(outsider);
      node.applyRaw({ type: 'forget', member: 'e', now: false });
      node.applyRaw({ type: 'tick' });
      const { forwardedRequests, failedForgets } = node.turn().state;
      expect(forwardedRequests.has('e')).toBe(true);
      const result = { outcome: 'refused', ...refusal } as const;
      node.receive(forwardedRequests.get('e')?.asked ?? '', {
        type: 'errandDone',
        owner: 'e',
        result,
      });
      expect([forwardedRequests.has('e'), failedForgets.has('e')]).toEqual([false, mayFollow]);
    },
  );

  it('collects its grant from a dead donor, whose outbox is then cleared', () => {
    const cluster = new TestCluster(eight, tuning);
    const [[guardian = ''] = [], [recipient = ''] = []] = around(cluster, 'a');
    const inCounter = cluster.node(recipient).estate.in.a ?? 0;
    const request = { type: 'request', pool: pool.name, length: 26, needed: true } as const;
    const message: Message = { ...request, inCounter };
    cluster.down(recipient);
    cluster.apply('a', { type: 'message', from: recipient, message });
    expect(cluster.node('a').estate.outbox).toHaveLength(1);
    cluster.down('a');
    cluster.up(recipient);
    cluster.advance(3 * minute);
    expect(cluster.node(recipient).estate.in.a).toBe(inCounter + 1);
    expect(cluster.node(guardian).guardedEstate('a')?.outbox).toEqual([]);
  });
});

it('a node pauses before it repeats a forwarded read whose answer has not changed', () => {
  const record = grantRecord('10.0.1.0/26', 'b');
  const node = bootedNode({ member: 'b', past: { in: { x: 1 } } });
  const guardian = { member: 'g', store: 'sg' };
  node.receiveGossip(record, guardiansProof('x', setOf(2, 'g')));
  node.connect('g');
  node.advance(10 * minute);
  const { ballot, cell } = decidedWith({ outbox: [{ to: 'b', counter: 1, record }] });
  const rules = registerRules(bootedNode({ member: 'g' }).turn());
  const digest = rules.digest('x', 2, cell);
  const signature = rules.sign({ kind: 'vote', owner: 'x', epoch: 2, ballot, digest, guardian });
  const result = {
    outcome: 'read',
    epoch: 2,
    ballot,
    cell,
    votes: [{ guardian, signature }],
  } as const;
  const asksAfter = (message: Message): boolean =>
    [...node.receive('g', message), ...node.advance(1)].includes('g: errand');
  const answer: Message = { type: 'errandDone', owner: 'x', result };
  expect(asksAfter({ type: 'collect', owner: 'x' })).toBe(true);
  expect([asksAfter(answer), asksAfter(answer)]).toEqual([true, false]);
});
