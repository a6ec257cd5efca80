import { describe, expect, it } from 'vitest';
import { fakeSigner } from '../../crypto/index.ts';
import type { MemberId } from '../../crypto/types.ts';
import { forgetRefusalText } from '../../diagnostics/index.ts';
import { signOrder } from '../../entries/index.ts';
import type { Estate } from '../../estate/index.ts';
import type { Effect, Errand } from '../contract/index.ts';
import { TestCluster } from '../reducer/testCluster.ts';
import { founder, grantRecord, network, pool, sealProof } from '../reducer/testEntries.ts';
import { bootedNode, type TestNode } from '../reducer/testNode.ts';
import type { RecoveryCase, Turn } from '../state/index.ts';
import { startRecovery } from './cases.ts';
import {
  answerReadRequests,
  failReadRequests,
  notifyOperators,
  onForwardedRequest,
} from './serving.ts';
import { decidedCell, owner } from './testCase.ts';

const read: Errand = { want: 'read', accepted: 0 };
const forget: Errand = {
  want: 'forget',
  now: true,
  order: signOrder(network, fakeSigner(founder), 'b'),
};

/** The replies to forwarded requests, such as "d: failed: a is not a guardian of its register". */
function answersIn(effects: readonly Effect[]): readonly string[] {
  return effects.flatMap((effect) => {
    if (effect.type !== 'send' || effect.message.type !== 'errandDone') return [];
    const { result } = effect.message;
    const more = 'message' in result ? `: ${result.message}` : '';
    return [`${effect.to}: ${result.outcome}${more}`];
  });
}

/** The immediate replies to this forwarded request of `d`. */
function asked(turn: Turn, of: MemberId, forwarded: Errand): readonly string[] {
  onForwardedRequest(turn, 'd', { type: 'errand', owner: of, errand: forwarded });
  return answersIn(turn.effects);
}

/** A guardian of `b`, which is silent. */
function guardian(): TestNode {
  const cluster = new TestCluster(['a', 'b', 'c']);
  cluster.down('b');
  return cluster.node('a');
}

describe('a forwarded request', () => {
  it('fails at once on a node that is not a guardian, is quarantined or has not booted', () => {
    const expected = ['d: failed: a is not a guardian of its register'];
    expect(asked(bootedNode().turn(), 'b', read)).toEqual(expected);
    const node = guardian();
    node.applyRaw({ type: 'wiped', pool: pool.name, prefix: '10.0.0.0/26', lost: 'notes' });
    expect(asked(node.turn(), 'b', read)).toEqual(expected);
    node.start();
    expect(asked(node.turn(), 'b', read)).toEqual(expected);
  });

  it('to read a register is served by its owner only if the register is sealed', () => {
    expect(asked(bootedNode().turn(), founder, read)).toEqual([
      'd: failed: a has not left or been forgotten',
    ]);
    const answered = (estate: Partial<Estate>): readonly string[] => {
      const turn = bootedNode().turn();
      const proven = { epoch: 1, decided: decidedCell(estate) };
      const register = { ...turn.state.register, proven };
      return asked({ ...turn, state: { ...turn.state, register } }, founder, read);
    };
    expect(answered({})).toEqual(['d: failed: a has not left or been forgotten']);
    expect(answered({ sealed: true })).toEqual(['d: read']);
  });

  it('to forget a member is refused at once by a guardian in contact with that member', () => {
    const node = new TestCluster(['a', 'b', 'c']).node('a');
    const [answer] = asked(node.turn(), 'b', forget);
    expect(answer).toBe(
      `d: refused: ${forgetRefusalText('still-running', { member: 'b', seenBy: ['a'] })}`,
    );
    // A departed member may keep running while others need it as a guardian.
    node.preload(sealProof('b'));
    const [other] = asked(node.turn(), 'b', forget);
    expect(other).toMatch(/^d: refused: b is connected right now/);
  });

  it('to forget a member fails at once on a node that has left, so that the sender tries another', () => {
    const turn = guardian().turn();
    const { register } = turn.state;
    const value = {
      ...register.value,
      estate: { ...register.value.estate, sealed: true as const },
    };
    const left = { ...turn, state: { ...turn.state, register: { ...register, value } } };
    expect(asked(left, 'b', forget)[0]).toBe(`d: failed: ${forgetRefusalText('ended', {})}`);
  });
});

