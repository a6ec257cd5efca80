import { expect, test } from 'vitest';
import { parseDuration } from './duration.ts';

test.each(['90m', '1h30m', '1h 30m', '1.5h', '90 min', ' 90 Minutes ', '5400s', '1H30m0s'])(
  'parseDuration reads %j as an hour and a half',
  (text) => expect(parseDuration(text)).toBe(5_400_000),
);

test.each([
  ['0', 0],
  ['250ms', 250],
  ['.5s', 500],
  ['1.1h', 3_960_000],
  ['2 days', 172_800_000],
  ['1w', 604_800_000],
])('parseDuration reads %j as %i ms', (text, ms) => expect(parseDuration(text)).toBe(ms));

test.each(['', '30', '1h30', '1M', '1 month', '1,5h', '-1h', '1.h', '1e3s', 'h', '999999999w'])(
  'parseDuration refuses %j as ambiguous or not a duration',
  (text) => expect(parseDuration(text)).toBeUndefined(),
);
