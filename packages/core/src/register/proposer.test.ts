// A proposer's reads and writes, message by message: what it sends, and which answers it accepts.
import { describe, expect, it } from 'vitest';
import { utf8 } from '../crypto/bytes.ts';
import type { Ballot } from './index.ts';
import {
  deliverAnswer,
  deliverAnswers,
  Guardians,
  initialCell,
  newProposer,
  owner,
  type Reply,
  read,
  readyProposer,
  type State,
  sentMessages,
  start,
  timeout,
  value,
  write,
} from './testGuardians.ts';

describe('a read', () => {
  it('asks all guardians, ends when a quorum agrees, and keeps its ballot for the next write', () => {
    const guardians = new Guardians();
    const step = start(newProposer(), read);
    const ballot: Ballot = { counter: 1, proposer: owner, bootNonce: 'n' };
    const message = { owner, epoch: 1, type: 'prepare', ballot, has: '' };
    expect(step.effects).toEqual(['a', 'b', 'c'].map((to) => ({ type: 'send', to, message })));
    const [one, two, three] = guardians.replies(step, 'a', 'b', 'c') as [Reply, Reply, Reply];
    const half = deliverAnswer(step.state, one);
    expect(half).toMatchObject({ effects: [] });
    expect(half.outcome).toBeUndefined();
    const done = deliverAnswer(half.state, two);
    expect(done.outcome).toMatchObject({ kind: 'decided', value: { cell: initialCell } });
    expect(done.effects).toEqual([]);
    expect(done.state).toMatchObject({ standing: ballot, tries: 0, phase: { kind: 'idle' } });
    expect(done.state.goal).toBeUndefined();
    expect(deliverAnswer(done.state, three)).toEqual({ state: done.state, effects: [] });
  });

  it('lets guardians omit the cell only if the proposer already has it', () => {
    const [state, guardians] = readyProposer();
    const step = start(state, read);
    expect(step.effects[0]?.message).toMatchObject({ has: state.current?.digest });
    const replies = guardians.replies(step, 'a', 'b') as [Reply, Reply];
    expect(replies[0]).not.toHaveProperty('accepted.cell');
    expect(deliverAnswers(step, replies).outcome).toMatchObject({
      kind: 'decided',
      value: { cell: initialCell },
    });
    const nonMember = { ...step.state, current: undefined } as unknown as State;
    expect(deliverAnswers({ ...step, state: nonMember }, replies).outcome).toBeUndefined();
    const other = { ...(state.current as object), digest: 'other' } as State['current'] & object;
    expect(
      deliverAnswers({ ...step, state: { ...step.state, current: other } }, replies).outcome,
    ).toBeUndefined();
  });

  it('proposes a cell again before returning it if less than a quorum has it', () => {
    const [state, guardians] = readyProposer();
    const half = start(state, write('h'));
    guardians.replies(half, 'a');
    const step = start({ ...newProposer('y', 'm'), highest: 5 }, read);
    const kept = deliverAnswers(step, guardians.replies(step, 'a', 'b'));
    expect(kept.outcome).toBeUndefined();
    expect(kept.effects[0]?.message).toMatchObject({ type: 'accept', body: { kind: 'keep' } });
    const done = guardians.run(kept, 'a', 'b', 'c');
    expect(done.outcome).toMatchObject({ kind: 'decided' });
    expect(value(done)).toBe('h');
  });

  it('counts each guardian once, and ignores invalid promises', () => {
    const guardians = new Guardians();
    const [state] = readyProposer();
    guardians.run(start(state, write('v')), 'a', 'b', 'c');
    const step = start({ ...newProposer('y', 'm'), highest: 5 }, read);
    const [good, other] = guardians.replies(step, 'a', 'b') as [
      Extract<Reply, { type: 'promise' }>,
      Reply,
    ];
    expect(good.accepted.cell?.value).toBe('v');
    const wrong = { ...other, accepted: { ...good.accepted, cell: initialCell } } as Reply;
    expect(deliverAnswer(step.state, wrong)).toEqual({ state: step.state, effects: [] });
    const half = deliverAnswer(step.state, good);
    const lies: readonly Reply[] = [
      good,
      { ...other, ballot: { ...good.ballot, counter: 9 } } as Reply,
      { ...other, accepted: { ...good.accepted, digest: '1.9.lie.' } } as Reply,
      { ...other, accepted: { ...good.accepted, signature: utf8('nobody') } } as Reply,
      { ...other, owner: 'z' },
      { ...other, epoch: 2 },
      { ...other, guardian: { member: 'b', store: 'new disk' } },
      { ...other, guardian: { member: 'd', store: 'sd' } },
    ];
    for (const lie of lies)
      expect(deliverAnswer(half.state, lie)).toEqual({ state: half.state, effects: [] });
    expect(deliverAnswer(half.state, other, 'c')).toEqual({ state: half.state, effects: [] });
    expect(value(deliverAnswer(half.state, other))).toBe('v');
  });
});

