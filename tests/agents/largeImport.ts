// Imports large files into a replica that has a heap of 256 MB.

import { execFile } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { promisify } from 'node:util';
import { expect, onTestFinished } from 'vitest';
import { createCleanup } from '../support/cleanup.ts';
import { createHome } from '../support/testNode.ts';

/** The content of a file, and a part of the message with which its import ends. */
export type LargeFile = readonly [content: () => string, outcome: string];

/** Repeats the text to 100 MiB. */
export const repeatTo100MiB = (text: string): string => text.repeat((100 * 2 ** 20) / text.length);

/** Expects each file's outcome from both the library and the command line. */
export async function expectImports(files: readonly LargeFile[]): Promise<void> {
  const cleanup = createCleanup();
  onTestFinished(() => cleanup.run());
  const home = createHome(cleanup);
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
}
