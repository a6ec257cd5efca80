/**
 * Finishes a close that a crash interrupted. A process that has lost its lock renames the database while it closes it.
 * It changes neither that file nor the write-ahead log, so only the name needs to be restored.
 */
import { existsSync } from 'node:fs';
import { ok, type Result, refuse } from '@hedgerow/core';
import { renameDurably, renamedPathOf } from '../../support/disk.ts';
import { fileErrorText } from '../../support/fileErrorText.ts';
import { lockDirectory } from './directoryLock.ts';
import { databasePath } from './store.ts';

/**
 * Without the program `flock`, the lock does not show whether the closing process still runs. It gets this long to
 * finish, because it would merge its outdated log into a database that has its name back.
 */
const closeGraceMs = 2_000;

/** Gives the database its name back, unless another file has it. Codes: `state-io`, and those of `lockDirectory`. */
export function finishInterruptedClose(directory: string): Result<void> {
  const path = databasePath(directory);
  const renamedPath = renamedPathOf(path);
  const isRenamed = (): boolean => !existsSync(path) && existsSync(renamedPath);
  if (!isRenamed()) return ok(undefined);
  const unlock = lockDirectory(directory, 'store');
  if (!unlock.ok) return unlock;
  try {
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, closeGraceMs);
    if (isRenamed()) renameDurably(renamedPath, path);
    return ok(undefined);
  } catch (error) {
    return refuse(
      'state-io',
      `A crash left the database as ${renamedPath}, and it cannot be renamed to ${path}: ${fileErrorText(error)}. Fix this, then start again.`,
    );
  } finally {
    unlock.value();
  }
}
