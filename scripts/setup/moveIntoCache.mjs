// Several processes may fill the same folder of .cache at once. Each prepares its own copy, and the first to finish wins.

import { existsSync, renameSync, rmSync } from 'node:fs';

/**
 * Renames `copy` to `folder`. A complete `folder` stays, because another process may be using it.
 * @param {string} copy
 * @param {string} folder
 * @param {string} marker A path that exists only if `folder` is complete.
 * @returns {void}
 */
export function moveIntoCache(copy, folder, marker = folder) {
  if (existsSync(folder) && !existsSync(marker)) rmSync(folder, { recursive: true, force: true });
  try {
    renameSync(copy, folder);
  } catch (error) {
    if (!existsSync(marker)) throw error;
    rmSync(copy, { recursive: true, force: true });
  }
}
