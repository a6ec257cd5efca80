import { must } from '@hedgerow/core';
import { parsePoolSpec } from '@hedgerow/core/internal/pool';
import { expect, test } from 'vitest';
import { countUnallocated } from './sharedCounts.ts';

const tally = (spec: string, addresses: readonly string[]) =>
  countUnallocated(
    must(parsePoolSpec(`vpn=${spec},durable=only`)),
    addresses.map((address) => ({ address })),
  );

test('the capacity of a large durable=only pool is its limit on names', async () => {
  const addresses = Array.from({ length: 60_000 }, (_, at) => `fd00::1:${at.toString(16)}`);
  expect(await tally('fd00::/64', addresses)).toMatchObject({ free: 5_536n, capacity: 65_536n });
});

test("static and excluded addresses do not count towards a pool's capacity", async () => {
  const spec = '10.8.0.0/24,static=10.8.0.10-10.8.0.19,exclude=10.8.0.30';
  expect(await tally(spec, ['10.8.0.2', '10.8.0.10', '10.8.0.30'])).toEqual({
    free: 240n,
    static: 9n,
    withheld: 0n,
    capacity: 241n,
  });
});

test('a disabled pool has no capacity', async () => {
  expect(await tally('10.8.0.0/24,disabled=true', ['10.8.0.2'])).toEqual({
    free: 0n,
    static: 0n,
    withheld: 251n,
    capacity: 0n,
  });
});
