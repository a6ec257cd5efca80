// Every shell block in the docs names the test that runs it, or tells the reader that none does. See README.md in this folder.

import { existsSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, it } from 'vitest';
import { documentedCommands } from '../packages/page.ts';
import { allBlocks, commandsOf, type FencedBlock, parseBlocks } from './fencedBlocks.ts';

const root = fileURLToPath(new URL('../../', import.meta.url));

/** True when the file, or a test module that it imports, has the path of the page. */
function namesPage(file: string, page: string, seen = new Set<string>()): boolean {
  if (seen.has(file) || !existsSync(file)) return false;
  seen.add(file);
  const text = readFileSync(file, 'utf8');
  if (text.includes(page.replace(/^docs\//, ''))) return true;
  const imports = Array.from(text.matchAll(/from '(\.[^']+)'/g), ([, path = '']) =>
    join(dirname(file), path),
  );
  // Support modules serve many tests, so a page that they name proves nothing about this one.
  return imports.some((path) => !path.includes('/support/') && namesPage(path, page, seen));
}

function problemOf(block: FencedBlock): string | undefined {
  const { page, language, lines, next } = block;
  const at = `${page}, block "${lines[0]?.slice(0, 50)}"`;
  if (language === '') return `${at}: name its language (sh, console, text, json, ...)`;
  if (commandsOf(block).length === 0) {
    const isCommand = language === 'console' || (language === 'text' && lines[0]?.startsWith('$ '));
    return isCommand ? `${at}: use "console", with "$ " before each command` : undefined;
  }
  if (next.startsWith('*Not run by the tests')) return undefined;
  const tests = /^<!-- run by (.+) -->$/.exec(next)?.[1]?.split(', ');
  if (tests === undefined) {
    return `${at}: follow it with "<!-- run by tests/FILE.test.ts -->" or "*Not run by the tests.*"`;
  }
  const wrong = tests.find((test) => !test.endsWith('.test.ts') || !namesPage(root + test, page));
  return wrong === undefined ? undefined : `${at}: ${wrong} is not a test that names this page`;
}

it('every shell block is run by a named test, or marked as not run', () => {
  const blocks = allBlocks();
  expect(blocks.filter((block) => commandsOf(block).length > 0).length).toBeGreaterThan(50);
  expect(blocks.flatMap((block) => problemOf(block) ?? [])).toEqual([]);
});

it.each([
  ['```sh\nls\n```\n\n<!-- run by tests/agents/tutorial.test.ts -->', undefined],
  ['```console\n$ ls\na\n```\n\n*Not run by the tests: a reason.*', undefined],
  ['```text\nls\n```\n', undefined],
  ['```sh\nls\n```\n\nMore text.', 'follow it with'],
  ['1. Step\n\n   ```sh\n   ls\n   ```\n', 'follow it with'],
  ['```\nls\n```\n', 'name its language'],
  ['```text\n$ ls\n```\n', 'use "console"'],
  ['```sh\nls\n```\n\n<!-- run by tests/agents/missing.test.ts -->', 'is not a test that names'],
  [
    '```sh\nls\n```\n\n<!-- run by tests/agents/demo.system.test.ts -->',
    'is not a test that names',
  ],
])(
  'the shell block check reports a problem in %j only if the block is mislabelled or does not say whether a test runs it',
  (text, problem) => {
    expect(parseBlocks('docs/how-to/lab.md', text).map(problemOf)).toEqual([
      problem === undefined ? undefined : expect.stringContaining(problem),
    ]);
  },
);

it.each(Object.entries(documentedCommands))(
  'the docs still have the commands that the package tests run: %s',
  (_, commands) => {
    expect(commands.join('\n')).toContain('hedgerow');
  },
);
