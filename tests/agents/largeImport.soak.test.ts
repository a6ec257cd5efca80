// No file aborts a replica that has a heap of 256 MB.

import { test } from 'vitest';
import { expectImports, type LargeFile, repeatTo100MiB } from './largeImport.ts';

function fullPool(): string {
  const rows = Array.from({ length: 65_536 }, (_, at) => ({
    name: `${at}`.padEnd(256, 'n'),
    address: `10.${8 + ((at + 2) >> 16)}.${((at + 2) >> 8) & 255}.${(at + 2) & 255}`,
    value: `${at}`.padEnd(1022, 'v'),
  }));
  return JSON.stringify(rows);
}

const files: readonly LargeFile[] = [
  [() => `[${repeatTo100MiB('{"address":"10.8.0.2"},')}{}]`, 'more than 65536 rows'],
  [() => `[{"note":[${repeatTo100MiB('{},')}{}]}]`, 'larger than 1 MiB'],
  [() => `name,address\n${repeatTo100MiB('a,10.8.0.2\n')}`, 'more than 65536 rows'],
  [() => `name,address\n${repeatTo100MiB(',')}`, 'larger than 1 MiB'],
  [fullPool, '65536 addresses'],
];

test('a replica with a small heap refuses oversized imports, and restores a full pool of the longest names and values', async () => {
  await expectImports(files);
});
