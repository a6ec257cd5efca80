// How a proposer handles refusals, timeouts, equivocation and late answers.
import { describe, expect, it } from 'vitest';
import { type Ask, type Ballot, type Cell, patience } from './index.ts';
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
  timeout,
  value,
  write,
} from './testGuardians.ts';

describe('refusals', () => {
  it('because of a missing parent cell are answered with the whole cell, to that guardian alone', () => {
    const [state, guardians] = readyProposer();
    const one = guardians.run(start(state, write('v')), 'a', 'b');
    const step = start(one.state, write('w'));
    const [lacks] = guardians.replies(step, 'c') as [Reply];
    expect(lacks).toMatchObject({ type: 'refused', because: 'lacks' });
    const whole = deliverAnswer(step.state, lacks);
    expect(sentMessages(whole)).toEqual(['c accept']);
    expect(whole.effects[0]?.message).toMatchObject({
      body: { kind: 'whole', cell: { value: 'vw' } },
    });
    expect(guardians.run(whole, 'c').state.phase).toMatchObject({ votes: { 'c/sc': {} } });
    const preparing = start(newProposer(), read).state;
    expect(deliverAnswer(preparing, lacks).effects).toEqual([]);
  });

  it('that rule out a quorum make the proposer raise its ballot, first at once and then only after a timeout', () => {
    const step = start(newProposer(), read);
    const ballot: Ballot = { counter: 1, proposer: owner, bootNonce: 'n' };
    const promised: Ballot = { counter: 7, proposer: 'y', bootNonce: 'm' };
    const no = (member: string, change: object = {}): Reply => ({
      owner,
      epoch: 1,
      guardian: { member, store: `s${member}` },
      type: 'refused',
      of: 'prepare',
      ballot,
      because: 'promised',
      promised,
      ...change,
    });
    const quiet = [
      no('a', { because: 'abstains' }),
      no('a', { because: 'invalid' }),
      no('a', { because: 'unseeded' }),
      no('a', { because: 'lacks' }),
      no('a', { of: 'accept' }),
      no('a', { ballot: promised }),
      no('a', { promised: { counter: 7, proposer: owner, bootNonce: 'n' } }),
    ];
    for (const each of quiet)
      expect(deliverAnswer(step.state, each)).toEqual({ state: step.state, effects: [] });
    const one = deliverAnswers(step, [no('a'), no('a')]);
    expect(one.effects).toEqual([]);
    expect(one.state.phase).toMatchObject({ outbid: ['a/sa'] });
    const two = deliverAnswer(one.state, no('b', { because: 'nonce' }));
    expect(sentMessages(two)).toEqual(['a prepare', 'b prepare', 'c prepare']);
    expect(two.effects[0]?.message).toMatchObject({ ballot: { counter: 8 } });
    const higher = { ballot: { counter: 8, proposer: owner, bootNonce: 'n' } };
    const older = no('c', {
      ...higher,
      promised: { counter: 9, proposer: owner, bootNonce: 'old' },
    });
    const three = deliverAnswers(two, [older, no('a', higher)]);
    expect(three).toMatchObject({ effects: [], state: { phase: { kind: 'waiting' }, highest: 9 } });
    expect(deliverAnswer(three.state, no('b', higher))).toEqual({
      state: three.state,
      effects: [],
    });
    const woken = timeout(three.state);
    expect(woken.effects[0]?.message).toMatchObject({ type: 'prepare', ballot: { counter: 10 } });
  });
});

