// The documentation that is installed with the programs, so that the runbook that a message names is on the node.

import { chmodSync, copyFileSync, globSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { root } from '../../setup/paths.mjs';

/** A Markdown link to another file. It captures the label, and the path without its anchor. */
const relativeLink = /\[([^[\]]+)\]\(([\w./-]+)(?:#[\w-]+)?\)/g;

/** Copies `docs/` and the README into `folder`. Runbooks link to the other pages, so all of them are included. */
export function installDocs(folder: string): void {
  const installed = new Set(globSync(['README.md', 'docs/**/*.*'], { cwd: root }));
  for (const path of installed) {
    const target = join(folder, path);
    mkdirSync(dirname(target), { recursive: true });
    if (path.endsWith('.md')) writeFileSync(target, installedText(path, installed));
    else copyFileSync(join(root, path), target);
    chmodSync(target, 0o644);
  }
}

/** The text of a page. A link to a file that is not installed becomes that file's path in the source. */
function installedText(page: string, installed: ReadonlySet<string>): string {
  const text = readFileSync(join(root, page), 'utf8');
  return text.replaceAll(relativeLink, (link: string, label: string, relative: string) => {
    const path = join(dirname(page), relative);
    return installed.has(path) ? link : `${label} (\`${path}\` in the source)`;
  });
}
