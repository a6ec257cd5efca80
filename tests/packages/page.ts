// The commands that docs/how-to/install.md and docs/how-to/upgrade.md tell their readers to type.

import { readFileSync } from 'node:fs';

/** A block of commands. */
export interface Block {
  readonly page: string;
  /** The paragraph before it. */
  readonly before: string;
  readonly commands: readonly string[];
}

/** Pages whose commands are run. */
export const pages = ['how-to/install.md', 'how-to/upgrade.md'] as const;

/** All blocks of a page. */
export function blocksOf(page: (typeof pages)[number]): readonly Block[] {
  const text = readFileSync(new URL(`../../docs/${page}`, import.meta.url), 'utf8');
  return [...text.matchAll(/([^\n]+(?:\n[^\n]+)*)\n\n```sh\n([\s\S]*?)^```$/gm)].map(
    ([, before = '', commands = '']) => ({ page, before, commands: commands.trim().split('\n') }),
  );
}

/** The commands below the paragraph that begins so. */
export function commandsAfter(page: (typeof pages)[number], start: string): readonly string[] {
  const found = blocksOf(page).find(({ before }) => before.startsWith(start));
  if (found === undefined) throw new Error(`docs/${page} has no commands after "${start}"`);
  return found.commands;
}
