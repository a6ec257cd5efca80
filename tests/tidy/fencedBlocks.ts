// The fenced code blocks of the hand-written pages.

import { globSync, readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';

const root = fileURLToPath(new URL('../../', import.meta.url));

/** One fenced block. */
export interface FencedBlock {
  readonly page: string;
  readonly language: string;
  readonly lines: readonly string[];
  /** The first non-empty line after the block. */
  readonly next: string;
}

/** The blocks in the text of a page, also those indented in lists. */
export function parseBlocks(page: string, text: string): readonly FencedBlock[] {
  const found = text.matchAll(/^( *)```(\S*)\n([\s\S]*?)^\1```$(?=\s*(.*))/gm);
  return Array.from(found, ([, , language = '', body = '', next = '']) => ({
    page,
    language,
    lines: body.split('\n').map((line) => line.trim()),
    next,
  }));
}

/** The blocks of a page, given its path from the top of the tree. */
export function readBlocks(page: string): readonly FencedBlock[] {
  return parseBlocks(page, readFileSync(root + page, 'utf8'));
}

/** The blocks of all pages but the API pages, which come from docstrings. */
export function allBlocks(): readonly FencedBlock[] {
  const patterns = ['*.md', 'docs/**/*.md', 'packages/*/*.md'];
  return globSync(patterns, { cwd: root, exclude: ['docs/api/**'] }).flatMap(readBlocks);
}

/** The commands of a shell block, without prompts, output and trailing comments. Empty for other blocks. */
export function commandsOf({ language, lines }: FencedBlock): readonly string[] {
  if (!['sh', 'bash', 'shell', 'console'].includes(language)) return [];
  const commandLines =
    language === 'console' ? lines.filter((line) => line.startsWith('$ ')) : lines;
  return commandLines
    .map((line) => line.replace(/^\$ /, '').replace(/\s+#.*$/, ''))
    .filter((line) => line !== '');
}
