// The commands that docs/how-to/install.md and docs/how-to/upgrade.md tell their readers to type.

import { readFileSync } from 'node:fs';

/** A block of commands. */
interface Block {
  readonly page: string;
  /** The paragraph before it. */
  readonly before: string;
  readonly commands: readonly string[];
}

/** Pages whose commands are run. */
type Page = 'how-to/install.md' | 'how-to/upgrade.md';

/** All blocks of a page. */
function blocksOf(page: Page): readonly Block[] {
  const text = readFileSync(new URL(`../../docs/${page}`, import.meta.url), 'utf8');
  return [...text.matchAll(/([^\n]+(?:\n[^\n]+)*)\n\n```sh\n([\s\S]*?)^```$/gm)].map(
    ([, before = '', commands = '']) => ({ page, before, commands: commands.trim().split('\n') }),
  );
}

/** The commands below the paragraph that begins so. */
function commandsAfter(page: Page, start: string): readonly string[] {
  const found = blocksOf(page).find(({ before }) => before.startsWith(start));
  if (found === undefined) throw new Error(`docs/${page} has no commands after "${start}"`);
  return found.commands;
}

/** The blocks that the package tests type. */
export const documentedCommands = {
  first: commandsAfter('how-to/install.md', 'On the first machine:'),
  others: commandsAfter('how-to/install.md', 'On every other machine'),
  look: commandsAfter('how-to/install.md', 'Then, on any of them:'),
  archive: commandsAfter('how-to/install.md', '## Any other Linux'),
  upgrade: commandsAfter('how-to/upgrade.md', '[Build the new package]'),
  remove: commandsAfter('how-to/upgrade.md', '## Remove'),
};
