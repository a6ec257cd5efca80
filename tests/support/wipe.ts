// Removes a directory in which a running agent writes.

import { renameSync, rmSync } from 'node:fs';

/** `rmSync` can return without an error, and leave the rest, if a temporary file vanishes under it. So this renames first. */
export function wipe(directory: string): void {
  const renamedPath = `${directory}.wiped`;
  renameSync(directory, renamedPath);
  rmSync(renamedPath, { recursive: true, force: true, maxRetries: 10 });
}
