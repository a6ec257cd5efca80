import { expect, test } from 'vitest';
import { must } from '../result.ts';
import { parsePoolSpec, parseProperties } from './poolSpec.ts';

const lan = 'lan=192.0.2.0/24,block=28';

test("a pool's watermarks and reserve size can be set at creation, and its watermarks changed later", () => {
  const pool = must(parsePoolSpec(`${lan},low-free=4,high-free=20,reserve-blocks=0`));
  expect(pool).toMatchObject({ lowFree: 4, highFree: 20, reserveBlocks: 0 });
  expect(must(parseProperties(pool, ['high-free=default', 'low-free=8']))).toEqual({
    lowFree: 8,
    highFree: null,
  });
});

test.each([
  ['low-free=0', /low-free=0 is out of range: .* between 1 and 65536/],
  ['high-free=99999', /high-free=99999 is out of range/],
  ['reserve-blocks=999', /reserve-blocks=999 is out of range: .* between 0 and 256/],
  ['reserve-blocks=16', /reserve-blocks=16 is more than one host can have: the pool has 16 blocks/],
  ['low-free=200', /low-free is 200 and high-free 160 by default: hosts would open and close/],
  ['high-free=10', /low-free is 16 by default and high-free 10: /],
  ['low-free=few', /as in low-free=16/],
])('the pool setting %s is refused', (text, message) => {
  const made = parsePoolSpec(`${lan},${text}`);
  expect(made.ok ? '' : made.error.message).toMatch(message);
  const set = parseProperties(must(parsePoolSpec(lan)), [text]);
  expect(set.ok ? '' : set.error.message).toMatch(message);
});
