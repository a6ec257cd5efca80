import { isDeepStrictEqual } from 'node:util';
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { findViolation } from './checker.ts';
import type { Bindings, Completed, History, Unconfirmed } from './history.ts';

/** Parses calls such as `1-2 allocate a x` and `3-4 list a=x`. In `1-? allocate a x`, the outcome is unknown and `x` is requested. */
function parse(text: string): History {
  const completed: Completed[] = [];
  const unconfirmed: Unconfirmed[] = [];
  for (const line of text.split('; ')) {
    const [times = '', method, ...words] = line.trim().split(/ +/);
    const [start = 0, end = 0] = times.split('-').map(Number);
    const [name, address] = words;
    if (Number.isNaN(end)) {
      unconfirmed.push({ method, name, requested: address, start } as Unconfirmed);
    } else if (method === 'list') {
      const bindings = Object.fromEntries(words.map((word) => word.split('=')));
      completed.push({ method, bindings, start, end });
    } else {
      completed.push({ method, name, address, start, end } as Completed);
    }
  }
  return { completed, unconfirmed };
}

test.each([
  ['a repeated allocation', '1-2 allocate a x; 3-4 allocate a x; 5-6 list a=x'],
  ['reuse after a release', '1-2 allocate a x; 3-4 release a x; 5-6 allocate b x'],
  ['reuse during a release', '1-2 allocate a x; 3-9 release a x; 5-6 allocate b x'],
  ['a slow read of an old value', '1-2 allocate a x; 3-9 lookup a x; 4-5 release a x'],
  ['calls that share an instant', '1-2 allocate a x; 2-3 lookup a'],
  ['an unconfirmed change that is lost', '1-? allocate a; 2-3 list'],
  ['an unconfirmed change that is late', '1-? allocate a; 2-3 lookup a; 4-5 lookup a x'],
  ['reuse after an unconfirmed release', '1-2 allocate a x; 3-? release a; 4-5 allocate b x'],
  [
    'two unconfirmed allocations',
    '1-? allocate a; 2-? allocate a x; 3-4 release a x; 5-6 lookup a y',
  ],
  [
    'an unconfirmed change that is needed later',
    '1-? allocate a; 2-3 lookup a x; 2-4 allocate a x; 5-6 release a x; 7-8 lookup a y',
  ],
])('accepts %s', (_, text) => {
  expect(findViolation(parse(text))).toBeUndefined();
});

test.each([
  ['two addresses for a name', '1-3 allocate a x; 2-4 allocate a y'],
  ['two names for an address', '1-3 allocate a x; 2-4 allocate b x'],
  ['a stale lookup', '1-2 allocate a x; 3-4 release a x; 5-6 lookup a x'],
  ['a lost allocation', '1-2 allocate a x; 3-4 list'],
  ['a release that frees nothing', '1-2 allocate a x; 3-4 release a'],
  ['two releases of one allocation', '1-2 allocate a x; 3-5 release a x; 4-6 release a x'],
  ['a read that goes back', '1-9 allocate a x; 2-3 lookup a x; 4-5 lookup a'],
  ['a list that is no snapshot', '2-3 allocate a x; 4-5 allocate b y; 1-6 list b=y'],
  [
    'an address that is listed twice',
    '1-2 allocate a x; 3-? release a; 3-? allocate b; 4-5 list a=x b=x',
  ],
  ['an unconfirmed change before its start', '3-? allocate a; 1-2 lookup a x'],
  ['an unconfirmed change that applies twice', '1-? allocate a; 2-3 release a x; 4-5 lookup a y'],
  ['an unconfirmed change that is undone', '1-? allocate a; 2-3 lookup a x; 4-5 lookup a'],
  [
    'an unconfirmed allocation of a held address',
    '1-2 allocate a x; 3-? allocate b; 4-5 lookup b x',
  ],
  ['another address than the requested one', '1-? allocate a x; 2-3 lookup a y'],
])('rejects %s, and names the call', (_, text) => {
  const history = parse(text);
  expect(findViolation(history)?.call).toBe(history.completed.at(-1));
});

const addresses = ['x', 'y'];

/** Returns every state that can follow the call. It shares no code with the checker's model. */
function outcomes(held: Bindings, call: Completed | Unconfirmed): readonly Bindings[] {
  if (call.method === 'list') return isDeepStrictEqual(held, call.bindings) ? [held] : [];
  const { [call.name]: own, ...others } = held;
  if (call.method === 'allocate') {
    const wanted = 'end' in call ? call.address : call.requested;
    const free = addresses.filter((address) => !Object.values(held).includes(address));
    return (own === undefined ? free : [own])
      .filter((address) => wanted === undefined || address === wanted)
      .map((address) => ({ ...others, [call.name]: address }));
  }
  if ('end' in call && call.address !== own) return [];
  return [call.method === 'release' ? others : held];
}

function hasValidOrder(held: Bindings, calls: readonly (Completed | Unconfirmed)[]): boolean {
  const ends = calls.flatMap((call) => ('end' in call ? [call.end] : []));
  if (ends.length === 0) return true;
  return calls.some(
    (call, at) =>
      call.start <= Math.min(...ends) &&
      outcomes(held, call).some((next) => hasValidOrder(next, calls.toSpliced(at, 1))),
  );
}

test('agrees with a search through all orders', () => {
  const oneOf = fc.constantFrom<string[]>;
  const times = fc.tuple(fc.nat(8), fc.nat(4)).map(([start, span]) => `${start}-${start + span}`);
  const open = fc.nat(6).map((start) => `${start}-?`);
  const [name, addressOrNone] = [oneOf('a', 'b'), oneOf('', ...addresses)];
  const line = fc
    .oneof(
      fc.tuple(times, oneOf('allocate'), name, oneOf(...addresses)),
      fc.tuple(times, oneOf('lookup', 'release'), name, addressOrNone),
      fc.tuple(times, oneOf('list'), oneOf('', 'a=x', 'a=y'), oneOf('', 'b=x', 'b=y')),
      fc.tuple(open, oneOf('allocate'), name, addressOrNone),
      fc.tuple(open, oneOf('release'), name),
    )
    .map((words) => words.join(' '));
  const verdicts = { valid: 0, invalid: 0 };
  const agrees = fc.property(fc.array(line, { minLength: 4, maxLength: 8 }), (lines) => {
    const history = parse(lines.join('; '));
    const isValid = hasValidOrder({}, [...history.completed, ...history.unconfirmed]);
    verdicts[isValid ? 'valid' : 'invalid']++;
    return isValid === (findViolation(history) === undefined);
  });
  fc.assert(agrees, { numRuns: 5000 });
  expect(Math.min(verdicts.valid, verdicts.invalid)).toBeGreaterThan(500);
});
