import { describe, expect, it } from 'vitest';
import { type Estate, stamp } from '../../estate/index.ts';
import type { Message } from '../contract/index.ts';
import { announcements, forceForgetProof, grantRecord } from '../reducer/testEntries.ts';
import { bootedNode, type TestNode } from '../reducer/testNode.ts';
import { moveToGeneration } from '../reducer/testSets.ts';
import { retiredCountersToKeep } from './compaction.ts';

const request = {
  type: 'request',
  pool: 'default',
  length: 26,
  needed: true,
  inCounter: 0,
} as const;

function grant(generation: number): Message {
  return {
    type: 'grant',
    counter: 1,
    record: grantRecord('10.0.0.0/26', 'b'),
    ...stamp(generation),
  };
}

function sent(effects: ReturnType<TestNode['applyRaw']>): readonly Message[] {
  return effects.flatMap((effect) => (effect.type === 'send' ? [effect.message] : []));
}

function answers(node: TestNode, message: Message): readonly Message[] {
  return sent(node.applyRaw({ type: 'message', from: 'b', message }));
}

describe('a donor', () => {
  it('puts no checkpoint generation into its grants before the first checkpoint', () => {
    const node = bootedNode();
    expect(answers(node, request).map(Object.keys)).toEqual([['type', 'record', 'counter']]);
    expect(node.estate.outbox.map(Object.keys)).toEqual([['to', 'counter', 'record']]);
  });

  it('resends a grant with its original checkpoint generation, even after a later checkpoint', () => {
    const node = bootedNode();
    moveToGeneration(node.replica, 3);
    expect(answers(node, request)).toMatchObject([{ type: 'grant', generation: 3 }]);
    moveToGeneration(node.replica, 4);
    const again = answers(node, { type: 'resend', after: 0 });
    expect(again).toMatchObject([{ type: 'grant', generation: 3 }]);
  });

  it("refuses a request while its checkpoint generation is below the requester's generation floor", () => {
    const node = bootedNode();
    moveToGeneration(node.replica, 3);
    expect(node.receive('b', { ...request, floor: 4 })).toEqual(['b: refusal not-ready']);
    expect(answers(node, { ...request, floor: 3 })).toMatchObject([{ type: 'grant' }]);
  });

  it('resets the rate limit of its grants after a checkpoint', () => {
    const grantsIn = (generation: number): number => {
      const node = bootedNode({ past: { out: { b: 100_000 } }, tuning: { grantBurst: 1 } });
      if (generation > 0) moveToGeneration(node.replica, generation);
      for (let count = 0; count < 3; count += 1) {
        node.receive('b', { ...request, inCounter: node.estate.out.b ?? 0 });
        node.receive('b', { type: 'ack', counter: node.estate.out.b ?? 0 });
        node.clock.nowMs += 1_000;
      }
      return (node.estate.out.b ?? 0) - 100_000;
    };
    expect([grantsIn(0), grantsIn(1)]).toEqual([1, 3]);
  });
});

it.each([
  ['drops a grant whose space has moved on', 2, 0],
  ['keeps a grant that is only published, as after an unfinished take-back', 1, 1],
  ['keeps a grant that the view does not show, and takes nothing back', 0, 1],
])('a donor whose recipient is retired %s', (_, shown, left) => {
  const node = bootedNode();
  answers(node, request);
  const { holdings, outbox } = node.estate;
  const lineage = outbox.flatMap(({ record }) => [
    record,
    grantRecord(record.body.prefix, 'c', record.body),
  ]);
  if (shown > 0) node.receiveGossip(...lineage.slice(0, shown));
  moveToGeneration(node.replica, 5, ['b']);
  for (let beat = 0; beat < 3; beat += 1) node.advance(70_000);
  expect(node.estate.outbox.length).toBe(left);
  expect(node.estate.holdings).toEqual(holdings);
  expect(node.turn().state.forwardedRequests.size).toBe(0);
});

describe('a recipient', () => {
  it('accepts a grant from a donor that has a later checkpoint generation', () => {
    const node = bootedNode({ member: 'b' });
    moveToGeneration(node.replica, 1);
    node.receive('a', grant(9));
    expect(node.estate.generations).toEqual({ a: { floor: 0, last: 9 } });
  });

  it('neither accepts nor acknowledges a grant below its generation floor, and raises an alarm', () => {
    const node = bootedNode({ member: 'b', past: { floor: 3 } });
    moveToGeneration(node.replica, 8);
    expect(sent(node.applyRaw({ type: 'message', from: 'a', message: grant(2) }))).toEqual([]);
    expect(node.estate.in).toEqual({});
    expect(node.alarms).toEqual(['checkpoint']);
    node.receiveGossip(forceForgetProof('a', 'c'));
    node.advance(70_000);
    expect(node.alarms).toEqual([]);
  });

  it('includes its generation floor, the oldest generation that it accepts, in a request for space', () => {
    const node = bootedNode({ member: 'b', past: { floor: 3 } });
    node.receiveGossip(...announcements('a'));
    const effects = [...node.applyRaw({ type: 'connected', peer: 'a' })];
    effects.push(...node.applyRaw({ type: 'wanted', pool: 'default' }));
    expect(sent(effects).find(({ type }) => type === 'request')).toMatchObject({ floor: 3 });
  });
});

describe("a recipient's grant counters", () => {
  /** The estate some heartbeats later. Donor `mN` sent its last grant in `generations[N]`. */
  function pruned(generations: readonly number[], retired: number, own = 100): Estate {
    const members = generations.map((_, at) => `m${at}`);
    const past = {
      in: Object.fromEntries(members.map((each) => [each, 1])),
      generations: Object.fromEntries(
        generations.map((last, at) => [`m${at}`, { floor: 0, last }]),
      ),
    };
    const node = bootedNode({ past });
    moveToGeneration(node.replica, own, members.slice(0, retired));
    for (let beat = 0; beat < 3; beat += 1) node.advance(70_000);
    return node.estate;
  }

  const rising = Array.from({ length: 100 }, (_, at) => at + 1);
  const count = (estate: Estate): number => Object.keys(estate.in).length;

  it('are dropped for retired donors, except for the most recent ones', () => {
    const estate = pruned(rising, 90);
    expect(count(estate)).toBe(10 + retiredCountersToKeep);
    expect(Object.keys(estate.generations ?? {})).toEqual(Object.keys(estate.in));
    expect(estate.floor).toBe(91 - retiredCountersToKeep);
    expect(pruned(rising, retiredCountersToKeep).floor).toBe(undefined);
  });

  it('are kept if dropping them would raise the floor above the generation in which the node last ran', () => {
    expect(
      count(
        pruned(
          rising.map(() => 7),
          100,
        ),
      ),
    ).toBe(100);
  });

  it('are kept if they cover a checkpoint generation that the node has not reached', () => {
    const estate = pruned(rising, 100, 10);
    expect([estate.floor, count(estate)]).toEqual([10, 91]);
  });
});
