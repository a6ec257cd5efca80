import { expect, test } from 'vitest';
import { prefixOf } from '../../address/index.ts';
import { createTestbed, smallPool } from '../testbed.ts';
import { askForBlock, clearWanted, readWanted } from './blockRequests.ts';

function bedOf() {
  const { files, place } = createTestbed({ pools: [smallPool()] });
  return {
    ask: (more?: Parameters<typeof askForBlock>[3]) => askForBlock(files, place, 'default', more),
    read: () => {
      const wishes = readWanted(files, place);
      if (typeof wishes === 'string') throw new Error(wishes);
      return wishes;
    },
    clear: (name: string) => clearWanted(files, place, name),
  };
}

test("a plugin's block request carries its exclusions or requested address, and is stored only once", () => {
  const { ask, read, clear } = bedOf();
  const excluded = [prefixOf('fd00::/100'), prefixOf('10.244.0.0/17')];
  for (let round = 0; round < 2; round++) {
    expect(ask()).toBeUndefined();
    expect(ask({ excluded })).toBeUndefined();
    expect(ask({ excluded, requested: prefixOf('10.244.3.9/32') })).toBeUndefined();
  }
  const wishes = read().map(({ name: _, ...request }) => request);
  expect(wishes).toHaveLength(3);
  expect(wishes).toContainEqual({ pool: 'default' });
  expect(wishes).toContainEqual({ pool: 'default', excluded: ['10.244.0.0/17', 'fd00::/100'] });
  expect(wishes).toContainEqual({ pool: 'default', requested: '10.244.3.9/32' });
  for (const { name } of read()) expect(clear(name)).toBeUndefined();
  expect(read()).toEqual([]);
  expect(clear('default')).toBeUndefined();
});

test('a block request with too many exclusions keeps the largest', () => {
  const { ask, read } = bedOf();
  const hosts = Array.from({ length: 999 }, (_, at) =>
    prefixOf(`10.244.${at >> 7}.${(2 * at) & 255}/32`),
  );
  expect(ask({ excluded: [...hosts, prefixOf('10.244.128.0/17')] })).toBeUndefined();
  const excluded = read()[0]?.excluded ?? [];
  expect(excluded[0]).toBe('10.244.128.0/17');
  expect(excluded.length).toBeGreaterThan(100);
  expect(excluded.length).toBeLessThan(1000);
});

test('a block request merges adjacent exclusions, so that a long list fits', () => {
  const { ask, read } = bedOf();
  const hosts = Array.from({ length: 768 }, (_, at) =>
    prefixOf(`10.244.${at >> 8}.${at & 255}/32`),
  );
  expect(ask({ excluded: hosts })).toBeUndefined();
  expect(read()[0]?.excluded).toEqual(['10.244.0.0/23', '10.244.2.0/24']);
});
