// How a proposer handles late, duplicate and forged answers, and cloned guardians.
import { describe, expect, it } from 'vitest';
import { utf8 } from '../crypto/bytes.ts';
import { type Ballot, patience } from './index.ts';
import {
  deliverAnswer,
  Guardians,
  newProposer,
  owner,
  type Reply,
  read,
  readyProposer,
  rulesOf,
  sentMessages,
  setOf,
  start,
  timeout,
  write,
} from './testGuardians.ts';

const ours: Ballot = { counter: 1, proposer: owner, bootNonce: 'n' };
const theirs: Ballot = { counter: 7, proposer: 'y', bootNonce: 'm' };

/** A refusal by `a`, which has promised another proposer a higher ballot. */
function outbid(of: 'prepare' | 'accept', ballot = ours): Reply {
  const about = { owner, epoch: 1, guardian: { member: 'a', store: 'sa' } };
  return { ...about, type: 'refused', of, ballot, because: 'promised', promised: theirs };
}

describe('a promise', () => {
  it('counts only from a guardian of the register, and with its signature', () => {
    const step = start(newProposer('y', 'm'), read);
    const [one, two] = new Guardians().replies(step, 'a', 'b') as [Reply, Reply];
    const half = deliverAnswer(step.state, one);
    const [ask] = step.effects.map(({ message }) => message);
    const nonMember = new Guardians(setOf(1, 'd')).answer('y', 'd', ask as NonNullable<typeof ask>);
    expect(nonMember.type).toBe('promise');
    for (const lie of [nonMember, { ...two, signature: utf8('nobody') } as Reply]) {
      expect(deliverAnswer(half.state, lie)).toEqual({ state: half.state, effects: [] });
    }
    expect(deliverAnswer(half.state, two).outcome?.kind).toBe('decided');
  });

  it('is not replaced by a later one from a clone of the same guardian', () => {
    const [state, guardians] = readyProposer();
    guardians.run(start(state, write('v')), 'a', 'b', 'c');
    const step = start({ ...newProposer('y', 'm'), highest: 5 }, read);
    const half = deliverAnswer(step.state, guardians.replies(step, 'a')[0] as Reply);
    const [older] = new Guardians().replies(step, 'a') as [Reply];
    expect(older).toMatchObject({ type: 'promise', accepted: { cell: { version: 0 } } });
    expect(deliverAnswer(half.state, older)).toEqual({ state: half.state, effects: [] });
  });

  it('is requested again at each timeout while no guardian answers', () => {
    let step = start(newProposer(), read);
    for (let count = 0; count <= patience; count += 1) {
      step = timeout(step.state);
      expect(sentMessages(step)).toEqual(['a prepare', 'b prepare', 'c prepare']);
    }
  });
});

describe('a vote', () => {
  it('for another cell under the same ballot does not count, though the guardian signed it', () => {
    const [state, guardians] = readyProposer();
    const step = start(state, write('v'));
    const [vote] = guardians.replies(step, 'a') as [Extract<Reply, { type: 'accepted' }>];
    const { ballot, guardian } = vote;
    const said = { kind: 'vote', owner, epoch: 1, ballot, digest: '1.1.w.n/1', guardian } as const;
    const lie = { ...vote, digest: said.digest, signature: rulesOf('a').sign(said) };
    expect(deliverAnswer(step.state, lie)).toEqual({ state: step.state, effects: [] });
  });

  it('makes the proposer ignore a later request for the whole cell from a clone of that guardian', () => {
    const [state, guardians] = readyProposer();
    const before = guardians.run(start(state, write('v')), 'a', 'b', 'c').state;
    const step = start(before, write('w'));
    const [vote] = guardians.replies(step, 'c') as [Reply];
    const [lacks] = new Guardians().replies(step, 'c') as [Reply];
    expect(lacks).toMatchObject({ because: 'lacks' });
    expect(sentMessages(deliverAnswer(step.state, lacks))).toEqual(['c accept']);
    expect(sentMessages(deliverAnswer(deliverAnswer(step.state, vote).state, lacks))).toEqual([]);
  });
});

describe("a guardian's refusal because of a higher ballot", () => {
  it('is recorded even if that guardian has already promised in this round', () => {
    const step = start(newProposer(), read);
    const promised = deliverAnswer(step.state, new Guardians().replies(step, 'a')[0] as Reply);
    expect(deliverAnswer(promised.state, outbid('prepare')).state.phase).toMatchObject({
      outbid: ['a/sa'],
    });
  });

  it('is ignored if it refers to another round', () => {
    const writing = start(readyProposer()[0], write('w')).state;
    expect(deliverAnswer(writing, outbid('accept')).state.phase).toMatchObject({
      outbid: ['a/sa'],
    });
    const waiting = { ...writing, phase: { kind: 'waiting' as const } };
    for (const [state, late] of [
      [writing, outbid('prepare')],
      [writing, outbid('accept', { ...ours, counter: 0 })],
      [waiting, outbid('accept')],
    ] as const) {
      expect(deliverAnswer(state, late)).toEqual({ state, effects: [] });
    }
  });
});

it('a proof that the register is frozen ends a running goal, and is ignored by an idle proposer', () => {
  const sign = (digest: string): Uint8Array =>
    rulesOf(owner).sign({ kind: 'proposal', owner, epoch: 1, ballot: ours, digest });
  const proof = { ballot: ours, digests: ['v', 'w'], signatures: [sign('v'), sign('w')] } as const;
  const guardian = { member: 'a', store: 'sa' };
  const frozen: Reply = { owner, epoch: 1, guardian, type: 'frozen', proof };
  const [state] = readyProposer();
  expect(deliverAnswer(state, frozen)).toEqual({ state, effects: [] });
  expect(deliverAnswer(start(state, read).state, frozen).outcome?.kind).toBe('frozen');
});

it("an owner's proposals carry no justification", () => {
  const [state, guardians] = readyProposer();
  const one = start(state, write('v'));
  const two = start(guardians.run(one, 'a', 'b', 'c').state, write('w'));
  for (const { effects } of [one, two]) {
    expect(effects[0]?.message).toMatchObject({ type: 'accept' });
    expect(effects[0]?.message).not.toHaveProperty('body.basis');
  }
});
