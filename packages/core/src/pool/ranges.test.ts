import { expect, test } from 'vitest';
import { formatPrefix } from '../address/index.ts';
import { must } from '../result.ts';
import { checkPool } from './pool.ts';
import { parsePoolSpec, parseProperties, specifiesBlockLength } from './poolSpec.ts';
import { ownable, withOwnedExclusions } from './properties.ts';
import type { Pool } from './types.ts';

const poolOf = (text: string): Pool => must(parsePoolSpec(`lan=${text}`));
const slice = '192.0.2.200-192.0.2.250';

test.each([
  [`192.0.2.0/24,range=${slice}`, [slice]],
  [`${slice}/24`, [slice]],
  ['192.0.2.0/24, Ranges = 192.0.2.200 - .250', [slice]],
  [
    `192.0.2.0/24,range=${slice},192.0.2.16/28,range=192.0.2.9`,
    [slice, '192.0.2.16/28', '192.0.2.9'],
  ],
  ['192.0.2.0/24,range=192.0.2.200-230,range=192.0.2.220-250', [slice]],
  ['fd00::/64,range=FD00::0100-fd00::1ff', ['fd00::100-fd00::1ff']],
])('the pool %s is parsed with the ranges %j', (text, range) => {
  expect(poolOf(text).range).toEqual(range);
});

test.each([
  ['192.0.2.0/24,range=192.0.2.250-192.0.2.200', /lower one first/],
  ['192.0.2.0/24,range=192.0.2.200-192.0.3.9', /not inside the pool 192\.0\.2\.0\/24/],
  ['192.0.2.0/24,static=fd00::1', /static: fd00::1 is not inside/],
  ['192.0.2.0/24,range=192.0.2.200-', /write FIRST-LAST/],
  ['192.0.2.0/24,range=192.0.2.200-300', /300/],
  ['192.0.2.0/24,range=', /range: /],
  ['192.0.2.0/24,disabled=maybe', /as in disabled=true/],
  [slice, /as in 192\.0\.2\.0\/24,range=/],
  [`${slice}/28`, /does not name a network that contains the range/],
])('parsePoolSpec refuses %s', (text, reason) => {
  expect(parsePoolSpec(`lan=${text}`)).toMatchObject({
    error: { message: expect.stringMatching(reason) },
  });
});

test.each([
  ['range+=192.0.2.240-254', { range: ['192.0.2.200-192.0.2.254'] }],
  ['range+=192.0.2.10-19', { range: [slice, '192.0.2.10-192.0.2.19'] }],
  ['range-=192.0.2.201-249', { range: ['192.0.2.200', '192.0.2.250'] }],
  ['range=default', { range: null }],
  ['static+=192.0.2.9', { static: ['192.0.2.9'] }],
  ['disabled=yes', { disabled: true }],
  ['disabled=false', { disabled: null }],
  ['range-=192.0.2.0/24', 'no range would be left'],
  ['range-=192.0.2.9', 'is not in the list'],
])('the property change %s is applied, or refused with a reason', (change, expected) => {
  const changed = parseProperties(poolOf(`${slice}/24`), [change]);
  if (typeof expected === 'string') expect(changed.ok || changed.error.message).toContain(expected);
  else expect(must(changed)).toEqual(expected);
});

test('checkPool requires a list of ranges to be canonical and disjoint', () => {
  const lists = [[], ['192.0.2.9-20'], [slice, '192.0.2.250'], [9], slice];
  const pool = poolOf('192.0.2.0/24');
  expect(lists.filter((range) => checkPool({ ...pool, range } as Pool).ok)).toEqual([]);
});

test.each([
  [`${slice}/24`, 32],
  ['10.0.0.0/24', 32],
  ['10.0.0.0/23', 29],
  ['10.0.0.0/22', 28],
  ['10.0.0.0/22,static=10.0.0.16/28', 32],
  ['10.0.0.0/21', 27],
  ['10.0.0.0/20', 26],
  ['10.0.0.0/16,static=10.0.0.16/28', 26],
  ['10.0.0.0/16,disabled=true', 26],
  ['10.0.0.0/16,exclude=10.0.0.100-10.0.255.255', 32],
  ['10.0.0.0/24,subnet=block', 26],
  ['10.0.0.0/24,block=26', 26],
  ['10.0.0.0/24,reserve-blocks=8', 32],
  ['fd00::/64,range=fd00::100-fd00::1ff', 128],
])('the pool %s gets blocks of /%i', (text, length) => {
  expect(poolOf(text).blockLength).toBe(length);
  expect(specifiesBlockLength(`lan=${text}`)).toBe(text.includes(',block='));
});

test.each([
  [`${slice}/24,exclude=192.0.2.210`, ['192.0.2.0/24']],
  ['192.0.2.0/24,exclude=192.0.2.1-50', ['192.0.2.0/24']],
  ['192.0.2.0/24,exclude=192.0.2.0/25', ['192.0.2.128/25']],
  ['192.0.2.0/25,block=27,exclude=192.0.2.0/27', ['192.0.2.32/27', '192.0.2.64/26']],
])('in the new pool %s, nodes can own %j', (text, owned) => {
  expect(ownable(withOwnedExclusions(poolOf(text))).map(formatPrefix)).toEqual(owned);
});

test.each([
  ['fd00:1::200-210', 'fd00:1::200-fd00:1::210'],
  ['fd00:1::a-FF', 'fd00:1::a-fd00:1::ff'],
  ['fd00:1::-ff', 'fd00:1::-fd00:1::ff'],
])('the short IPv6 range %s is expanded to its full form', (short, full) => {
  expect(poolOf(`fd00:1::/64,range=${short}`).range).toEqual([full]);
});