describe('when guardians do not answer', () => {
  it('a proposer other than the owner retries a few times, and then fails with a reason', () => {
    const guardians = new Guardians();
    const step = start(newProposer('y', 'm'), read);
    let half = deliverAnswers(step, guardians.replies(step, 'a'));
    for (let count = 1; count <= patience; count += 1) {
      half = timeout(half.state);
      expect(sentMessages(half)).toEqual(['b prepare', 'c prepare']);
      expect(half.outcome).toBeUndefined();
    }
    const ended = timeout(half.state);
    const reason = 'fewer than 2 of 3 guardians of the register of x (epoch 1) answered';
    expect(ended).toMatchObject({ effects: [], outcome: { kind: 'unreachable', reason } });
    expect(timeout(ended.state)).toEqual({ state: ended.state, effects: [] });
    const waiting = { ...half.state, phase: { kind: 'waiting' as const } };
    expect(timeout(waiting).outcome).toEqual({
      kind: 'unreachable',
      reason: 'other hosts keep writing to the register of x (epoch 1)',
    });
  });

  it('the owner keeps retrying', () => {
    const guardians = new Guardians();
    const step = start(newProposer(), read);
    let half = deliverAnswers(step, guardians.replies(step, 'a'));
    for (let count = 0; count <= 2 * patience; count += 1) half = timeout(half.state);
    expect(half.outcome).toBeUndefined();
    expect(sentMessages(half)).toEqual(['b prepare', 'c prepare']);
  });

  it('a write is resent to those that have not voted, and its ballot is not kept for reuse', () => {
    const [state, guardians] = readyProposer();
    const step = start(state, write('v'));
    const half = timeout(deliverAnswers(step, guardians.replies(step, 'b')).state);
    expect(sentMessages(half)).toEqual(['a accept', 'c accept']);
    expect(half.state.standing).toBeUndefined();
    expect(value(guardians.run(half, 'c'))).toBe('v');
  });
});

describe('two different cells', () => {
  /** The promise of a guardian that accepted another cell from the owner, or from another guardian. */
  const lie = (reply: Reply, letter: string, proposer = owner): Reply => {
    const rules = rulesOf(proposer);
    const ballot: Ballot = { counter: 3, proposer, bootNonce: 'm' };
    const cell: Cell<string> = { version: 1, mark: 'm', value: letter };
    const digest = rules.digest(owner, 1, cell);
    const statement = { kind: 'proposal' as const, owner, epoch: 1, ballot, digest };
    const accepted = { ballot, digest, signature: rules.sign(statement), cell };
    const { guardian } = reply;
    const asked = (reply as Extract<Reply, { type: 'promise' }>).ballot;
    const promise = { kind: 'promise' as const, owner, epoch: 1, ballot: asked, digest, guardian };
    const signature = rulesOf(guardian.member).sign({ ...promise, accepted: ballot });
    return { ...reply, accepted, signature } as Reply;
  };

  it('that the owner signed under one ballot freeze the register, and all guardians get the proof', () => {
    const guardians = new Guardians();
    const step = start({ ...newProposer(), highest: 9 }, read);
    const [one, two] = guardians.replies(step, 'a', 'b') as [Reply, Reply];
    const half = deliverAnswer(step.state, lie(one, 'v'));
    const ended = deliverAnswer(half.state, lie(two, 'w'));
    expect(ended.outcome).toMatchObject({
      kind: 'frozen',
      proof: { digests: ['1.1.v.m', '1.1.w.m'] },
    });
    expect(sentMessages(ended)).toEqual(['a freeze', 'b freeze', 'c freeze']);
    expect(ended.state.goal).toBeUndefined();
    const [freeze] = ended.effects.map(({ message }) => message) as [
      Extract<Ask<string, string>, { type: 'freeze' }>,
    ];
    const { proof } = freeze;
    const [frozen] = guardians.replies(ended, 'a') as [Reply];
    expect(frozen).toMatchObject({ type: 'frozen', proof });
    const [state] = readyProposer();
    const other = start(state, read).state;
    expect(deliverAnswer(other, frozen).outcome).toMatchObject({ kind: 'frozen' });
    expect(deliverAnswer(other, frozen).state).not.toHaveProperty('standing');
    const forged = { ...proof, signatures: [proof.signatures[0], proof.signatures[0]] as const };
    expect(deliverAnswer(other, { ...frozen, proof: forged } as Reply)).toEqual({
      state: other,
      effects: [],
    });
  });

  it('that a guardian signed under one ballot freeze nothing, and the one that more other guardians have wins', () => {
    const four = setOf(1, 'a', 'b', 'c', 'd');
    const guardians = new Guardians(four);
    const asked = start(newProposer('d', 'm', four), read);
    const promised = deliverAnswers(asked, guardians.replies(asked, 'a', 'b', 'd')).state;
    // Two writes under the one ballot that three have promised it.
    for (const [letter, ...to] of ['wdc', 'vab'])
      guardians.replies(
        start(
          { ...promised, standing: { counter: 1, proposer: 'd', bootNonce: 'm' } },
          write(letter as string),
        ),
        ...to,
      );
    const step = start({ ...newProposer(owner, 'n', four), highest: 9 }, read);
    const half = deliverAnswers(step, guardians.replies(step, 'd', 'c', 'a'));
    expect([half.outcome, sentMessages(half)]).toEqual([undefined, []]);
    const kept = deliverAnswers(half, guardians.replies(step, 'b'));
    expect(kept.effects[0]?.message).toMatchObject({ type: 'accept', digest: '1.1.v.' });
  });

  it('under different ballots are no equivocation, and the higher ballot wins', () => {
    const guardians = new Guardians();
    const step = start({ ...newProposer(), highest: 9 }, read);
    const [one, two] = guardians.replies(step, 'a', 'b') as [Reply, Reply];
    const half = deliverAnswer(step.state, lie(one, 'v'));
    const kept = deliverAnswer(half.state, two);
    expect(kept.outcome).toBeUndefined();
    expect(sentMessages(kept)).toEqual(['a accept', 'b accept', 'c accept']);
    expect(kept.effects[0]?.message).toMatchObject({ body: { kind: 'keep' }, digest: '1.1.v.m' });
  });
});

