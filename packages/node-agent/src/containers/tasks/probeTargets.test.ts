import { must } from '@hedgerow/core';
import { formatAddress, prefixOf } from '@hedgerow/core/address';
import type { SignedProperties } from '@hedgerow/core/internal/entries';
import { Pools } from '@hedgerow/core/internal/membership';
import { parsePoolSpec } from '@hedgerow/core/internal/pool';
import { expect, it } from 'vitest';
import { addressesToProbe } from './probeTargets.ts';

function targets(spec: string, prefix: string, changes: object[] = [], hosts: string[] = []) {
  const pool = must(parsePoolSpec(`p=${spec}`));
  const pools = new Pools([pool], { current: ['key'], ever: new Set(['key']) });
  for (const [at, properties] of changes.entries()) {
    const body = { pool: 'p', sequence: at + 1, properties };
    pools.add({ type: 'properties', writer: 'key', body } as SignedProperties);
  }
  const now = pools.current.get('p') ?? pool;
  const versions = pools.versions(now);
  const found = addressesToProbe(now, versions, hosts.map(prefixOf), prefixOf(prefix));
  return found.addresses.map(formatAddress);
}

const slice = '10.0.0.0/24,range=10.0.0.8-10.0.0.9';

it.each([
  ['only the range of an unchanged pool', [], [8, 9]],
  ['a former range', [{ range: ['10.0.0.12'] }, { range: ['10.0.0.8'] }], [8, 9, 12]],
  ['a former static area', [{ static: ['10.0.0.13'] }, { static: null }], [8, 9, 13]],
  ['an address that was excluded later', [{ exclude: ['10.0.0.9/32'] }], [8, 9]],
  [
    'everything, if the pool once had no range',
    [{ range: null }, { range: ['10.0.0.8'] }],
    [8, 9, 10, 11, 12, 13, 14, 15],
  ],
])('the hold-down probe covers %s', (_, changes, last) => {
  expect(targets(slice, '10.0.0.8/29', changes)).toEqual(last.map((each) => `10.0.0.${each}`));
});

it('the hold-down probe skips the addresses of hosts', () => {
  expect(targets(slice, '10.0.0.0/24', [], ['10.0.0.8/32'])).toEqual(['10.0.0.9']);
});

it('the hold-down probe samples only the first blocks of an IPv6 /65', () => {
  const sample = targets('fd00::/64', 'fd00::8000:0:0:0/65');
  expect(sample).toHaveLength(1_024);
  expect(sample).toEqual(expect.arrayContaining(['fd00::8000:0:0:1', 'fd00::8000:0:0:301']));
});
