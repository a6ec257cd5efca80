import { expect, it } from 'vitest';
import { fakeSigner } from '../crypto/index.ts';
import type { MemberId } from '../crypto/types.ts';
import { signRuling } from '../entries/clusterEntry.ts';
import type { RulingBody } from '../entries/types.ts';
import { Rulings } from './resolutions.ts';

const network = `sha256:${'0'.repeat(64)}`;

function ruling(sequence: number, stands: string, ...yields: readonly MemberId[]): RulingBody {
  return { network, sequence, stands: [...stands], yields };
}

function signed(rulings: Rulings, body: RulingBody, ...writers: readonly MemberId[]): void {
  for (const writer of writers) rulings.add(signRuling(fakeSigner(writer), body));
}

it('a dispute resolution takes effect once an authority and all yielding members have signed it, in any order', () => {
  const body = ruling(1, 'ab', 'bob', 'cid');
  for (const order of [
    ['A', 'bob', 'cid'],
    ['cid', 'bob', 'A'],
  ]) {
    const rulings = new Rulings({ current: ['A'] });
    signed(rulings, body, ...order.slice(0, 2));
    expect(rulings.standing).toEqual([]);
    if (order[0] === 'A') expect(rulings.waiting).toMatchObject([{ missing: ['cid'] }]);
    signed(rulings, body, ...order.slice(2));
    expect(rulings.standing).toEqual(['a', 'b']);
    expect(rulings.waiting).toEqual([]);
  }
});

it('a dispute resolution counts only while one of its signers is an authority', () => {
  const authorities = { current: ['A'] };
  const rulings = new Rulings(authorities);
  signed(rulings, ruling(1, 'a'), 'bob', 'B');
  expect([rulings.standing, rulings.nextSequence()]).toEqual([[], 1]);
  authorities.current = ['A', 'B'];
  expect([rulings.standing, rulings.nextSequence()]).toEqual([['a'], 2]);
  expect(rulings.saidBy('B')).toEqual([ruling(1, 'a')]);
  signed(rulings, ruling(1, 'a'), 'A');
  expect(rulings.saidBy('B')).toEqual([]);
  authorities.current = ['A'];
  expect(rulings.standing).toEqual(['a']);
});

it('dispute resolutions apply in sequence, and one that others have made redundant awaits no signatures', () => {
  const rulings = new Rulings({ current: ['A'] });
  signed(rulings, ruling(2, 'b'), 'A');
  signed(rulings, ruling(1, 'bc', 'gone'), 'A');
  expect(rulings.standing).toEqual(['b']);
  expect(rulings.waiting).toMatchObject([{ missing: ['gone'] }]);
  const before = rulings.standing;
  signed(rulings, ruling(3, 'z', 'x'), 'A');
  expect(rulings.standing).toBe(before);
  signed(rulings, ruling(2, 'c'), 'A');
  expect(rulings.standing).toEqual(['b', 'c']);
  expect(rulings.waiting).toMatchObject([{ body: { sequence: 3 } }]);
});
