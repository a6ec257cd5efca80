import { isDeepStrictEqual } from 'node:util';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { findViolation } from './checker.ts';
import type { Binding, CompletedCall, History, UnconfirmedChange } from './history.ts';

/**
 * Parses calls such as `1-2 allocate a x` and `3-4 list a=x`. A result is `ADDRESS/VALUE/REVISION`, or its beginning.
 * In `1-? allocate a x`, the outcome is unknown and `x` is requested; with `1-?2`, the caller gave up at 2. Other fields are `KEY=VALUE`.
 */
function parse(text: string): History {
  const completed: CompletedCall[] = [];
  const unconfirmed: UnconfirmedChange[] = [];
  for (const line of text.split('; ')) {
    const [times = '', method, ...words] = line.trim().split(/ +/);
    const [start = 0, end = 0] = times.split(/-\??/).map((time) => Number(time || Infinity));
    const [name, result] = words.filter((word) => !word.includes('='));
    const pairs = words.filter((word) => word.includes('=')).map((word) => word.split('='));
    const fields = Object.fromEntries(pairs.map(([key, value]) => [key, Number(value) || value]));
    if (times.includes('?')) {
      unconfirmed.push({ method, name, requested: result, ...fields, start, abandoned: end });
    } else if (method === 'list') {
      const bindings = Object.fromEntries(pairs.map(([key, value]) => [key, parseHeld(value)]));
      completed.push({ method, bindings, start, end });
    } else {
      completed.push({ method, name, held: parseHeld(result), ...fields, start, end });
    }
  }
  return { completed, unconfirmed };
}

function parseHeld(text = ''): Binding | undefined {
  const [address, value, revision = 0] = text.split('/');
  return address ? { address, value, revision: Number(revision) } : undefined;
}

const created = '1-2 allocate a x/v/1 value=v';
const renewed = `${created}; 3-4 update a x/w/2 value=w`;
const renaming = `${created}; 3-?4 update a newName=b renameId=r`;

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
  ['a late change after a mere lookup', '1-?2 allocate a; 3-4 lookup a; 5-6 lookup a x'],
  ['a late change whose caller still waited', '1-?4 allocate a; 3-4 release a; 5-6 lookup a x'],
  [
    'an update of everything',
    `${created}; 3-4 update a y/w/2 newName=b value=w requested=y ifRevision=1; 5-6 list b=y/w/2`,
  ],
  ['a repeated rename', `${renaming}; 5-6 lookup a; 7-8 update a x/v/2 newName=b renameId=r`],
  [
    'a revision that an unconfirmed update used',
    `${created}; 3-?4 update a value=w; 5-6 update a ifRevision=1 refusal=wrong-revision; 7-8 lookup a x/w/2`,
  ],
  [
    'a repeated conditional release',
    `${created}; 3-4 release a x/v/1 ifRevision=1; 5-6 release a ifRevision=1`,
  ],
  [
    'a refused release of a renewed name',
    `${renewed}; 5-6 release a ifRevision=1 refusal=wrong-revision`,
  ],
])('the linearizability checker accepts %s', (_, text) => {
  expect(findViolation(parse(text))).toBeUndefined();
});

test.each([
  ['two addresses for a name', '1-3 allocate a x; 2-4 allocate a y'],
  ['two names for an address', '1-3 allocate a x; 2-4 allocate b x'],
  ['a stale lookup', '1-2 allocate a x; 3-4 release a x; 5-6 lookup a x'],
  ['a lost allocation', '1-2 allocate a x; 3-4 list'],
  ['a release that frees nothing', '1-2 allocate a x; 3-4 release a'],
  ['two releases of one allocation', '1-2 allocate a x; 3-5 release a x; 4-6 release a x'],
  [
    'a read that returns an older state than the previous read',
    '1-9 allocate a x; 2-3 lookup a x; 4-5 lookup a',
  ],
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
  [
    'a release after its repetition',
    '1-?2 release a; 3-4 release a; 5-6 allocate a x; 7-8 lookup a',
  ],
  ['an allocation that revives a name', '1-?2 allocate a; 3-4 release a; 5-6 lookup a x'],
  ['a rename that revives a name', `${renaming}; 5-6 release b; 7-8 lookup b x/v/2`],
  ['half a rename', `${renaming}; 5-6 list`],
  ['a lost value', `${created}; 3-4 update a x/w/2 value=w; 5-6 lookup a x/v/2`],
  ['an overwritten value', `${created}; 3-4 allocate a x/w/2 value=w`],
  ['an update that does not increase the revision', `${created}; 3-4 update a x/w/1 value=w`],
  [
    'two updates at one revision',
    `${created}; 3-5 update a x/v/2 ifRevision=1; 4-6 update a x/v/3 ifRevision=1`,
  ],
  [
    'a refusal of the right revision',
    `${created}; 3-4 update a ifRevision=1 refusal=wrong-revision`,
  ],
  ['a release of a renewed name', `${renewed}; 5-6 release a x/w/2 ifRevision=1`],
  [
    'an unconfirmed release of a renewed name',
    `${renewed}; 5-? release a ifRevision=1; 6-7 lookup a`,
  ],
  [
    'a refused release at the right revision',
    `${created}; 3-4 release a ifRevision=1 refusal=wrong-revision`,
  ],
])('the linearizability checker rejects %s, and names the call', (_, text) => {
  const history = parse(text);
  expect(findViolation(history)?.call).toBe(history.completed.at(-1));
});

