// What decides the time and the memory that an import of the library takes.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { root } from '../../scripts/setup/paths.mjs';

const read = (name: string) =>
  readFileSync(join(root, 'packages/node-agent/dist/bundle/esm', name), 'utf8');
const chunksOf = (name: string) => [...new Set(read(name).match(/chunk-\w+\.js/g))];

test('the library loads few chunks at its import, and the allocator none', () => {
  expect(chunksOf('index.js').length).toBeGreaterThan(1);
  expect(chunksOf('index.js').length).toBeLessThan(12);
  expect(chunksOf('allocator.js')).toEqual([]);
});

test('that code is ASCII, because one other character doubles the memory of a whole file', () => {
  for (const name of [...chunksOf('index.js'), 'allocator.js'])
    expect(read(name).match(/.{0,40}\P{ASCII}/gu), name).toBeNull();
});