describe('a write', () => {
  it('takes one round under the already promised ballot, and needs a quorum of valid votes', () => {
    const [state, guardians] = readyProposer();
    const step = start(state, write('v'));
    expect(sentMessages(step)).toEqual(['a accept', 'b accept', 'c accept']);
    expect(step.effects[0]?.message).toMatchObject({
      body: { kind: 'step', parent: '1.0..', step: { changes: ['v'], mark: 'n/1' } },
    });
    const [one, two, three] = guardians.replies(step, 'a', 'b', 'c') as [Reply, Reply, Reply];
    const half = deliverAnswer(step.state, one);
    expect(half.outcome).toBeUndefined();
    const lies: readonly Reply[] = [
      one,
      { ...two, digest: '1.1.w.n/1' } as Reply,
      { ...two, ballot: { counter: 7, proposer: owner, bootNonce: 'n' } } as Reply,
      { ...two, signature: utf8('b') } as Reply,
    ];
    for (const lie of lies)
      expect(deliverAnswer(half.state, lie)).toEqual({ state: half.state, effects: [] });
    const done = deliverAnswer(half.state, two);
    expect(done.outcome).toMatchObject({
      kind: 'decided',
      value: { cell: { version: 1, mark: 'n/1' } },
    });
    expect(done.state.standing).toEqual({ counter: 2, proposer: owner, bootNonce: 'n' });
    expect(done.state.highest).toBe(2);
    expect(deliverAnswer(done.state, three)).toEqual({ state: done.state, effects: [] });
    expect(value(guardians.run(start(done.state, write('w')), 'b', 'c'))).toBe('vw');
  });

  it('starts with a prepare if the proposer knows no cell, or not the base of the write', () => {
    const guardians = new Guardians();
    const step = start(newProposer(), write('v'));
    expect(sentMessages(step)).toEqual(['a prepare', 'b prepare', 'c prepare']);
    expect(value(guardians.run(step, 'a', 'c'))).toBe('v');
    const [state] = readyProposer();
    expect(sentMessages(start(state, write('v', 'elsewhere')))[0]).toBe('a prepare');
  });

  it('ends in a conflict if its base was replaced or its change does not apply', () => {
    const [state, guardians] = readyProposer();
    const base = state.current?.digest as string;
    const other = guardians.run(start(newProposer('y', 'm'), write('o')), 'a', 'b', 'c');
    expect(other.outcome).toMatchObject({ kind: 'decided' });
    const late = timeout(start(state, write('v', base)).state);
    expect(late.effects).not.toEqual([]);
    const conflict = guardians.run(
      start({ ...state, highest: 9, standing: undefined } as unknown as State, write('v', base)),
      'a',
      'b',
      'c',
    );
    expect(conflict.outcome).toMatchObject({ kind: 'conflict' });
    expect(value(conflict)).toBe('o');
    const bad = guardians.run(start({ ...newProposer(), highest: 20 }, write('!')), 'a', 'b', 'c');
    expect(bad.outcome).toMatchObject({ kind: 'conflict' });
    expect(value(bad)).toBe('o');
    expect(() => start(start(state, read).state, read)).toThrow('in work');
  });

  it("whose votes were lost is recognized as decided by the owner's mark in a later cell", () => {
    const [state, guardians] = readyProposer();
    const step = start(state, write('v'));
    guardians.replies(step, 'a', 'b');
    const retried = timeout({ ...step.state, tries: 0 });
    expect(sentMessages(retried)).toEqual(['a accept', 'b accept', 'c accept']);
    const outbid = guardians.run(
      start({ ...newProposer('y', 'm'), highest: 4 }, write('o')),
      'a',
      'b',
      'c',
    );
    expect(value(outbid)).toBe('vo');
    const refused = guardians.replies(retried, 'a', 'b', 'c');
    expect(refused.map((each) => each.type === 'refused' && each.because)).toEqual([
      'promised',
      'promised',
      'promised',
    ]);
    const again = deliverAnswers(retried, refused.slice(0, 1));
    expect(again.effects).toEqual([]);
    const higher = deliverAnswer(again.state, refused[1] as Reply);
    expect(sentMessages(higher)).toEqual([]);
    const after = timeout(higher.state);
    expect(sentMessages(after)).toEqual(['a prepare', 'b prepare', 'c prepare']);
    const found = guardians.run(after, 'a', 'b', 'c');
    expect(found.outcome).toMatchObject({ kind: 'decided' });
    expect(value(found)).toBe('vo');
  });

  it('by an heir has an uncertain outcome if its votes were lost and other writes followed', () => {
    const [state, guardians] = readyProposer('h');
    const step = start(state, write('v'));
    expect(step.effects[0]?.message).toMatchObject({ body: { step: { mark: '' } } });
    guardians.replies(step, 'a', 'b', 'c');
    guardians.run(start({ ...newProposer('y', 'm'), highest: 4 }, write('o')), 'a', 'b', 'c');
    const after = timeout(
      deliverAnswers(step, guardians.replies(timeout(step.state), 'a', 'b')).state,
    );
    expect(guardians.run(timeout(after.state), 'a', 'b', 'c').outcome).toMatchObject({
      kind: 'uncertain',
    });
  });
});
