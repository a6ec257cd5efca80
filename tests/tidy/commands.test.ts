// The CLI reference is generated, and other pages name only commands and options that exist.
import { globSync, readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { expect, it } from 'vitest';
import { examples } from '../../packages/node-agent/src/cli/helpExamples.ts';
import { type Command, commandsFile, commandsPage, program } from '../generators/commandsPage.ts';
import { sections } from '../generators/diagnosticsPage.ts';
import { allBlocks, commandsOf, type FencedBlock } from './fencedBlocks.ts';

const root = fileURLToPath(new URL('../../', import.meta.url));

it('the CLI reference is up to date: `npm run api` writes it', () => {
  expect(readFileSync(commandsFile, 'utf8')).toBe(commandsPage());
});

/** Each call of the program in a shell block, also inside `$(...)` or behind `kubectl exec ... --`. */
function typedIn(block: FencedBlock): readonly string[] {
  return commandsOf(block).flatMap(
    (line) => line.match(/(?<=^|\$\(|-- |&& |\| |sudo )hedgerow [a-z][^|&;>)]*/g) ?? [],
  );
}

/** The first word that the CLI would reject. */
function unknownIn(line: string): string | undefined {
  let command: Command = program();
  const options = [...command.options];
  const words = line
    .replace(/^\$ /, '')
    .replace(/\s#.*$/, '')
    .split(/\s+/)
    .slice(1);
  for (const word of words) {
    const next = command.commands.find((each) => each.name() === word);
    if (next !== undefined) {
      command = next;
      options.push(...next.options);
    } else if (command.parent === null) return word;
    if (word.startsWith('--') && !options.some(({ long }) => long === word.split('=')[0])) {
      return word;
    }
  }
  return undefined;
}

it('shell blocks in the docs use only commands and options that exist', () => {
  const typed = allBlocks().flatMap((block) =>
    typedIn(block).map((line) => ({ page: block.page, line })),
  );
  expect(typed.length).toBeGreaterThan(30);
  expect(typed.filter(({ line }) => unknownIn(line) !== undefined)).toEqual([]);
});

it('the examples in the help use only commands and options that exist', () => {
  const lines = Object.values(examples).flatMap((rows) => rows.map(([line]) => line));
  expect(lines.filter((line) => unknownIn(line) !== undefined)).toEqual([]);
});

it('diagnostics and runbooks quote only commands and options that exist', () => {
  const pages = [
    'docs/reference/diagnostics.md',
    'docs/reference/causes.md',
    'docs/how-to/troubleshooting.md',
    ...globSync('docs/runbooks/*.md', { cwd: root }),
  ];
  const texts = [
    ...pages.map((page) => readFileSync(root + page, 'utf8')),
    ...sections.flatMap(({ entries }) =>
      entries.flatMap(({ impact, steps, risk = '' }) => [impact, ...steps, risk]),
    ),
  ];
  const quoted = texts.flatMap((text) =>
    Array.from(text.matchAll(/`(hedgerow [^`]+)`/g), ([, line = '']) => line),
  );
  expect(quoted.length).toBeGreaterThan(100);
  expect(quoted.filter((line) => unknownIn(line) !== undefined)).toEqual([]);
});

it('CONTRIBUTING.md or scripts/README.md names every npm script, and the docs name only scripts that exist', () => {
  const { scripts } = JSON.parse(readFileSync(`${root}package.json`, 'utf8')) as {
    scripts: object;
  };
  const namedIn = (page: string): readonly string[] =>
    Array.from(
      readFileSync(root + page, 'utf8').matchAll(/npm run ([a-z][\w:-]*)/g),
      ([, name = '']) => name,
    );
  const there = Object.keys(scripts);
  const pages = [
    'README.md',
    'CONTRIBUTING.md',
    ...globSync(['docs/**/*.md', 'packages/*/*.md', '{scripts,tests}/{,*/}README.md'], {
      cwd: root,
    }),
  ];
  expect(pages.flatMap(namedIn).filter((name) => !there.includes(name))).toEqual([]);
  // `npm test` is the one that needs no `run`.
  const told = ['test', ...['CONTRIBUTING.md', 'scripts/README.md'].flatMap(namedIn)];
  expect(there.filter((name) => !told.includes(name))).toEqual([]);
});
