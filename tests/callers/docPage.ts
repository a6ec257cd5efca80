// What pages of docs/ tell their readers to type and to write: tests type and write the very same, and find out what they left out.

import { readFileSync } from 'node:fs';

/** A page whose commands tests run. */
export interface Page {
  readonly text: string;
  /** The script below the paragraph that ends so. */
  after(end: string): string;
  /** The file below the line that is nothing but this path in backquotes and a colon. */
  file(path: string): string;
  /** The sample output below the paragraph that ends so. */
  output(end: string): string;
  /** Scripts that no test has asked for yet, except those that the page marks as not run. */
  untyped(): readonly string[];
}

/** `name`: as in docs/, `how-to/docker.md`. */
export function openPage(name: string): Page {
  const text = readFileSync(new URL(`../../docs/${name}`, import.meta.url), 'utf8');
  const scripts = Array.from(
    text.matchAll(/^```sh\n((?:(?!```).*\n)*)```$(?!\s*\*Not run by the tests)/gm),
    ([, script = '']) => script,
  );
  const usedScripts = new Set<string>();
  const blockBelow = (start: string): string => {
    const at = text.indexOf(start);
    const block = /^```\w*\n([\s\S]*?)^```$/m.exec(text.slice(at + start.lastIndexOf('```')))?.[1];
    if (at < 0 || block === undefined)
      throw new Error(`docs/${name} shows no file or script below "${start}"`);
    return block;
  };
  return {
    text,
    after(end) {
      const script = blockBelow(`${end}\n\n\`\`\`sh\n`);
      usedScripts.add(script);
      return script;
    },
    file: (path) => blockBelow(`\n\`${path}\`:\n\n\`\`\``),
    output: (end) => blockBelow(`${end}\n\n\`\`\`text\n`),
    untyped: () => scripts.filter((script) => !usedScripts.has(script)),
  };
}

/** Pools that `hedgerow init` makes on a page. */
export function poolSpecsOnPage({ text }: Pick<Page, 'text'>): readonly string[] {
  const command = /^hedgerow init .*$/m.exec(text)?.[0] ?? '';
  return Array.from(command.matchAll(/--pool (\S+)/g), ([, pool = '']) => pool);
}
