/** Lets one call at a time start a replica in a state directory. */
import type { Result } from '@hedgerow/core';
import { lockDirectory, refuseAlreadyOpen } from '../member/store/index.ts';

/** The paths in which this process is starting a replica. They may not exist yet. */
const startingDirs = new Set<string>();

/** Runs `start` with the directory locked, unless a replica runs or starts in it. Code: `storage-busy`. */
export async function withStartLock<T>(
  stateDir: string,
  start: () => Promise<Result<T>>,
): Promise<Result<T>> {
  if (startingDirs.has(stateDir)) return refuseAlreadyOpen(stateDir);
  const unlock = lockDirectory(stateDir, 'start');
  // The start itself creates a missing directory, and explains an unusable one.
  if (!unlock.ok && unlock.error.code === 'storage-busy') return unlock;
  startingDirs.add(stateDir);
  try {
    return await start();
  } finally {
    startingDirs.delete(stateDir);
    if (unlock.ok) unlock.value();
  }
}
