// Callers without type checking get an error that says what an option must be.
import { expect, it } from 'vitest';
import { checkOptions, optional, required } from './options.ts';

interface Options {
  readonly name: string;
  readonly waitMs?: number;
  readonly tags?: readonly string[];
  readonly owner?: string | object;
  readonly signal?: object;
}

const schemas = {
  name: required.string,
  waitMs: optional.number,
  tags: optional.strings,
  owner: optional.stringOrObject,
  signal: optional.signal,
};

it.each([
  [undefined, '`options` must be an object, not undefined'],
  [['a'], '`options` must be an object, not a list'],
  [{}, '`name` must be a string, not undefined'],
  [{ name: 5 }, '`name` must be a string, not 5'],
  [{ name: 'a', waitMs: Number.NaN }, '`waitMs` must be a number, not NaN'],
  [{ name: 'a', tags: '10.0.0.7' }, '`tags` must be a list of strings, not "10.0.0.7"'],
  [{ name: 'a', tags: null }, '`tags` must be a list of strings, not null'],
  [{ name: 'a', tags: {} }, '`tags` must be a list of strings, not an object'],
  [{ name: 'a', tags: ['a', 5] }, '`tags[1]` must be a string, not 5'],
  [{ name: 'a', owner: () => 1 }, '`owner` must be a string or an object, not a function'],
  [{ name: 'a', signal: new AbortController() }, '`signal` must be an AbortSignal, not an object'],
])('checkOptions refuses %j and names the expected type', (options, message) => {
  const refused = { ok: false, error: { code: 'bad-option', message } };
  expect(checkOptions(options as unknown as Options, schemas)).toEqual(refused);
});

it('checkOptions accepts valid options, with or without the optional ones', () => {
  const options = {
    name: 'a',
    waitMs: 0,
    tags: [],
    owner: {},
    signal: new AbortController().signal,
  };
  expect(checkOptions<Options>(options, schemas)).toEqual({ ok: true, value: options });
  expect(checkOptions<Options>({ name: '' }, schemas)).toMatchObject({ ok: true });
});
