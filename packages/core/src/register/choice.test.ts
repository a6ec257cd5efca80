import { describe, expect, it } from 'vitest';
import { promiseStatement, selectPromises, verifyBasis } from './choice.ts';
import type { Body, Reading } from './messages.ts';
import {
  deliverAnswer,
  deliverAnswers,
  Guardians,
  newProposer,
  owner,
  type Reply,
  read,
  rulesOf,
  type State,
  sentMessages,
  setOf,
  start,
  timeout,
  value,
  write,
} from './testGuardians.ts';

const four = setOf(1, 'a', 'b', 'c', 'd');

/** The promise of `d`, with a forged cell that it has proposed to itself. */
function forged(reply: Reply): Reply {
  if (reply.type !== 'promise') throw new Error('no promise');
  const rules = rulesOf('d');
  const ballot = { counter: 5, proposer: 'd', bootNonce: 'm' };
  const cell = { version: 9, mark: '', value: 'mine' };
  const digest = rules.digest(owner, 1, cell);
  const about = { owner, epoch: 1 };
  const signed = rules.sign({ kind: 'proposal', ...about, ballot, digest });
  const { guardian } = reply;
  const promise = { kind: 'promise', ...about, ballot: reply.ballot, digest, guardian } as const;
  const accepted = { ballot, digest, signature: signed, cell };
  return { ...reply, accepted, signature: rules.sign({ ...promise, accepted: ballot }) };
}

/** A guardian's report of a cell that was proposed under this counter, by default by the owner. */
function reading(member: string, digest: string, counter: number, proposer = owner): Reading {
  const signature = new Uint8Array(0);
  const ballot = { counter, proposer, bootNonce: 'm' };
  return {
    guardian: { member, store: `s${member}` },
    accepted: { ballot, digest, signature },
    signature,
  };
}

describe('among the cells that promises report, a proposer', () => {
  const [a, b, c] = ['a', 'b', 'c'].map((member) => reading(member, 'old', 1)) as [
    Reading,
    Reading,
    Reading,
  ];
  const lone = reading('d', 'new', 3, 'd');
  const from = (requester: string, all: readonly Reading[], set = four): string | undefined =>
    selectPromises({ owner, set, proposer: requester }, all)[0]?.accepted.digest;

  it('picks the highest, even if only the guardian that proposed it reports it', () => {
    expect(from('a', [lone, a, b])).toBe('new');
    expect(from('a', [lone, a, b, c])).toBe('new');
  });

  it('skips a cell that it proposed itself, unless another guardian has that cell or a later one', () => {
    expect(from('d', [lone, a, b])).toBe('old');
    expect(from('d', [lone, a, reading('b', 'new', 3, 'd')])).toBe('new');
    const tried = reading('c', 'tried', 4, 'c');
    const accepted = { ...tried.accepted, from: { ...tried.accepted.ballot, counter: 1 } };
    expect(from('d', [lone, a, { ...tried, accepted }])).toBe('tried');
  });

  it('picks the one that more guardians have, if one guardian proposed two under one ballot', () => {
    const twin = reading('b', 'twin', 3, 'd');
    const other = reading('a', 'new', 3, 'd');
    expect(from('c', [lone, twin, other])).toBe(undefined);
    expect(from('c', [lone, twin, other, reading('c', 'new', 3, 'd')])).toBe('new');
    expect(from('c', [lone, twin, other, reading('c', 'twin', 3, 'd')])).toBe('twin');
  });

  it('picks neither of two cells with the same ballot while either may be decided', () => {
    const six = setOf(1, 'a', 'b', 'c', 'd', 'e', 'f');
    const all = ['a', 'b'].map((each) => reading(each, 'new', 3, 'd'));
    const twins = ['c', 'e'].map((each) => reading(each, 'twin', 3, 'd'));
    expect(from('a', [...all, ...twins], six)).toBe(undefined);
    expect(from('a', [...all, ...twins, reading('f', 'old', 1)], six)).toBe('new');
    expect(from('a', [...all, ...twins, reading('f', 'twin', 3, 'd')], six)).toBe('twin');
  });

  it('always picks the highest if there are three guardians, or if the owner proposed it', () => {
    expect(from('a', [lone, a, b], setOf(1, 'a', 'b', 'd'))).toBe('new');
    const own = setOf(1, owner, 'a', 'b', 'c');
    expect(from('a', [reading(owner, 'new', 3), a, b, c], own)).toBe('new');
  });

  it('discards no report if the owner signed two cells under one ballot', () => {
    const all = [reading(owner, 'v', 3), reading('a', 'w', 3), reading('b', 'new', 4), c];
    const asked = { owner, set: setOf(1, owner, 'a', 'b', 'c'), proposer: 'a' };
    expect(selectPromises(asked, all)).toHaveLength(4);
  });
});

