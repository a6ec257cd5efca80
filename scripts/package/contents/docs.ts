// The documentation that is installed with the programs, so that the runbook that a message names is on the node.

import { chmodSync, copyFileSync, globSync, mkdirSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { root } from '../../setup/paths.mjs';

/** Copies `docs/` and the README into `folder`. Runbooks link to the other pages, so all of them are included. */
export function layDocs(folder: string): void {
  for (const path of globSync(['README.md', 'docs/**/*.*'], { cwd: root })) {
    const target = join(folder, path);
    mkdirSync(dirname(target), { recursive: true });
    copyFileSync(join(root, path), target);
    chmodSync(target, 0o644);
  }
}
