// What an acceptor promises and accepts, and that it stores each before it replies.
import { describe, expect, it } from 'vitest';
import { type Ask, counterLimit, longestLeap, nextBallot } from './index.ts';
import {
  accept,
  ballot,
  basis,
  deliver,
  deliverAndPersist,
  guardian,
  initialState,
  type Letter,
  prepare,
  step,
} from './testAcceptor.ts';

describe('an acceptor', () => {
  it('answers only after the promise or the value is stored', () => {
    const [waiting, effects] = deliver(initialState(), prepare(ballot(1)));
    expect(effects.map(({ type }) => type)).toEqual(['persist']);
    const [promised, sent] = step(waiting, { type: 'persisted' });
    expect(sent).toMatchObject([{ type: 'send', to: 'x', message: { type: 'promise' } }]);
    const [accepting, storing] = deliver(promised, accept(ballot(1), 'a'));
    expect(storing).toMatchObject([{ type: 'persist', record: { accepted: { digest: '1.1.a' } } }]);
    expect(step(accepting, { type: 'persisted' })[1]).toMatchObject([
      { message: { type: 'accepted', digest: '1.1.a' } },
    ]);
  });

  it('discards a promise that it could not store, and continues with the queued requests', () => {
    const [waiting] = deliver(initialState(), prepare(ballot(5)));
    const [queued, none] = deliver(waiting, prepare(ballot(2)));
    expect(none).toEqual([]);
    const [after, effects] = step(queued, { type: 'persistFailed' });
    expect(after.record.promised.counter).toBe(0);
    expect(effects).toMatchObject([{ type: 'persist', record: { promised: { counter: 2 } } }]);
    expect(() => step(initialState(), { type: 'persisted' })).toThrow('in flight');
    expect(() => step(initialState(), { type: 'persistFailed' })).toThrow('in flight');
  });

  it('repeats a promise or refuses a lower ballot without a disk write', () => {
    const [promised] = deliverAndPersist(initialState(), prepare(ballot(3)));
    expect(deliver(promised, prepare(ballot(3)))[1]).toMatchObject([{ type: 'send' }]);
    expect(deliver(promised, prepare(ballot(2)))[1]).toMatchObject([
      { message: { type: 'refused', because: 'promised', promised: { counter: 3 } } },
    ]);
  });

  it('queues a bounded number of messages during a disk write', () => {
    let [state] = deliver(initialState(), prepare(ballot(1)));
    for (let counter = 2; counter < 200; counter += 1)
      [state] = deliver(state, prepare(ballot(counter)));
    expect(state.waiting).toHaveLength(64);
  });
});

describe('writes that queue behind a disk write', () => {
  const second = accept(ballot(2), 'b', '1.1.a', '1.2.ab');
  const third = accept(ballot(3), 'c', '1.2.ab', '1.3.abc');
  const vote = (digest: string, to = 'x') => ({ to, message: { type: 'accepted', digest } });
  const write = (digest: string) => ({ type: 'persist', record: { accepted: { digest } } });

  /** Queues `second` and `last` behind a first write, and completes that. */
  function afterFirst(last: Ask<string, Letter>, from = 'x') {
    const [writing] = deliver(initialState(), accept(ballot(1), 'a'));
    const [queued] = deliver(deliver(writing, second)[0], last, from);
    return step(queued, { type: 'persisted' });
  }

  it('share the next disk write, and only the stored cell gets a vote', () => {
    const [state, effects] = afterFirst(third);
    expect(effects).toMatchObject([vote('1.1.a'), write('1.3.abc')]);
    expect(step(state, { type: 'persisted' })[1]).toMatchObject([vote('1.3.abc')]);
  });

  it('get no vote if the shared write fails', () => {
    const [state, effects] = step(afterFirst(third)[0], { type: 'persistFailed' });
    expect([state.record.accepted?.digest, effects]).toEqual(['1.1.a', []]);
  });

  it('still get their vote when a refused write follows them in the queue', () => {
    const [state] = afterFirst(accept(ballot(3), 'c', '1.2.zz', '1.3.zzc'));
    expect(step(state, { type: 'persisted' })[1]).toMatchObject([
      vote('1.2.ab'),
      { message: { because: 'lacks' } },
    ]);
  });

  it('still get their own vote when a write from another start of the owner follows them', () => {
    const [state] = afterFirst(accept(ballot(9, 'x', 'other'), 'c', '1.2.ab', '1.3.abc'));
    expect(step(state, { type: 'persisted' })[1]).toMatchObject([vote('1.2.ab'), write('1.3.abc')]);
  });

  it('still freeze the register if two have the same ballot', () => {
    const [state] = afterFirst(accept(ballot(2), 'z', '1.1.a', '1.2.az'));
    expect(step(state, { type: 'persisted' })[1]).toMatchObject([
      vote('1.2.ab'),
      { record: { frozen: { digests: ['1.2.ab', '1.2.az'] } } },
    ]);
  });
});

