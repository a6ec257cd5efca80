// The numbered cases of handleRequest.ts, and that each is tried before the next one.
import { describe, expect, it } from 'vitest';
import { handleRequest } from './handleRequest.ts';
import { type AcceptorRecord, type Ask, longestLeap, nextBallot } from './index.ts';
import {
  accept,
  ballot,
  basis,
  initialState,
  type Letter,
  prepare,
  rules,
} from './testAcceptor.ts';

type Message = Ask<string, Letter>;
type Kept = AcceptorRecord<string, Letter>;

/** Returns the record after a message from `from`, and the answer, such as "promise" or "refused promised". */
function judged(
  record: Kept,
  message: Message,
  { from = 'x', isBusy = false } = {},
): readonly [Kept, string | undefined] {
  const judgement = handleRequest(rules, record, from, message, () => isBusy);
  const { answer } = judgement;
  const because = answer?.type === 'refused' ? ` ${answer.because}` : '';
  return [judgement.record, answer && `${answer.type}${because}`];
}

const fresh = initialState().record;
const forged = { signature: Uint8Array.of(0) };
/** It has accepted `a` under the first ballot of the owner. */
const [taken] = judged(fresh, accept(ballot(1), 'a'));
const [frozen] = judged(taken, accept(ballot(1), 'b'));

describe('case 1: an acceptor', () => {
  it.each<[string, Message]>([
    ['a prepare', prepare(ballot(9))],
    ['an accept', accept(ballot(9), 'b', '1.1.a', '1.2.ab')],
    ['an unsigned accept', { ...accept(ballot(1), 'a'), ...forged } as Message],
  ])(
    'of a frozen register answers %s with the proof, even if it has stopped voting',
    (_what, message) => {
      expect(judged({ ...frozen, abstains: 'a copy' }, message)).toMatchObject([{}, 'frozen']);
    },
  );

  it('that has stopped voting refuses a prepare, although it has a value', () => {
    const [after, answer] = judged({ ...taken, abstains: 'a copy' }, prepare(ballot(9)));
    expect([after.promised, answer]).toEqual([taken.promised, 'refused abstains']);
  });

  it('that was never seeded refuses a prepare', () => {
    const { accepted: _, ...empty } = fresh;
    expect(judged(empty, prepare(ballot(1)))).toEqual([empty, 'refused unseeded']);
  });
});

describe('case 2: a proposal', () => {
  it('whose sender is not its proposer is invalid', () => {
    expect(judged(fresh, accept(ballot(1), 'a'), { from: 'y' })).toEqual([
      fresh,
      'refused invalid',
    ]);
  });

  it('that its proposer did not sign is invalid, and does not freeze the register', () => {
    const message = { ...accept(ballot(1), 'b'), ...forged } as Message;
    expect(judged(taken, message)).toEqual([taken, 'refused invalid']);
  });
});

describe('case 3: under the ballot that was accepted last', () => {
  it('the same cell is acknowledged again, though a higher ballot is promised by now', () => {
    const [promised] = judged(taken, prepare(ballot(7, 'y')), { from: 'y' });
    expect(judged(promised, accept(ballot(1), 'a'))).toEqual([promised, 'accepted']);
  });

  it('another cell of the owner freezes the register', () => {
    expect(frozen.frozen).toMatchObject({ ballot: ballot(1), digests: ['1.1.a', '1.1.b'] });
  });

  it('another cell from a guardian is refused, and does not freeze the register', () => {
    const of = (letter: string): Message => {
      const message = accept(ballot(2, 'y'), letter, '1.1.a', `1.2.a${letter}`);
      const body = { ...(message as { body: object }).body, basis: basis('1.1.a', ballot(1)) };
      return { ...message, body } as Message;
    };
    const [held, answer] = judged(taken, of('b'), { from: 'y' });
    expect(answer).toBe('accepted');
    expect(judged(held, of('c'), { from: 'y' })).toEqual([held, 'refused invalid']);
  });
});

describe('a proof of two cells under one ballot', () => {
  const signature = Uint8Array.of(1);
  const freeze = (proposer: string): Message => {
    const digests = ['1.1.a', '1.1.b'] as const;
    const signatures = [signature, signature] as const;
    const proof = { ballot: ballot(1, proposer), digests, signatures };
    return { owner: 'x', epoch: 1, type: 'freeze', proof } as Message;
  };

  it('freezes the register only if the owner signed them', () => {
    expect(judged(fresh, freeze('x'))[1]).toBe('frozen');
    expect(judged(fresh, freeze('y'))).toEqual([fresh, undefined]);
  });
});

describe('case 4: a ballot', () => {
  const [promised] = judged(fresh, prepare(ballot(5)));

  it.each<[string, Message]>([
    ['a prepare', prepare(ballot(4))],
    ['an accept', accept(ballot(4), 'a')],
  ])(
    'below the promised one is refused in %s, before the check for another start',
    (_what, message) => {
      expect(judged(promised, message, { isBusy: true })).toEqual([promised, 'refused promised']);
    },
  );

  it('too far above the promised one is refused, and raises the promise by the largest allowed jump', () => {
    const [after, answer] = judged(promised, prepare(ballot(2 * longestLeap)));
    expect([after.promised.counter, answer]).toEqual([5 + longestLeap, 'refused invalid']);
  });
});

describe('case 5: while the acceptor is in contact with another start of the owner', () => {
  it.each<[string, Message]>([
    ['prepare', prepare(ballot(1))],
    ['accept', accept(ballot(1), 'a')],
  ])('it refuses the %s of a new start, and changes nothing', (_what, message) => {
    expect(judged(fresh, message, { isBusy: true })).toEqual([fresh, 'refused nonce']);
  });
});

describe('case 6: otherwise', () => {
  it('a prepare gets a promise', () => {
    const [after, answer] = judged(fresh, prepare(ballot(3)));
    expect([after.promised, answer]).toEqual([ballot(3), 'promise']);
  });

  it("a proposal is accepted, with a promise for its proposer's next ballot", () => {
    expect(taken.accepted).toMatchObject({ digest: '1.1.a' });
    expect(taken.accepted?.cell).toStrictEqual({ version: 1, mark: '', value: 'a' });
    expect(taken.promised).toEqual(nextBallot(ballot(1)));
  });

  it("a guardian's proposal is accepted only if guardians may make that change and it keeps the owner's mark", () => {
    const by = (letter: string, mark = ''): string | undefined => {
      const message = accept(ballot(2, 'y'), letter) as Extract<Message, { type: 'accept' }>;
      const body = { ...message.body, step: { changes: [{ letter }], mark } };
      return judged(fresh, { ...message, body } as Message, { from: 'y' })[1];
    };
    expect([by('a'), by('A'), by('a', 'n/2')]).toEqual([
      'accepted',
      'refused invalid',
      'refused invalid',
    ]);
    expect(judged(fresh, accept(ballot(2), 'A'))[1]).toBe('accepted');
  });

  it.each<[string, Message, string]>([
    ['does not produce its digest', accept(ballot(1), 'a', '1.0.', '1.1.b'), 'invalid'],
    ['does not apply', accept(ballot(1), '!'), 'invalid'],
    [
      'builds on a cell that the acceptor lacks',
      accept(ballot(1), 'b', '1.1.a', '1.2.ab'),
      'lacks',
    ],
  ])('a proposal is refused if its change %s', (_what, message, because) => {
    expect(judged(fresh, message)).toEqual([fresh, `refused ${because}`]);
  });
});
