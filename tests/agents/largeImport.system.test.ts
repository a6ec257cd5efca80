// No file aborts a replica that has a heap of 256 MB.

import { execFile } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { promisify } from 'node:util';
import { afterAll, expect, test } from 'vitest';
import { createCleanup } from '../support/cleanup.ts';
import { createHome } from '../support/testNode.ts';

const cleanup = createCleanup();
const home = createHome(cleanup);
afterAll(() => cleanup.run());

/** Repeats the text to 100 MiB. */
const huge = (text: string): string => text.repeat((100 * 2 ** 20) / text.length);

function fullPool(): string {
  const rows = Array.from({ length: 65_536 }, (_, at) => ({
    name: `${at}`.padEnd(256, 'n'),
    address: `10.${8 + ((at + 2) >> 16)}.${((at + 2) >> 8) & 255}.${(at + 2) & 255}`,
    value: `${at}`.padEnd(1022, 'v'),
  }));
  return JSON.stringify(rows);
}

const files: readonly (readonly [content: () => string, outcome: string])[] = [
  [() => `[${huge('{"address":"10.8.0.2"},')}{}]`, 'more than 65536 rows'],
  [() => `[{"note":[${huge('{},')}{}]}]`, 'larger than 1 MiB'],
  [() => `name,address\n${huge('a,10.8.0.2\n')}`, 'more than 65536 rows'],
  [() => `name,address\n${huge(',')}`, 'larger than 1 MiB'],
  [fullPool, '65536 addresses'],
];

test('a small heap refuses oversized files, and restores a full pool of the longest names and values', async () => {
  const paths = files.map(([content], at) => {
    writeFileSync(`${home}/${at}`, content());
    return `${home}/${at}`;
  });
  // With the default young generation, V8 runs one full collection after another once this heap is half full.
  const flags = [
    '--max-old-space-size=256',
    '--max-semi-space-size=4',
    '--conditions=hedgerow-source',
  ];
  const program = `${import.meta.dirname}/largeImport.fixture.ts`;
  const { stdout } = await promisify(execFile)(process.execPath, [
    ...flags,
    program,
    home,
    ...paths,
  ]);
  const lines = stdout.trim().split('\n');
  expect(lines.map((line) => JSON.parse(line))).toEqual(
    files.map(([, outcome]) => [
      expect.stringContaining(outcome),
      expect.stringContaining(outcome),
    ]),
  );
});