describe("a guardian's justification for its choice of cell", () => {
  const guardians = new Guardians(four);
  const ballot = { counter: 9, proposer: 'd', bootNonce: 'm' };
  const promises = (): readonly Reading[] =>
    ['a', 'b', 'd'].map((member) => {
      const ask = { owner, epoch: 1, type: 'prepare', ballot, has: '' } as const;
      const answer = guardians.answer('d', member, ask);
      if (answer.type !== 'promise') throw new Error('no promise');
      const { guardian, signature } = answer;
      const { cell: _, ...accepted } = answer.accepted;
      return { guardian, accepted, signature };
    });
  const seeded = promises();
  guardians.run(
    start({ ...newProposer(owner, 'n', four), highest: 20 }, write('v')),
    'a',
    'b',
    'd',
  );
  ballot.counter = 30;
  const [a, b, d] = promises() as [Reading, Reading, Reading];
  const nonMember = { ...a, guardian: { member: 'e', store: 'se' } };
  const signature = rulesOf('e').sign(promiseStatement(owner, 1, ballot, nonMember));
  const unsigned = new Uint8Array(0);
  const high = { counter: 99, proposer: '', bootNonce: '' };
  const made = { ...d, accepted: { ballot: high, digest: '1.9.mine.', signature: unsigned } };
  const nobodys = {
    ...made,
    signature: rulesOf('d').sign(promiseStatement(owner, 1, ballot, made)),
  };
  const believes = (readings: readonly Reading[], digest = a.accepted.digest, at = ballot) =>
    verifyBasis(rulesOf('c'), { owner, set: four }, at, digest, { kind: 'promises', readings }) !==
    undefined;

  it('is accepted with the promises of a quorum, also for the seeded cell', () => {
    expect(believes([a, b, d])).toBe(true);
    expect(believes(seeded, '1.0..', { ...ballot, counter: 9 })).toBe(true);
  });

  it.each<[string, readonly Reading[], string?]>([
    ['with promises that report another cell', [a, b, d], '1.0..'],
    ['with too few promises', [a, b]],
    ['with a duplicate promise', [a, b, b]],
    ['with the promise of a non-guardian', [a, b, { ...nonMember, signature }]],
    ['with an unsigned promise', [a, b, { ...d, signature: unsigned }]],
    [
      "if the cell's proposer did not sign it",
      [a, b, { ...d, accepted: { ...d.accepted, signature: unsigned } }],
    ],
    ['if the cell has no proposer and is not the seed', [a, b, nobodys], '1.9.mine.'],
  ])('is refused %s', (_by, readings, digest) => {
    expect(believes(readings, digest)).toBe(false);
  });
});

// Otherwise any guardian could undo an owner's write while another guardian is silent.
describe('a cell that a guardian has forged', () => {
  it('is adopted by no proposer, even while another guardian is silent', () => {
    const guardians = new Guardians(four);
    for (const requester of [owner, 'a']) {
      const highest = requester === owner ? 20 : 30;
      const step = start({ ...newProposer(requester, 'n', four), highest }, read);
      const [a, b, c, d] = guardians.replies(step, 'a', 'b', 'c', 'd') as readonly Reply[];
      const waiting = deliverAnswers(step, [forged(d as Reply), a as Reply, b as Reply]);
      expect([waiting.outcome, sentMessages(waiting)]).toEqual([undefined, []]);
      expect(value(deliverAnswer(waiting.state, c as Reply))).toBe('');
    }
  });

  // `d` reuses the justification of an earlier write that it decided.
  it('is not adopted with the justification of another write', () => {
    const guardians = new Guardians(four);
    const step = start({ ...newProposer('d', 'n', four), highest: 5 }, write('v'));
    expect(value(guardians.run(step, 'a', 'b', 'd'))).toBe('v');
    const later = start({ ...newProposer(owner, 'n', four), highest: 20 }, read);
    const [reply] = guardians.replies(later, 'd') as [Reply];
    const [lie] = [forged(reply)];
    if (reply.type !== 'promise' || lie?.type !== 'promise') throw new Error('no promise');
    const { grounds, from } = reply.accepted;
    if (grounds === undefined || from === undefined) throw new Error('no grounds');
    const accepted = { ...lie.accepted, grounds, from };
    const about = { owner, epoch: 1, ballot: lie.ballot };
    const signature = rulesOf('d').sign(
      promiseStatement(owner, 1, about.ballot, { ...lie, accepted }),
    );
    const given = (answer: Reply): number => {
      const { phase } = deliverAnswer(later.state, answer).state;
      return phase.kind === 'preparing' ? Object.keys(phase.promises).length : -1;
    };
    expect([given(reply), given({ ...lie, accepted, signature })]).toEqual([1, 0]);
  });
});