describe('an acceptor', () => {
  it("promises a proposer's next ballot when it accepts its proposal", () => {
    const [state] = deliverAndPersist(initialState(), accept(ballot(1), 'a'));
    expect(state.record.promised).toEqual(nextBallot(ballot(1)));
    const [, no] = deliverAndPersist(state, prepare(ballot(2, 'w')), 'w');
    expect(no).toMatchObject({ type: 'refused', because: 'promised' });
    const [, yes] = deliverAndPersist(state, accept(ballot(2), 'b', '1.1.a', '1.2.ab'));
    expect(yes).toMatchObject({ type: 'accepted', digest: '1.2.ab' });
  });

  it('limits how far one message can raise the ballot counter, so that no proposer can exhaust it', () => {
    const end = ballot(counterLimit, 'y');
    const [kept, no] = deliverAndPersist(initialState(), prepare(end), 'y');
    expect([kept.record.promised.counter, no]).toMatchObject([0, { because: 'invalid' }]);
    expect(deliverAndPersist(initialState(), prepare(ballot(longestLeap, 'y')), 'y')[1]?.type).toBe(
      'promise',
    );
    const far = ballot(longestLeap + 1, 'y');
    const [nearer, not] = deliverAndPersist(initialState(), prepare(far), 'y');
    expect([nearer.record.promised.counter, not]).toMatchObject([
      longestLeap,
      { because: 'invalid' },
    ]);
    expect(deliverAndPersist(nearer, prepare(far), 'y')[1]).toMatchObject({ type: 'promise' });
  });

  it('refuses a proposal with a wrong digest, an inapplicable change, a bad signature or another sender', () => {
    const invalid = { type: 'refused', because: 'invalid' };
    expect(
      deliverAndPersist(initialState(), accept(ballot(1), 'a', '1.0.', '1.1.b'))[1],
    ).toMatchObject(invalid);
    expect(deliverAndPersist(initialState(), accept(ballot(1), '!'))[1]).toMatchObject(invalid);
    expect(
      deliverAndPersist(initialState(), {
        ...accept(ballot(1), 'a'),
        signature: Uint8Array.of(0),
      } as Ask<string, Letter>)[1],
    ).toMatchObject(invalid);
    expect(deliverAndPersist(initialState(), accept(ballot(1), 'a'), 'y')[1]).toMatchObject(
      invalid,
    );
  });

  it('that lacks the parent cell accepts a proposal only as a whole cell', () => {
    const late = accept(ballot(2), 'b', '1.1.a', '1.2.ab');
    const [state, no] = deliverAndPersist(initialState(), late);
    expect(no).toMatchObject({ type: 'refused', because: 'lacks' });
    const cell = { version: 2, mark: '', value: 'ab' };
    const whole = { ...late, body: { kind: 'whole' as const, cell } } as Ask<string, Letter>;
    expect(deliverAndPersist(state, whole)[1]).toMatchObject({ type: 'accepted' });
    const keep = { ...late, body: { kind: 'keep' as const } } as Ask<string, Letter>;
    expect(deliverAndPersist(state, keep)[1]).toMatchObject({ because: 'lacks' });
  });

  it('freezes the register when the owner signs two values under one ballot, and replies with the proof', () => {
    const [state] = deliverAndPersist(initialState(), accept(ballot(1), 'a'));
    const [again, same] = deliverAndPersist(state, accept(ballot(1), 'a'));
    expect(same).toMatchObject({ type: 'accepted' });
    const [frozen, proof] = deliverAndPersist(again, accept(ballot(1), 'b'));
    expect(proof).toMatchObject({ type: 'frozen', proof: { digests: ['1.1.a', '1.1.b'] } });
    expect(deliverAndPersist(frozen, prepare(ballot(9)))[1]).toMatchObject({ type: 'frozen' });
    const told = {
      owner: 'x',
      epoch: 1,
      type: 'freeze' as const,
      proof: frozen.record.frozen as never,
    };
    expect(deliverAndPersist(initialState(), told)[1]).toMatchObject({ type: 'frozen' });
    const [kept, effects] = deliver(initialState(), {
      ...told,
      proof: { ...(frozen.record.frozen as object), digests: ['d', 'd'] } as never,
    });
    expect([kept.record.frozen, effects]).toEqual([undefined, []]);
  });
});

describe('an accepted cell', () => {
  it('can be accepted under a higher ballot without being sent again', () => {
    const [state] = deliverAndPersist(initialState(), accept(ballot(1), 'a'));
    const body = { kind: 'keep' as const, basis: basis('1.1.a', ballot(1)) };
    const keep = { ...accept(ballot(5, 'y'), 'a'), body };
    const [after, answer] = deliverAndPersist(state, keep as Ask<string, Letter>, 'y');
    expect(answer).toMatchObject({ type: 'accepted', ballot: ballot(5, 'y'), digest: '1.1.a' });
    expect(after.record.accepted).toMatchObject({ cell: { value: 'a' }, ballot: ballot(5, 'y') });
    const [, promise] = deliverAndPersist(after, prepare(ballot(7, 'z')), 'z');
    expect(promise).toHaveProperty('accepted.cell');
    const known = { ...prepare(ballot(8, 'z')), has: '1.1.a' } as Ask<string, Letter>;
    expect(deliverAndPersist(after, known, 'z')[1]).not.toHaveProperty('accepted.cell');
  });

  it('that is a reconfiguration makes the acceptor refuse any later cell', () => {
    const cell = { version: 3, mark: '', value: 'v', next: { epoch: 2, members: [guardian] } };
    const whole = {
      ...accept(ballot(1), 'v', '', '1.3.v'),
      body: { kind: 'whole' as const, cell },
    };
    const [stopped] = deliverAndPersist(initialState(), whole as Ask<string, Letter>);
    expect(stopped.record.accepted?.cell).toEqual(cell);
    const more = accept(ballot(2), 'w', '1.3.v', '1.4.vw');
    expect(deliverAndPersist(stopped, more)[1]).toMatchObject({ because: 'invalid' });
  });
});
