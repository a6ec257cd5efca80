import { expect, test } from 'vitest';
import { suggest } from './suggest.ts';

const keys = ['state', 'run', 'log-level', 'listen', 'low-free'];

test.each([
  ['log-levle', 'log-level'],
  ['LISTEN', 'listen'],
  ['stat', 'state'],
  ['ran', 'run'],
  ['low-fee', 'low-free'],
])('%s was meant to be %s', (typed, meant) => {
  expect(suggest(typed, keys)).toBe(meant);
});

test.each(['r', 'subnet', 'loglevel-of-the-agent', ''])('"%s" is no slip of the hand', (typed) => {
  expect(suggest(typed, keys)).toBeUndefined();
});
