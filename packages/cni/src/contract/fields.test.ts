import { expect, test } from 'vitest';
import { isObject, readObject, readStringList, readText } from './fields.ts';
import { outcomeOf } from './testInput.ts';

test('isObject rejects arrays, null, strings and numbers', () => {
  expect([{}, [], null, 'x', 1].map(isObject)).toEqual([true, false, false, false, false]);
});

test.each([
  [undefined, {}],
  [null, {}],
  [{ a: 1 }, { a: 1 }],
  [[], '7: ipam must be an object'],
  ['x', '7: ipam must be an object'],
])('readObject(%o) returns %o', (value, expected) => {
  expect(outcomeOf(readObject(value, 'ipam'))).toEqual(expected);
});

test.each([
  [undefined, undefined],
  [null, undefined],
  [[], []],
  [
    ['a', 'b'],
    ['a', 'b'],
  ],
  [['a', 1], '7: ips must be a list of strings'],
  ['a', '7: ips must be a list of strings'],
])('reading %o as a list of strings returns %o', (value, expected) => {
  expect(outcomeOf(readStringList(value, 'ips'))).toEqual(expected);
});

test.each([
  [undefined, undefined],
  [null, undefined],
  ['', undefined],
  ['pods', 'pods'],
  [0, '7: name must be a string'],
  [false, '7: name must be a string'],
])('reading %o as a string returns %o', (value, expected) => {
  expect(outcomeOf(readText(value, 'name'))).toEqual(expected);
});
