import { describe, expect, it } from 'vitest';
import { fakeSigner } from '../../crypto/index.ts';
import type { MemberId } from '../../crypto/types.ts';
import { notForgotten } from '../../diagnostics/index.ts';
import { signOrder } from '../../entries/index.ts';
import type { Estate } from '../../estate/index.ts';
import type { Effect, Errand } from '../contract/index.ts';
import { TestCluster } from '../reducer/testCluster.ts';
import { ended, founder, granted, network, pool } from '../reducer/testEntries.ts';
import { running, type TestNode } from '../reducer/testNode.ts';
import type { RecoveryCase, Turn } from '../state/index.ts';
import { startRecovery } from './cases.ts';
import { onErrand, serve, tellAskers, tellOperators } from './serving.ts';
import { owner, told } from './testCase.ts';

const read: Errand = { want: 'read', accepted: 0 };
const forget: Errand = {
  want: 'forget',
  now: true,
  order: signOrder(network, fakeSigner(founder), 'b'),
};

/** What others are told: "d: failed: a does not keep its register" say. */
function answersIn(effects: readonly Effect[]): readonly string[] {
  return effects.flatMap((effect) => {
    if (effect.type !== 'send' || effect.message.type !== 'errandDone') return [];
    const { result } = effect.message;
    const more = 'message' in result ? `: ${result.message}` : '';
    return [`${effect.to}: ${result.outcome}${more}`];
  });
}

/** What `d` hears at once when it wants this. */
function asked(turn: Turn, of: MemberId, errand: Errand): readonly string[] {
  onErrand(turn, 'd', { type: 'errand', owner: of, errand });
  return answersIn(turn.effects);
}

/** A guardian of `b`, which is silent. */
function guardian(): TestNode {
  const cluster = new TestCluster(['a', 'b', 'c']);
  cluster.down('b');
  return cluster.of('a');
}

describe('a member that wants something of a register is told at once', () => {
  it('by a node that does not keep it, is in quarantine or has not booted, to ask another one', () => {
    const expected = ['d: failed: a is not a guardian of its register'];
    expect(asked(running().turn(), 'b', read)).toEqual(expected);
    const node = guardian();
    node.take({ type: 'wiped', pool: pool.name, prefix: '10.0.0.0/26', lost: 'notes' });
    expect(asked(node.turn(), 'b', read)).toEqual(expected);
    node.start();
    expect(asked(node.turn(), 'b', read)).toEqual(expected);
  });

  it('by its owner, how it ended, if it has', () => {
    expect(asked(running().turn(), founder, read)).toEqual([
      'd: failed: a has not left or been forgotten',
    ]);
    const answered = (estate: Partial<Estate>): readonly string[] => {
      const turn = running().turn();
      const proven = { epoch: 1, decided: told(estate) };
      const register = { ...turn.state.register, proven };
      return asked({ ...turn, state: { ...turn.state, register } }, founder, read);
    };
    expect(answered({})).toEqual(['d: failed: a has not left or been forgotten']);
    expect(answered({ sealed: true })).toEqual(['d: read']);
  });

  it('that the owner is heard, where it wants it forgotten', () => {
    const node = new TestCluster(['a', 'b', 'c']).of('a');
    const [answer] = asked(node.turn(), 'b', forget);
    expect(answer).toBe(
      `d: refused: ${notForgotten('still-running', { member: 'b', seenBy: ['a'] })}`,
    );
    // One that has ended may run on for as long as others need it.
    node.knows(ended('b'));
    const [other] = asked(node.turn(), 'b', forget);
    expect(other).toMatch(/^d: refused: b is connected right now/);
  });

  it('by a node that has left that it can forget nobody, so that another one is asked', () => {
    const turn = guardian().turn();
    const { register } = turn.state;
    const value = {
      ...register.value,
      estate: { ...register.value.estate, sealed: true as const },
    };
    const left = { ...turn, state: { ...turn.state, register: { ...register, value } } };
    expect(asked(left, 'b', forget)[0]).toBe(`d: failed: ${notForgotten('ended', {})}`);
  });
});

