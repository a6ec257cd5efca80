import { expect, it } from 'vitest';
import { parsePoolSpec } from '../pool/index.ts';
import { must } from '../result.ts';
import { wantOfPools, wantOfPrefixes } from './want.ts';

const poolOf = (spec: string) => must(parsePoolSpec(`${spec},block=24,subnet=block`));
const pods = poolOf('pods=10.1.0.0/16,exclude=10.1.9.128/25');
const east = poolOf('east=10.2.0.0/16,zone=east');
const narrow = poolOf('narrow=10.3.0.0/16,range=10.3.0.0/23,static=10.3.7.0/24');

it.each([
  ['10.1.0.7/24', 'bad-request'],
  ['10.9.0.0/24', 'outside'],
  ['10.1.0.0/25', 'outside'],
  ['10.2.0.0/24', 'outside'],
  ['10.1.9.0/24', 'reserved'],
  ['10.3.5.0/24', 'reserved'],
])('a request for %s is refused with %s', (cidr, code) => {
  expect(wantOfPrefixes([pods, east, narrow], 'west', [cidr])).toMatchObject({ error: { code } });
});

it('a request may name a static block, and gets a repeated one once', () => {
  expect(must(wantOfPrefixes([narrow], '', ['10.3.7.0/24', '10.3.7.0/24']))).toEqual({
    blocks: [{ pool: 'narrow', prefix: '10.3.7.0/24' }],
  });
});

it('a pool of another zone is skipped, unless the request names it', () => {
  expect(must(wantOfPools([pods, east], 'west', false))).toMatchObject({ chains: [[pods]] });
  expect(wantOfPools([pods, east], 'west', true)).toMatchObject({ error: { code: 'outside' } });
});

it('a pool that was added after the founding is a fallback', () => {
  const want = must(wantOfPools([pods, narrow], '', false, [pods]));
  expect(want).toMatchObject({ chains: [[pods, narrow]] });
});
