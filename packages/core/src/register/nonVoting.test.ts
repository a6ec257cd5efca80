// When an acceptor refuses to vote: before it is seeded, after a suspected rollback, and while it is in contact with another start.
import { describe, expect, it } from 'vitest';
import {
  type Ask,
  acceptorStep,
  enlistedRecord,
  openAcceptor,
  seedBallot,
  silentHeartbeats,
} from './index.ts';
import {
  accept,
  ballot,
  deliver,
  deliverAndPersist,
  guardian,
  initialState,
  type Letter,
  prepare,
  rules,
  type State,
  step,
} from './testAcceptor.ts';

describe('an acceptor', () => {
  const set = { epoch: 2, members: [guardian] };
  const previous = { epoch: 1, members: [{ member: 'x', store: 'o' }] };
  const fresh = (): State => openAcceptor(enlistedRecord('x', guardian, set, previous));
  const enlist: Ask<string, Letter> = { owner: 'x', epoch: 2, type: 'enlist', set, previous };
  const stop = { version: 4, mark: '', value: 'v', next: set };
  const vote = { guardian: { member: 'x', store: 'o' }, signature: Uint8Array.of(1) };
  const seed = { from: previous, stop, ballot: ballot(7), votes: [vote] };
  const sow: Ask<string, Letter> = { owner: 'x', epoch: 2, type: 'seed', seed };

  it('makes no promise before it is seeded, and stores its enlistment before it confirms it', () => {
    expect(deliverAndPersist(fresh(), prepare(ballot(1)))[1]).toMatchObject({
      because: 'unseeded',
    });
    expect(deliverAndPersist(fresh(), sow)[1]).toMatchObject({ because: 'invalid' });
    expect(deliver(fresh(), enlist)[1]).toMatchObject([
      { type: 'persist', record: { ready: true } },
    ]);
    const [ready] = deliverAndPersist(fresh(), enlist);
    const [seeded, answer] = deliverAndPersist(ready, sow);
    expect(answer).toMatchObject({ type: 'seeded' });
    expect(seeded.record.accepted).toMatchObject({ ballot: { counter: 0 }, cell: { version: 5 } });
    // Ballot counters continue from that of the reconfiguration.
    expect(seeded.record.promised).toEqual({ ...seedBallot, counter: 7 });
    expect(deliverAndPersist(seeded, { ...sow })[0].record).toBe(seeded.record);
  });

  it('refuses a seed without a quorum of the previous guardians, or for another set or epoch', () => {
    const [ready] = deliverAndPersist(fresh(), enlist);
    const bad = [
      { ...seed, votes: [] },
      { ...seed, votes: [{ ...vote, signature: Uint8Array.of(0) }] },
      { ...seed, votes: [{ ...vote, guardian: { member: 'x', store: 'new disk' } }] },
      { ...seed, from: set },
      { ...seed, stop: { version: 4, mark: '', value: 'v' } },
      { ...seed, stop: { ...stop, next: { epoch: 3, members: [guardian] } } },
      {
        ...seed,
        stop: { ...stop, next: { epoch: 2, members: [{ ...guardian, store: 'other' }] } },
      },
    ];
    for (const each of bad) {
      const [after, answer] = deliverAndPersist(ready, { ...sow, seed: each } as Ask<
        string,
        Letter
      >);
      expect(answer).toMatchObject({ because: 'invalid' });
      expect(after.record.accepted).toBeUndefined();
    }
  });

  it('refuses a seed whose value exceeds the size limit', () => {
    const [ready] = deliverAndPersist(fresh(), enlist);
    const strict = { ...rules, isTooLarge: (value: string) => value.length > 0 };
    const { effects } = acceptorStep(strict, ready, { type: 'ask', from: 'x', ask: sow });
    expect(effects).toMatchObject([{ message: { of: 'seed', because: 'invalid' } }]);
  });

  it('confirms an enlistment only for the epoch that follows its recorded previous guardians', () => {
    const [ready] = deliverAndPersist(fresh(), enlist);
    expect(deliverAndPersist(ready, { ...enlist })[1]).toMatchObject({ type: 'ready' });
    expect(
      deliverAndPersist(ready, { ...enlist, previous: set } as Ask<string, Letter>)[1],
    ).toMatchObject({
      because: 'invalid',
    });
    const skipped = openAcceptor<string, Letter>(
      enlistedRecord('x', guardian, { ...set, epoch: 3 }, previous),
    );
    expect(deliverAndPersist(skipped, { ...enlist, epoch: 3 })[1]).toMatchObject({
      because: 'invalid',
    });
  });

  it('that suspects a rollback while idle stores at once that it has stopped voting', () => {
    const [, effects] = step(initialState(), { type: 'suspect', reason: 'a copy' });
    expect(effects).toMatchObject([{ type: 'persist', record: { abstains: 'a copy' } }]);
  });

  it('stops voting permanently once it suspects a rollback, and withholds the reply for a write in progress', () => {
    const [storing] = deliver(initialState(), prepare(ballot(1)));
    let [state, effects] = step(storing, { type: 'suspect', reason: 'older than others saw' });
    expect(effects).toEqual([]);
    [state, effects] = step(state, { type: 'persisted' });
    expect(effects).toMatchObject([
      { type: 'persist', record: { abstains: 'older than others saw' } },
    ]);
    [state, effects] = step(state, { type: 'persistFailed' });
    expect(effects).toEqual([]);
    [state, effects] = deliver(state, prepare(ballot(2)));
    expect(effects).toMatchObject([
      { type: 'persist', record: { abstains: 'older than others saw' } },
    ]);
    [state, effects] = step(state, { type: 'persisted' });
    expect(effects).toMatchObject([{ message: { because: 'abstains' } }]);
    expect(deliverAndPersist(state, accept(ballot(3), 'a'))[1]).toMatchObject({
      because: 'abstains',
    });
    expect(deliverAndPersist(state, { ...enlist, epoch: 1 })[1]).toMatchObject({
      because: 'abstains',
    });
  });

  it('accepts a new start of the owner once the old one has stopped or been silent for three heartbeats', () => {
    const restarted = prepare(ballot(9, 'x', 'n2'));
    let [state] = step(initialState(), { type: 'heard', bootNonce: 'n' });
    for (let beat = 0; beat < silentHeartbeats; beat += 1) {
      expect(deliverAndPersist(state, restarted)[1]).toMatchObject({ because: 'nonce' });
      expect(deliverAndPersist(state, prepare(ballot(9, 'h')), 'h')[1]).toMatchObject({
        type: 'promise',
      });
      [state] = step(state, { type: 'heard', bootNonce: 'n2' });
      [state] = step(state, { type: 'heartbeat' });
    }
    expect(deliverAndPersist(state, restarted)[1]).toMatchObject({ type: 'promise' });
    [state] = step(initialState(), { type: 'heard', bootNonce: 'n' });
    [state] = step(state, { type: 'left', bootNonce: 'n' });
    expect(deliverAndPersist(state, restarted)[1]).toMatchObject({ type: 'promise' });
  });
});