// `c` missed the owner's decided write. Without collecting promises, `d` proposes the stale cell of `c` under a higher ballot.
it.each<Body<string, string>>([
  { kind: 'keep' },
  { kind: 'step', parent: '1.0..', step: { changes: ['z'], mark: '' } },
])('a Byzantine guardian cannot restore a stale value with a proposal of kind $kind', (body) => {
  const guardians = new Guardians(four);
  const own = guardians.run(start(newProposer(owner, 'n', four), write('v')), 'a', 'b', 'd');
  expect(own.outcome?.kind).toBe('decided');
  const ballot = { counter: 9, proposer: 'd', bootNonce: 'm' };
  const digest = body.kind === 'keep' ? '1.0..' : '1.1.z.';
  const about = { owner, epoch: 1, ballot, digest };
  const signature = rulesOf('d').sign({ kind: 'proposal', ...about });
  const answer = guardians.answer('d', 'c', { type: 'accept', ...about, signature, body });
  expect(answer).toMatchObject({ type: 'refused', because: 'invalid' });
  const reader = start({ ...newProposer('a', 'r', four), highest: 20 }, read);
  expect(value(guardians.run(reader, 'a', 'b', 'c', 'd'))).toBe('v');
});

describe("a guardian that lacks the parent cell of another guardian's write", () => {
  /** `d` has read, and writes; `c` missed a write of the owner before. */
  function missed(): readonly [State, Guardians] {
    const guardians = new Guardians(four);
    const own = guardians.run(start(newProposer(owner, 'n', four), write('v')), 'a', 'b', 'd');
    expect(own.outcome?.kind).toBe('decided');
    const other = { ...newProposer('d', 'm', four), highest: 9 };
    return [guardians.run(start(other, read), 'a', 'b', 'd').state, guardians];
  }

  it('accepts the whole cell with a justification', () => {
    const [state, guardians] = missed();
    const written = guardians.run(start(state, write('w')), 'a', 'b', 'c');
    expect(value(written)).toBe('vw');
    const next = guardians.run(start(written.state, write('x')), 'a', 'c', 'd');
    expect(value(next)).toBe('vwx');
  });

  it('refuses a whole cell whose justification is missing or does not match', () => {
    const [state, guardians] = missed();
    const step = start(state, write('w'));
    const [lacks] = guardians.replies(step, 'c') as [Reply];
    const [effect] = deliverAnswer(step.state, lacks).effects;
    if (effect?.message.type !== 'accept' || effect.message.body.kind !== 'whole')
      throw new Error();
    const { message } = effect;
    const { body } = effect.message;
    const cell = { version: 1, mark: '', value: 'mine' };
    const { basis: _, ...bare } = body;
    for (const wrong of [{ ...body, cell }, bare]) {
      const answer = guardians.answer('d', 'c', { ...message, body: wrong });
      expect(answer).toMatchObject({ type: 'refused', because: 'invalid' });
    }
    expect(guardians.answer('d', 'c', message)).toMatchObject({ type: 'accepted' });
  });
});

it('a restarted proposer waits for a late guardian if only its own copy has its last write, because another guardian may be rolled back', () => {
  const guardians = new Guardians(four);
  const written = guardians.run(start(newProposer('a', 'n', four), write('v')), 'a', 'b', 'c');
  expect(value(written)).toBe('v');
  const reading = start({ ...newProposer('a', 'restarted', four), highest: 20 }, read);
  const rolledBack = new Guardians(four).replies(reading, 'c');
  let step = deliverAnswers(reading, [...guardians.replies(reading, 'a', 'd'), ...rolledBack]);
  for (let round = 0; round < 3; round += 1) step = timeout(step.state);
  expect(value(guardians.run(step, 'a', 'b', 'd'))).toBe('v');
});