describe('a guardian begins to work', () => {
  it('on a read, and remembers how far the asker has accepted', () => {
    const turn = guardian().turn();
    expect(asked(turn, 'b', { want: 'read', accepted: 7 })).toEqual([]);
    expect(turn.state.recoveries.get('b')).toMatchObject({
      kind: 'lookUp',
      askers: new Map([['d', 7]]),
    });
  });

  it('on a read soon, though it is at a pause with that register', () => {
    const turn = guardian().turn();
    startRecovery(turn, 'b', 'collect', { delayMs: 60_000 });
    asked(turn, 'b', read);
    const { nowMs } = turn.env;
    expect(turn.state.recoveries.get('b')?.nextAtMs).toBe(nowMs + turn.state.tuning.registerMs);
  });

  it('on a forget, and remembers who is to be told', () => {
    const turn = guardian().turn();
    expect(asked(turn, 'b', forget)).toEqual([]);
    const { order } = forget as Extract<Errand, { want: 'forget' }>;
    const expected = { kind: 'forget', now: true, order, operators: new Set(['d']) };
    expect(turn.state.recoveries.get('b')).toMatchObject(expected);
  });

  it('without a word that nobody believes: it must not stand in the way of one that counts', () => {
    const turn = guardian().turn();
    const order = signOrder(network, fakeSigner('eve'), 'b');
    asked(turn, 'b', { want: 'forget', now: false, order });
    expect(turn.state.recoveries.get('b')?.order).toBeUndefined();
  });
});

describe('once the register was read', () => {
  /** What is done for `d`, which has accepted one grant, and what it is told. */
  function served(counter: number, to: MemberId = 'd'): readonly unknown[] {
    const node = guardian();
    const turn = node.turn();
    asked(turn, 'b', { want: 'read', accepted: 1 });
    const recovery = turn.state.recoveries.get('b') as RecoveryCase;
    const outbox = [{ to, counter, record: granted('10.0.1.0/26', to) }];
    node.knows(outbox[0]?.record as ReturnType<typeof granted>);
    const next = serve(turn, recovery, { owner: 'b', epoch: 2, decided: told({ outbox }) });
    return [next?.kind, answersIn(turn.effects), recovery.askers.size];
  }

  it('who asked is told, once', () => {
    expect(served(2)).toEqual([undefined, ['d: read'], 0]);
    expect(served(1, 'e')).toEqual([undefined, ['d: read'], 0]);
  });

  it('what the asker has taken is struck first', () => {
    expect(served(1)).toEqual(['write', [], 1]);
  });
});

describe('when the work has ended', () => {
  /** A case for these. */
  function caseOf(who: MemberId): RecoveryCase {
    const askers = new Map([[who, 0]]);
    return { owner, askers, operators: new Set([who]) } as unknown as RecoveryCase;
  }

  it('who was not told anything is told why', () => {
    const turn = running().turn();
    tellAskers(turn, caseOf('d'), 'nobody answers');
    expect(answersIn(turn.effects)).toEqual(['d: failed: nobody answers']);
  });

  it.each([
    ['done', undefined, 'd: forgotten'],
    ['refused', { message: 'it runs' }, 'd: refused: it runs'],
  ])('an operator elsewhere, or here, learns that it is %s', (outcome, problem, expected) => {
    const turn = running().turn();
    tellOperators(turn, caseOf('d'), problem, undefined);
    expect(answersIn(turn.effects)).toEqual([expected]);
    tellOperators(turn, caseOf(founder), problem, undefined);
    expect(turn.effects.at(-1)).toMatchObject({
      event: { type: 'forgotten', member: owner, outcome },
    });
  });

  it.each([
    [founder, 'this node now owns its addresses'],
    ['c', 'c now owns its addresses'],
    [undefined, 'it was already forgotten'],
  ])('the operator of this node is told who is the heir: %s', (heir, message) => {
    const turn = running().turn();
    tellOperators(turn, caseOf(founder), undefined, heir);
    expect(turn.effects).toMatchObject([{ event: { message } }]);
  });
});
