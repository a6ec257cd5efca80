import { beforeEach, describe, expect, it } from 'vitest';
import type { Change, Estate, GuardianSet } from '../../estate/index.ts';
import { setOf } from '../../register/fixtures.ts';
import type { Ask } from '../../register/index.ts';
import { TestCluster } from '../reducer/testCluster.ts';
import { announcements, guardiansProof } from '../reducer/testEntries.ts';
import { bootedNode, type TestNode } from '../reducer/testNode.ts';
import { maxEpochBurst } from './acceptors.ts';

type AskOf<T> = Extract<Ask<Estate, Change>, { type: T }>;

const ballot = { counter: 9, proposer: 'x', bootNonce: 'n' };
const prepare: AskOf<'prepare'> = { type: 'prepare', owner: 'x', epoch: 2, ballot, has: '' };

function enlist(set: GuardianSet, previous: GuardianSet = setOf(1, 'x')): AskOf<'enlist'> {
  return { type: 'enlist', owner: 'x', epoch: set.epoch, set, previous };
}

/** Sends the guardian a request about the register of `x`, and returns its effects. */
function asked(node: TestNode, ask: Ask<Estate, Change>, from = 'x'): readonly string[] {
  return node.receive(from, { type: 'register', ask });
}

describe('a guardian', () => {
  let node: TestNode;

  beforeEach(() => {
    node = bootedNode({ member: 'g' });
    node.receiveGossip(...announcements('x'));
  });

  it('answers "unseeded" for a register that it does not store, instead of reporting it as empty', () => {
    expect(asked(node, prepare)).toEqual(['x: refused unseeded']);
  });

  it('refuses to vote when it is seeded for an epoch that its store has no record of', () => {
    const stop = { version: 1, mark: '', value: node.estate, next: setOf(2, 'g', 'h', 'x') };
    const seed = { from: setOf(1, 'x'), stop, ballot, votes: [] };
    expect(asked(node, { type: 'seed', owner: 'x', epoch: 2, seed })).toEqual([
      'x: refused abstains',
    ]);
  });

  it('confirms an enlistment by the owner once it has stored it', () => {
    node.isDiskSlow = true;
    expect(asked(node, enlist(setOf(2, 'g', 'h', 'x')))).toEqual(['persistAcceptor']);
    expect(node.store()).toEqual(['x: ready']);
  });

  it('does not confirm an enlistment that its disk failed to store', () => {
    node.isDiskSlow = true;
    asked(node, enlist(setOf(2, 'g', 'h', 'x')));
    expect(node.fail()).toEqual([]);
  });

  it('has no value before it is seeded', () => {
    asked(node, enlist(setOf(2, 'g', 'h', 'x')));
    expect(asked(node, prepare)).toEqual(['x: refused unseeded']);
    expect(node.guardedEstate('x')).toBe(undefined);
  });

  it.each([
    ['it is not among the next guardians', enlist(setOf(2, 'h', 'i', 'x'))],
    [
      'the set names it with another store id',
      enlist({ epoch: 2, members: [{ member: 'g', store: 'old' }] }),
    ],
    ['an epoch is skipped', enlist(setOf(3, 'g', 'h', 'x'))],
    [
      'the previous guardians are unknown',
      enlist(setOf(3, 'g', 'h', 'x'), setOf(2, 'i', 'j', 'k')),
    ],
    ["the first epoch is not the owner's own store", enlist(setOf(2, 'g'), setOf(1, 'i'))],
  ])('ignores an enlistment if %s', (_why, ask) => {
    expect(asked(node, ask)).toEqual([]);
  });

  it('ignores an enlistment from a third member, or for an owner that is not a member', () => {
    const ask = enlist(setOf(2, 'g', 'h', 'x'));
    expect(asked(node, ask, 'h')).toEqual([]);
    const [first, ghost] = [setOf(1, 'ghost'), setOf(2, 'g', 'h', 'ghost')];
    expect(asked(node, { ...enlist(ghost, first), owner: 'ghost' }, 'ghost')).toEqual([]);
  });

  it('accepts an enlistment if the replicated set proves the previous guardians', () => {
    node.receiveGossip(guardiansProof('x', setOf(2, 'i', 'j', 'k')));
    const ask = enlist(setOf(3, 'g', 'h', 'x'), setOf(2, 'i', 'j', 'k'));
    expect(asked(node, ask)).toContain('x: ready');
  });

  it('defers an early enlistment until the proof of the previous guardians arrives', () => {
    node.receiveGossip(...announcements('x', 'a', 'b', 'c', 'd', 'e'));
    node.connect('x');
    const ask = enlist(setOf(3, 'g', 'h', 'x'), setOf(2, 'i', 'j', 'k'));
    expect(asked(node, ask)).toEqual(['x: syncVector']);
    expect(node.receiveGossip(guardiansProof('x', setOf(2, 'i', 'j', 'k')))).toContain('x: ready');
  });

  it('limits the epochs that one owner can start, and allows another after the reclaim delay', () => {
    for (let epoch = 2; epoch < 3 * maxEpochBurst; epoch += 1) {
      asked(node, enlist(setOf(epoch, 'g', 'x'), setOf(epoch - 1, ...(epoch > 2 ? 'gx' : 'x'))));
    }
    const { acceptors, tuning } = node.turn().state;
    expect(acceptors.size).toBe(maxEpochBurst);
    node.advance(tuning.reclaimMs);
    const [last, next] = [maxEpochBurst + 1, maxEpochBurst + 2].map((epoch) =>
      setOf(epoch, 'g', 'x'),
    );
    if (last === undefined || next === undefined) throw new Error('no sets');
    expect(asked(node, enlist(next, last))).toContain('x: ready');
  });

  it('ignores an enlistment for a force-forgotten owner', () => {
    const shut = bootedNode({ member: 'g', past: { shut: ['x'] } });
    expect(asked(shut, enlist(setOf(2, 'g', 'h', 'x')))).toEqual([]);
  });
});

describe('a guardian that is asked to vote for a reclaim', () => {
  const reclaim: Change = { kind: 'reclaim', to: 'b', counter: 1, records: [] };

  it('ignores the proposal until it has had no contact with the owner for the reclaim delay', () => {
    const cluster = new TestCluster(['a', 'b', 'c', 'd', 'e'], { reclaimMs: 300_000 });
    const { epoch } = cluster.node('a').estate.guardians;
    const step = { changes: [reclaim], mark: '' };
    const ask: AskOf<'accept'> = {
      type: 'accept',
      owner: 'a',
      epoch,
      ballot: { ...ballot, proposer: 'b' },
      digest: '0'.repeat(64),
      signature: new Uint8Array(64),
      body: { kind: 'step', parent: '', step },
    };
    expect(asked(cluster.node('c'), ask, 'b')).toEqual([]);
    cluster.down('a');
    cluster.clock.nowMs += 300_000;
    expect(asked(cluster.node('c'), ask, 'b')).toEqual(['b: refused invalid']);
  });
});
