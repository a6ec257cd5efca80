import { expect, test } from 'vitest';
import { formatPrefix } from '../address/index.ts';
import { must } from '../result.ts';
import { checkPool } from './pool.ts';
import { parsePoolSpec } from './poolSpec.ts';
import { ownable } from './properties.ts';
import type { Pool } from './types.ts';

const lan: Pool = { name: 'lan', prefix: '192.0.2.0/24', blockLength: 32, subnet: 'pool' };

test.each<[string, Partial<Pool>]>([
  ['gateway=192.0.2.254', { gateway: '192.0.2.254' }],
  ['gateway=none', { gateway: 'none' }],
  ['exclude=192.0.2.0/28', { exclude: ['192.0.2.0/28'] }],
  [
    'exclude=192.0.2.100,exclude=192.0.2.16/28,exclude=192.0.2.0/28',
    { exclude: ['192.0.2.0/27', '192.0.2.100/32'] },
  ],
  ['routes=none,rest=0s', { routes: 'none', restMs: 0 }],
  ['rest=5m', { restMs: 300_000 }],
  ['quota=50%', { quota: 50 }],
  [' block = 28 , quota=50 %,', { blockLength: 28, quota: 50 }],
  ['cooldown=90 min,sticky=1h30m', { restMs: 5_400_000, stickyMs: 5_400_000 }],
  ['cooldown=60s,rest=1m', { restMs: 60_000 }],
  ['Gateway=off,routes=false,sticky=off', { gateway: 'none', routes: 'none', stickyMs: 0 }],
  ['low_free=4,highFree=20', { lowFree: 4, highFree: 20 }],
  ['gateway=default,routes=default,block=default', {}],
  [
    'exclude=192.0.2.1-192.0.2.8',
    { exclude: ['192.0.2.1/32', '192.0.2.2/31', '192.0.2.4/30', '192.0.2.8/32'] },
  ],
  ['exclude=192.0.2.16 - 31', { exclude: ['192.0.2.16/28'] }],
  ['exclude=192.0.2.9, 192.0.2.8,quota=5', { exclude: ['192.0.2.8/31'], quota: 5 }],
])('parses the pool properties %s', (text, properties) => {
  expect(must(parsePoolSpec(`lan=192.0.2.0/24,${text}`))).toEqual({ ...lan, ...properties });
});

test('the router of an IPv6 network may have a link-local address', () => {
  expect(must(parsePoolSpec('six=2001:db8::/64,gateway=FE80::1')).gateway).toBe('fe80::1');
});

test.each([
  ['gateway=router', /"router"/],
  ['gateway=192.0.3.254', /outside the pool: containers see 192\.0\.2\.0\/24 as their network/],
  ['gateway=2001:db8::1', /outside the pool/],
  ['gateway=fe80::1', /outside the pool/],
  ['gateway=192.0.2.255', /network or broadcast address/],
  ['gateway=192.0.2.0', /network or broadcast address/],
  ['subnet=block,gateway=192.0.2.254', /each block has a gateway of its own/],
  ['gateway=none,gateway=none', /gateway is given twice/],
  ['exclude=', /exclude: /],
  ['exclude=192.0.2.1/28', /write 192\.0\.2\.0\/28/],
  ['exclude=198.51.100.0/24', /is outside the pool 192/],
  ['exclude=192.0.2.0/25,exclude=192.0.2.128/25', /leaves no address/],
  ['exclude=192.0.0.0/16', /leaves no address/],
  ['routes=host-gw', /as in routes=none/],
  ['rest=30', /as in cooldown=90s/],
  [
    'cooldown=25h',
    /^pool "lan": cooldown=25h is out of range: the address cooldown must be between 0s and 24h$/,
  ],
  ['quota=0', /between 1% and 100%/],
  ['rest=1m,cooldown=2m', /rest=1m and cooldown=2m conflict/],
  ['rest=1,5h', /as in cooldown=90s/],
  ['quota+=5', /quota is not a list/],
  ['exclude=192.0.2.9-192.0.2.1', /is not a range/],
  ['exclude=192.0.2.9-fd00::1', /is not a range/],
  ['exclude=192.0.2.9-', /exclude: /],
  ['exclude=192.0.2.9-300', /exclude: /],
  ['quota=half', /as in quota=50%/],
])('parsePoolSpec refuses %s with a reason', (text, reason) => {
  const parsed = parsePoolSpec(`lan=192.0.2.0/24,${text}`);
  if (parsed.ok) throw new Error('accepted');
  expect(parsed.error.message).toMatch(reason);
});

test('checkPool refuses properties that are invalid or not in canonical form', () => {
  const refused = (properties: object): boolean => !checkPool({ ...lan, ...properties }).ok;
  expect(refused({ gateway: '2001:DB8::1' })).toBe(true);
  expect(refused({ exclude: [] })).toBe(true);
  expect(refused({ exclude: ['192.0.2.16/28', '192.0.2.0/28'] })).toBe(true);
  expect(refused({ exclude: ['192.0.2.0/28', '192.0.2.16/28'] })).toBe(true);
  expect(refused({ exclude: Array.from({ length: 65 }, (_, at) => `192.0.2.${2 * at}/32`) })).toBe(
    true,
  );
  expect(refused({ routes: 'host-gw' })).toBe(true);
  expect(refused({ restMs: 0.5 })).toBe(true);
  expect(refused({ exclude: ['192.0.2.0/27'], gateway: '192.0.2.9', restMs: 1 })).toBe(false);
});

test('an entirely excluded block is not part of the space that nodes can own', () => {
  const six = must(parsePoolSpec('six=fd00::/112,exclude=fd00::/120,exclude=fd00::fff'));
  const pieces = ownable(six).map(formatPrefix);
  expect(pieces).toHaveLength(8);
  expect(pieces[0]).toBe('fd00::100/120');
  expect(ownable(lan).map(formatPrefix)).toEqual([lan.prefix]);
});

test('exclusions that would split a pool into too many fragments are refused', () => {
  const exclude = Array.from({ length: 60 }, (_, at) => `exclude=fd00:0:0:0:${at * 16 + 1}::/120`);
  const parsed = parsePoolSpec(`six=fd00::/64,${exclude.join()}`);
  expect(parsed).toMatchObject({ error: { message: expect.stringMatching(/into \d+ fragments/) } });
});