describe('a late answer', () => {
  it('does not count as a vote for the same cell under a higher ballot', () => {
    const [state, guardians] = readyProposer();
    const step = start(state, write('v'));
    const votes = guardians.replies(step, 'a', 'b', 'c');
    const heir = start({ ...newProposer('y', 'm'), highest: 5 }, read);
    const [one] = guardians.replies(heir, 'a');
    const others = ['b', 'c'].map((member) => new Guardians().replies(heir, member)[0] as Reply);
    const kept = deliverAnswers(heir, [one as Reply, others[0] as Reply]);
    expect(kept.effects[0]?.message).toMatchObject({ body: { kind: 'keep' }, digest: '1.1.v.n/1' });
    expect(deliverAnswers(kept, votes)).toEqual({ state: kept.state, effects: [] });
  });

  it('is ignored by a proposer in another phase', () => {
    const [state, guardians] = readyProposer();
    const step = start(state, write('v'));
    const votes = guardians.replies(step, 'a', 'b', 'c');
    const reading = start({ ...newProposer(), highest: 5 }, read);
    expect(deliverAnswers(reading, votes)).toMatchObject({ state: reading.state, effects: [] });
    const promises = guardians.replies(reading, 'a', 'b', 'c');
    const writing = start(state, write('w'));
    expect(deliverAnswers(writing, promises)).toMatchObject({ state: writing.state, effects: [] });
    const enlisted: Reply = {
      owner,
      epoch: 1,
      guardian: setOf(1, 'a').members[0] as never,
      type: 'ready',
    };
    expect(deliverAnswer(writing.state, enlisted)).toEqual({ state: writing.state, effects: [] });
  });

  it("that reports a higher ballot of the proposer's own member is ignored, unless another start used it", () => {
    const step = start(newProposer(), read);
    const refused = (member: string, bootNonce: string): Reply => ({
      owner,
      epoch: 1,
      guardian: { member, store: `s${member}` },
      type: 'refused',
      of: 'prepare',
      ballot: { counter: 1, proposer: owner, bootNonce: 'n' },
      because: 'promised',
      promised: { counter: 3, proposer: owner, bootNonce },
    });
    expect(deliverAnswer(step.state, refused('a', 'n'))).toEqual({
      state: step.state,
      effects: [],
    });
    expect(deliverAnswer(step.state, refused('a', 'older')).state.phase).toMatchObject({
      outbid: ['a/sa'],
    });
  });
});