const addresses = ['x', 'y'];

type Addresses = Readonly<Record<string, string>>;
type Call = CompletedCall | UnconfirmedChange;

/** Returns every state that can follow the call. It shares no code with the checker's model. */
function outcomes(held: Addresses, call: Call): readonly Addresses[] {
  if (call.method === 'list') {
    const listed = Object.entries(call.bindings).map(([name, { address }]) => [name, address]);
    return isDeepStrictEqual(held, Object.fromEntries(listed)) ? [held] : [];
  }
  const { [call.name]: own, ...others } = held;
  const wanted = 'end' in call ? call.held?.address : call.requested;
  const free = [...addresses, 'unseen'].filter(
    (address) => !Object.values(others).includes(address),
  );
  const bind = (name: string, choices: readonly string[]) =>
    choices
      .filter((address) => address === (wanted ?? address))
      .map((address) => ({ ...others, [name]: address }));
  if (call.method === 'allocate') return bind(call.name, own === undefined ? free : [own]);
  if (call.method === 'update') {
    const { name, newName = name, requested = own } = call;
    if (own === undefined || newName in others) return [];
    return bind(
      newName,
      free.filter((address) => address === requested),
    );
  }
  if ('end' in call && wanted !== own) return [];
  return [call.method === 'release' ? others : held];
}

function cancels(call: Call, other: Call): boolean {
  if (!('end' in call) || 'end' in other || call.method === 'list' || call.method === 'lookup')
    return false;
  const sharesName = [call.name, call.newName].some(
    (name) => name && [other.name, other.newName].includes(name),
  );
  return sharesName && other.abandoned < call.start;
}

function hasValidOrder(held: Addresses, calls: readonly Call[]): boolean {
  const ends = calls.flatMap((call) => ('end' in call ? [call.end] : []));
  if (ends.length === 0) return true;
  return calls.some(
    (call, at) =>
      call.start <= Math.min(...ends) &&
      outcomes(held, call).some((next) =>
        hasValidOrder(
          next,
          calls.toSpliced(at, 1).filter((other) => !cancels(call, other)),
        ),
      ),
  );
}

test('the linearizability checker agrees with a brute-force search of all orders', async () => {
  const oneOf = fc.constantFrom<string[]>;
  const times = fc.tuple(fc.nat(8), fc.nat(4)).map(([start, span]) => `${start}-${start + span}`);
  const open = times.map((span) => span.replace('-', '-?'));
  const newName = oneOf('newName=a', 'newName=b');
  const [name, addressOrNone] = [oneOf('a', 'b'), oneOf('', ...addresses)];
  const line = fc
    .oneof(
      fc.tuple(times, oneOf('allocate'), name, oneOf(...addresses)),
      fc.tuple(times, oneOf('lookup', 'release'), name, addressOrNone),
      fc.tuple(times, oneOf('list'), oneOf('', 'a=x', 'a=y'), oneOf('', 'b=x', 'b=y')),
      fc.tuple(open, oneOf('allocate'), name, addressOrNone),
      fc.tuple(open, oneOf('release'), name),
      fc.tuple(open, oneOf('update'), name, addressOrNone, newName),
      fc.tuple(times, oneOf('update'), name, oneOf('x', 'y requested=y'), newName),
    )
    .map((words) => words.join(' '));
  const verdicts = { valid: 0, invalid: 0 };
  const agrees = fc.property(fc.array(line, { minLength: 4, maxLength: 8 }), (lines) => {
    const history = parse(lines.join('; '));
    const isValid = hasValidOrder({}, [...history.completed, ...history.unconfirmed]);
    verdicts[isValid ? 'valid' : 'invalid']++;
    return isValid === (findViolation(history) === undefined);
  });
  await fc.assert(agrees, { numRuns: 8000 });
  expect(Math.min(verdicts.valid, verdicts.invalid)).toBeGreaterThan(500);
});