describe('an acceptor in contact with one start of the owner', () => {
  const restarted = ballot(9, 'x', 'n2');
  const alive = (): State => step(initialState(), { type: 'heard', bootNonce: 'n' })[0];

  it('refuses prepares and accepts from another start, but not from other proposers', () => {
    const refusal = { type: 'refused', because: 'nonce' };
    expect(deliverAndPersist(alive(), prepare(restarted))[1]).toMatchObject(refusal);
    expect(deliverAndPersist(alive(), accept(restarted, 'a'))[1]).toMatchObject(refusal);
    expect(deliverAndPersist(alive(), accept(ballot(9), 'a'))[1]).toMatchObject({
      type: 'accepted',
    });
    expect(deliverAndPersist(alive(), accept(ballot(9, 'h', 'k'), 'a'), 'h')[1]).toMatchObject({
      type: 'accepted',
    });
  });

  it('ignores other starts until that one has been silent for three heartbeats', () => {
    const [other] = step(alive(), { type: 'left', bootNonce: 'n2' });
    expect(deliverAndPersist(other, prepare(restarted))[1]).toMatchObject({ because: 'nonce' });
    const [left] = step(initialState(), { type: 'left', bootNonce: 'n' });
    expect(left).toEqual(initialState());
    expect(step(initialState(), { type: 'heartbeat' })[0]).toEqual(initialState());
    let [again] = step(alive(), { type: 'heartbeat' });
    [again] = step(again, { type: 'heard', bootNonce: 'n' });
    expect(again.heard).toEqual({ bootNonce: 'n', silent: 0 });
    for (let beat = 0; beat < silentHeartbeats; beat += 1) {
      [again] = step(again, { type: 'heartbeat' });
    }
    [again] = step(again, { type: 'heard', bootNonce: 'n2' });
    expect(again.heard).toEqual({ bootNonce: 'n2', silent: 0 });
  });
});

it('a seed is refused by a guardian that has stopped voting, and if it skips an epoch', () => {
  const previous = { epoch: 1, members: [{ member: 'x', store: 'o' }] };
  const set = { epoch: 3, members: [guardian] };
  const record = { ...enlistedRecord<string, Letter>('x', guardian, set, previous), ready: true };
  const vote = { guardian: { member: 'x', store: 'o' }, signature: Uint8Array.of(1) };
  const stop = { version: 4, mark: '', value: 'v', next: set };
  const seed = { from: previous, stop, ballot: ballot(7), votes: [vote] };
  const sow: Ask<string, Letter> = { owner: 'x', epoch: 3, type: 'seed', seed };
  const between = { ...seed, stop: { ...stop, next: { ...set, epoch: 2 } } };
  for (const ask of [sow, { ...sow, seed: between } as Ask<string, Letter>]) {
    expect(deliverAndPersist(openAcceptor(record), ask)[1]).toMatchObject({ because: 'invalid' });
  }
  const silent = openAcceptor<string, Letter>({ ...record, abstains: 'rolled back' });
  expect(deliverAndPersist(silent, sow)[1]).toMatchObject({ of: 'seed', because: 'abstains' });
});
