import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import {
  formatAddress,
  formatPrefix,
  overlaps,
  prefixOf,
  splitInto,
  subtract,
} from '../address/index.ts';
import { formatPoolFile, maxPoolFileBytes, parsePoolFile } from '../claims/layout/poolFile.ts';
import { parsePoolSpec } from '../pool/poolSpec.ts';
import type { Pool } from '../pool/types.ts';
import { must } from '../result.ts';
import { formatSpan, inSpans } from '../spans/spans.ts';
import { autoAllocatableSpans, usableBlocks } from './automatic.ts';
import { bookPool, candidates, checkRequested, usableCount } from './index.ts';
import type { BookPool } from './types.ts';

const poolOf = (settings: string): Pool => must(parsePoolSpec(`lan=192.0.2.0/24,${settings}`));

function allOf(pool: BookPool): readonly string[] {
  const blocks = [...splitInto(pool.prefix, pool.blockLength)];
  return blocks.flatMap((block) => [...candidates(pool, block)].map(formatAddress));
}

test.each([
  ['range=192.0.2.200-192.0.2.250', '200-192.0.2.250'],
  ['range=192.0.2.200-254', '200-192.0.2.254'],
  ['range=192.0.2.0/24', '2-192.0.2.254'],
  ['range=192.0.2.1-9,gateway=none', '1-192.0.2.9'],
  ['range=192.0.2.1-9,gateway=192.0.2.254', '1-192.0.2.9'],
  ['gateway=none', '2-192.0.2.254'],
  ['range=192.0.2.10-20,static=192.0.2.5-14', '15-192.0.2.20'],
  ['range=192.0.2.10-20,exclude=192.0.2.18-30', '10-192.0.2.17'],
])('a pool with %s automatically allocates the addresses 192.0.2.%s', (settings, span) => {
  const book = bookPool(poolOf(settings));
  expect(autoAllocatableSpans(book, book.prefix).map(formatSpan)).toEqual([`192.0.2.${span}`]);
});

test('a fixed address is accepted only in a range or the static area', () => {
  const book = bookPool(poolOf('range=192.0.2.10-20,static=192.0.2.5,static=192.0.2.20'));
  const answers = [5, 10, 20, 6].map((last) => checkRequested([book], [`192.0.2.${last}`]));
  expect(answers.map((each) => (each.ok ? 'ok' : each.error.message))).toEqual([
    ...['ok', 'ok', 'ok'],
    expect.stringMatching(/outside the ranges of pool lan .* 192\.0\.2\.10-192\.0\.2\.20/),
  ]);
});

const anyList = (key: string): fc.Arbitrary<string[]> =>
  fc.array(
    fc
      .tuple(fc.nat(255), fc.nat(60))
      .map(([from, more]) => `${key}=192.0.2.${from}-${Math.min(255, from + more)}`),
    { maxLength: 3 },
  );
const anyPool = fc
  .tuple(
    fc.constantFrom('block=26', 'block=30,gateway=none', 'block=32'),
    fc.constantFrom('', '', '', 'disabled=true'),
    ...['range', 'static', 'exclude'].map(anyList),
  )
  .map((settings) => poolOf(settings.flat().join(',')));

test('autoAllocatableSpans, candidates, usableCount and usableBlocks agree on which addresses are allocatable', async () => {
  await fc.assert(
    fc.property(anyPool, (pool) => {
      const book = bookPool(pool);
      const spans = autoAllocatableSpans(book, book.prefix);
      const each = [...splitInto(book.prefix, 32)].filter((one) => inSpans(spans, one));
      expect(allOf(book)).toEqual(each.map(formatAddress));
      const [usable, unusable] = [usableBlocks(book), subtract(book.prefix, usableBlocks(book))];
      const wrong = [...splitInto(book.prefix, book.blockLength)].filter((block) =>
        (usableCount(book, block) > 0 ? unusable : usable).some((one) => overlaps(one, block)),
      );
      expect(wrong).toEqual([]);
    }),
    { numRuns: 40 },
  );
});

test('pool.json preserves the allocatable addresses, and an older plugin that reads only `exclude` allocates no others', async () => {
  await fc.assert(
    fc.property(anyPool, (pool) => {
      const text = formatPoolFile(pool, 0);
      const all = allOf(bookPool(pool));
      expect(allOf(must(parsePoolFile(text)))).toEqual(all);
      const old = must(parsePoolFile(JSON.stringify({ ...JSON.parse(text), withheld: undefined })));
      expect(allOf(old).filter((address) => !all.includes(address))).toEqual([]);
    }),
    { numRuns: 40 },
  );
});

test('many unaligned IPv6 ranges fit into pool.json, and its exclusions still cover the gaps', () => {
  const ranges = Array.from(
    { length: 32 },
    (_, at) => `fd00::${at + 1}:1:1:1-fd00::${at + 1}:7:7:7`,
  );
  const pool = must(parsePoolSpec(`six=fd00::/64,range=${ranges.join(',')}`));
  const text = formatPoolFile(pool, 0);
  expect(text.length).toBeLessThan(maxPoolFileBytes);
  expect(must(parsePoolFile(text)).ranges?.map(formatSpan)).toEqual(ranges);
  const told: Pool = JSON.parse(text);
  const old = bookPool({ ...pool, exclude: told.exclude ?? [], range: [pool.prefix] });
  expect(autoAllocatableSpans(old, prefixOf('fd00::1:1:1:0/128'))).toEqual([]);
  expect(usableBlocks(old, usableBlocks(bookPool(pool))).map(formatPrefix)).toEqual([]);
});

test('a block is not usable if only the addresses that its own subnet reserves are left', () => {
  const pool = { name: 'a', prefix: '10.96.0.0/25', blockLength: 26, subnet: 'block' } as const;
  const usableBeside = (area: string) =>
    usableBlocks(bookPool({ ...pool, static: [area] })).map(formatPrefix);
  expect(usableBeside('10.96.0.0-10.96.0.62')).toEqual(['10.96.0.64/26']);
  expect(usableBeside('10.96.0.0-10.96.0.61')).toEqual(['10.96.0.0/25']);
});
