// A proposer that changes the guardians, is interrupted, or finds another proposer's change.
import { describe, expect, it } from 'vitest';
import { type Goal, patience } from './index.ts';
import {
  deliverAnswer,
  deliverAnswers,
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
  threeGuardians,
  timeout,
  value,
  write,
} from './testGuardians.ts';

describe('a change of guardians', () => {
  const next = setOf(2, 'c', 'd', 'e');
  const move: Goal<string> = { kind: 'move', next };

  it('enlists all new guardians, decides the reconfiguration in the old set, and seeds the new set', () => {
    const [state, guardians] = readyProposer();
    const enlist = start(state, move);
    expect(sentMessages(enlist)).toEqual(['c enlist', 'd enlist', 'e enlist']);
    const replies = guardians.replies(enlist, 'c', 'd', 'e') as [Reply, Reply, Reply];
    const two = deliverAnswers(enlist, [replies[0], replies[0], replies[1]]);
    expect(two.effects).toEqual([]);
    expect(sentMessages(timeout(two.state))).toEqual(['e enlist']);
    const stop = deliverAnswer(two.state, replies[2]);
    expect(sentMessages(stop)).toEqual(['a accept', 'b accept', 'c accept']);
    expect(stop.effects[0]?.message).toMatchObject({
      epoch: 1,
      body: { step: { changes: [], next } },
    });
    const seeding = deliverAnswers(stop, guardians.replies(stop, 'a', 'b'));
    expect(sentMessages(seeding)).toEqual(['c seed', 'd seed', 'e seed']);
    const seeded = guardians.replies(seeding, 'c', 'd', 'e') as [Reply, Reply, Reply];
    const half = deliverAnswers(seeding, [seeded[0], seeded[0]]);
    expect(half.effects).toEqual([]);
    expect(sentMessages(timeout(half.state))).toEqual(['d seed', 'e seed']);
    const prepare = deliverAnswer(half.state, seeded[1]);
    expect(prepare.effects[0]?.message).toMatchObject({ type: 'prepare', epoch: 2 });
    const done = guardians.run(prepare, 'c', 'd', 'e');
    expect(done.outcome).toMatchObject({
      kind: 'decided',
      value: { cell: { value: '|2', version: 2 } },
    });
    expect(done.state.set).toEqual(next);
    expect(value(guardians.run(start(done.state, write('v')), 'd', 'e'))).toBe('|2v');
  });

  it('is abandoned if a new guardian does not answer, but never once the reconfiguration is proposed', () => {
    const [state, guardians] = readyProposer();
    const enlist = start(state, move);
    let step = deliverAnswers(enlist, guardians.replies(enlist, 'c', 'd'));
    for (let count = 0; count <= patience; count += 1) {
      expect(step.outcome).toBeUndefined();
      step = timeout(step.state);
    }
    const reason = 'not all of the next guardians of the register of x (epoch 1) answered';
    expect(step.outcome).toEqual({ kind: 'unreachable', reason });
    const [other, others] = readyProposer('a');
    const asked = start(other, move);
    let stop = deliverAnswers(asked, others.replies(asked, 'c', 'd', 'e'));
    for (let count = 0; count <= 2 * patience; count += 1) stop = timeout(stop.state);
    expect([stop.outcome, sentMessages(stop)]).toEqual([
      undefined,
      ['a accept', 'b accept', 'c accept'],
    ]);
  });

  // Guardians of both sets died before all of the next were seeded: no quorum was left (nightly seed 160000767).
  it('can be resumed from a single old guardian if the reconfiguration is proven', () => {
    const [state, guardians] = readyProposer();
    const { seed } = guardians.run(start(state, move), 'a', 'b', 'c', 'd', 'e').state;
    const { stop, ballot, votes } = seed as NonNullable<typeof seed>;
    const digest = rulesOf(owner).digest(owner, 1, stop);
    const late = newProposer('d', 'm');
    for (const stops of [[], [{ ballot, digest: 'of another cell', votes, next }]]) {
      const alone = guardians.run(start({ ...late, highest: 20, stops }, read), 'c');
      expect(alone.state).toMatchObject({ set: threeGuardians, phase: { kind: 'preparing' } });
    }
    const stops = [{ ballot, digest, votes, next }];
    const step = start({ ...late, highest: 40, stops }, read);
    const [promise] = guardians.replies(step, 'c') as [Reply];
    const seeding = deliverAnswer(step.state, promise);
    expect(sentMessages(seeding)).toEqual(['c seed', 'd seed', 'e seed']);
    const fresh = new Guardians(setOf(9, 'q'));
    fresh.answer(owner, 'e', {
      owner,
      epoch: 2,
      type: 'enlist',
      set: next,
      previous: threeGuardians,
    });
    const [seeded] = fresh.replies(seeding, 'e') as [Reply];
    expect(seeded).toMatchObject({ type: 'seeded' });
    const half = deliverAnswer(seeding.state, seeded);
    const on = deliverAnswer(half.state, guardians.replies(seeding, 'c')[0] as Reply);
    expect(sentMessages(on)).toEqual(['c prepare', 'd prepare', 'e prepare']);
    expect(on.state).toMatchObject({ set: next, seed: { stop } });
    expect(on.state.stops).toBeUndefined();
  });

  // A disk that went back to before the reconfiguration, and the votes for it in the set, are all that is left (nightly seed 940000024).
  it('rebuilds a proven reconfiguration from the cell directly before it, and from no other', () => {
    const [state, guardians] = readyProposer();
    const { seed } = guardians.run(start(state, move), 'a', 'b', 'c', 'd', 'e').state;
    const { stop, ballot, votes } = seed as NonNullable<typeof seed>;
    const stops = [{ ballot, digest: rulesOf(owner).digest(owner, 1, stop), votes, next }];
    const late = { ...newProposer('d', 'm'), highest: 20, stops };
    const step = start(late, read);
    const [promise] = new Guardians().replies(step, 'a') as [Reply];
    expect(promise).toMatchObject({ type: 'promise', accepted: { cell: { version: 0 } } });
    expect(deliverAnswer(step.state, promise).state).toMatchObject({ set: next, seed });
    const older = new Guardians();
    older.run(start(newProposer(), write('v')), 'a', 'b', 'c');
    const [other] = older.replies(step, 'a') as [Reply];
    expect(other).toMatchObject({ type: 'promise', accepted: { cell: { version: 1 } } });
    expect(deliverAnswer(step.state, other).state).toMatchObject({ set: threeGuardians });
  });

  it('ends for a proposer outside the new set once a quorum of that set is seeded', () => {
    const [state, guardians] = readyProposer('a');
    const moved = guardians.run(start(state, move), 'a', 'b', 'c', 'd', 'e');
    const reason = 'the register has moved to other guardians';
    expect(moved.outcome).toEqual({ kind: 'unreachable', reason });
    expect(moved.state.set).toEqual(next);
    const [late] = readyProposer('b');
    const write = start({ ...late, highest: 20, seen: {} }, { kind: 'write', changes: ['o'] });
    expect(guardians.run(write, 'a', 'b', 'c', 'd', 'e').outcome?.kind).toBe('unreachable');
  });

  it('is discovered and followed by a proposer that knows only the old set', () => {
    const [state, guardians] = readyProposer();
    guardians.run(start(state, move), 'a', 'b', 'c', 'd', 'e');
    const late = start({ ...newProposer('d', 'm'), highest: 20 }, write('o'));
    const done = guardians.run(late, 'a', 'b', 'c', 'd', 'e');
    expect(done.outcome).toMatchObject({ kind: 'decided' });
    expect(value(done)).toBe('|2o');
    const same = guardians.run(
      start({ ...newProposer('e', 'l'), highest: 40 }, move),
      'a',
      'b',
      'c',
      'd',
      'e',
    );
    expect(same.outcome).toMatchObject({ kind: 'decided' });
    const other: Goal<string> = { kind: 'move', next: setOf(2, 'c', 'd', 'f') };
    const lost = guardians.run(
      start({ ...newProposer('c', 'k'), highest: 60 }, other),
      'a',
      'b',
      'c',
      'd',
      'e',
      'f',
    );
    expect(lost.outcome).toMatchObject({ kind: 'conflict' });
    expect(lost.state.set).toEqual(next);
  });

  /** A read among the next guardians, of which e missed its seed; `fresh` answers for that one. */
  function missed() {
    const [state, guardians] = readyProposer();
    const moved = guardians.run(start(state, move), 'a', 'b', 'c', 'd', 'e').state;
    const fresh = new Guardians(setOf(9, 'q'));
    fresh.answer(owner, 'e', {
      owner,
      epoch: 2,
      type: 'enlist',
      set: next,
      previous: threeGuardians,
    });
    return { step: start(moved, read), guardians, fresh };
  }

  it('seeds a guardian again that reports that it is unseeded', () => {
    const { step, fresh } = missed();
    const [unseeded] = fresh.replies(step, 'e') as [Reply];
    expect(unseeded).toMatchObject({ type: 'refused', because: 'unseeded' });
    const told = deliverAnswer(step.state, unseeded);
    expect(told.effects).toMatchObject([{ type: 'send', to: 'e', message: { type: 'seed' } }]);
    const [seeded] = fresh.replies(told, 'e') as [Reply];
    expect(seeded).toMatchObject({ type: 'seeded' });
    expect(sentMessages(deliverAnswer(told.state, seeded))).toEqual(['e prepare']);
    // The proposer was outbid meanwhile, so it sends nothing until a timeout.
    const waiting = { ...told.state, phase: { kind: 'waiting' as const } };
    expect(deliverAnswer(waiting, seeded).effects).toEqual([]);
  });

  // A guardian and its clone both answer. Replying to every answer caused a message storm (nightly seed 7600010).
  it('does not seed a guardian again that has already promised', () => {
    const { step, guardians, fresh } = missed();
    const [unseeded] = fresh.replies(step, 'e') as [Reply];
    const [seeded] = fresh.replies(deliverAnswer(step.state, unseeded), 'e') as [Reply];
    const [promise] = guardians.replies(step, 'e') as [Reply];
    expect(promise).toMatchObject({ type: 'promise' });
    const promised = deliverAnswer(step.state, promise).state;
    expect(sentMessages(deliverAnswer(promised, unseeded))).toEqual([]);
    expect(sentMessages(deliverAnswer(promised, seeded))).toEqual([]);
  });

  // With one seeded and one unseeded clone, seeds and prepares doubled at each answer (nightly seed 110000060).
  it('seeds a guardian at most once per timeout, whatever it and its clone answer', () => {
    const { step, fresh } = missed();
    const [unseeded] = fresh.replies(step, 'e') as [Reply];
    const told = deliverAnswer(step.state, unseeded);
    expect(sentMessages(told)).toEqual(['e seed']);
    expect(sentMessages(deliverAnswer(told.state, unseeded))).toEqual([]);
    const [seeded] = fresh.replies(told, 'e') as [Reply];
    const asked = deliverAnswer(told.state, seeded);
    expect(sentMessages(asked)).toEqual(['e prepare']);
    expect(sentMessages(deliverAnswer(asked.state, seeded))).toEqual([]);
    expect(sentMessages(deliverAnswer(asked.state, unseeded))).toEqual([]);
    const late = timeout(asked.state).state;
    expect(sentMessages(deliverAnswer(late, unseeded))).toEqual(['e seed']);
  });
});