describe('a guardian that gets a forwarded request', () => {
  it("to read a register opens a recovery case, and records the requester's grant counter", () => {
    const turn = guardian().turn();
    expect(asked(turn, 'b', { want: 'read', accepted: 7 })).toEqual([]);
    expect(turn.state.recoveries.get('b')).toMatchObject({
      kind: 'lookUp',
      askers: new Map([['d', 7]]),
    });
  });

  it('to read a register shortens the pause of its existing recovery case', () => {
    const turn = guardian().turn();
    startRecovery(turn, 'b', 'collect', { delayMs: 60_000 });
    asked(turn, 'b', read);
    const { nowMs } = turn.env;
    expect(turn.state.recoveries.get('b')?.nextAtMs).toBe(nowMs + turn.state.tuning.registerMs);
  });

  it('to forget a member opens a recovery case, and records which node awaits the result', () => {
    const turn = guardian().turn();
    expect(asked(turn, 'b', forget)).toEqual([]);
    const { order } = forget as Extract<Errand, { want: 'forget' }>;
    const expected = { kind: 'forget', now: true, order, operators: new Set(['d']) };
    expect(turn.state.recoveries.get('b')).toMatchObject(expected);
  });

  it('to forget a member discards an unauthorized order, so that it cannot displace a valid one', () => {
    const turn = guardian().turn();
    const order = signOrder(network, fakeSigner('eve'), 'b');
    asked(turn, 'b', { want: 'forget', now: false, order });
    expect(turn.state.recoveries.get('b')?.order).toBeUndefined();
  });
});

describe('a guardian that has read a register for a forwarded request', () => {
  /** The next step and the replies for `d`, which has accepted one grant. */
  function served(counter: number, to: MemberId = 'd'): readonly unknown[] {
    const node = guardian();
    const turn = node.turn();
    asked(turn, 'b', { want: 'read', accepted: 1 });
    const recovery = turn.state.recoveries.get('b') as RecoveryCase;
    const outbox = [{ to, counter, record: grantRecord('10.0.1.0/26', to) }];
    node.preload(outbox[0]?.record as ReturnType<typeof grantRecord>);
    const next = answerReadRequests(turn, recovery, {
      owner: 'b',
      epoch: 2,
      decided: decidedCell({ outbox }),
    });
    return [next?.kind, answersIn(turn.effects), recovery.askers.size];
  }

  it('answers the requester once', () => {
    expect(served(2)).toEqual([undefined, ['d: read'], 0]);
    expect(served(1, 'e')).toEqual([undefined, ['d: read'], 0]);
  });

  it('first removes the grants that the requester has accepted from the outbox', () => {
    expect(served(1)).toEqual(['write', [], 1]);
  });
});

describe('when a recovery case ends', () => {
  /** A case with this member as requester and operator. */
  function caseOf(who: MemberId): RecoveryCase {
    const requesters = new Map([[who, 0]]);
    return { owner, askers: requesters, operators: new Set([who]) } as unknown as RecoveryCase;
  }

  it('a requester that still awaits an answer gets the reason for the failure', () => {
    const turn = bootedNode().turn();
    failReadRequests(turn, caseOf('d'), 'nobody answers');
    expect(answersIn(turn.effects)).toEqual(['d: failed: nobody answers']);
  });

  it.each([
    ['done', undefined, 'd: forgotten'],
    ['refused', { message: 'it runs' }, 'd: refused: it runs'],
  ])('a local or remote operator is told that the forget is %s', (outcome, problem, expected) => {
    const turn = bootedNode().turn();
    notifyOperators(turn, caseOf('d'), problem, undefined);
    expect(answersIn(turn.effects)).toEqual([expected]);
    notifyOperators(turn, caseOf(founder), problem, undefined);
    expect(turn.effects.at(-1)).toMatchObject({
      event: { type: 'forgotten', member: owner, outcome },
    });
  });

  it.each([
    [founder, 'this host now owns its addresses'],
    ['c', 'c now owns its addresses'],
    [undefined, 'it was already forgotten'],
  ])('the local operator is told which member is the heir: %s', (heir, message) => {
    const turn = bootedNode().turn();
    notifyOperators(turn, caseOf(founder), undefined, heir);
    expect(turn.effects).toMatchObject([{ event: { message } }]);
  });
});
