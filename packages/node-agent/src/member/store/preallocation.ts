/**
 * Disk space that the database holds in advance, so that a node starts and opens blocks on a full disk.
 *
 * The space is inside the database's own files: free pages, and a write-ahead log that SQLite overwrites in a circle.
 * It is never returned to the file system, where another program could take it. A copy-on-write file system, such as
 * Btrfs or ZFS, needs free space even to overwrite a file, so this is no guarantee there.
 */
import { statfsSync, statSync } from 'node:fs';
import type { DatabaseSync } from 'node:sqlite';
import { ok } from '@hedgerow/core';
import { keepDiskSpace } from '../../support/disk.ts';
import { type StorageResult, tryStorage } from './database.ts';
import type { Store } from './types.ts';
import { blankHeader, maxWalPages, pageBytes, walPath } from './writeAheadLog.ts';

/** The size of the log, and of the free pages. */
const preallocatedBytes = 1024 * 1024;
/** Nothing is preallocated on a disk with less free space than this. */
const minFreeBytes = 8 * preallocatedBytes;

const fillerNoteName = 'filler';

/** Creates the store's methods that preallocate disk space and keep it. */
export function createPreallocation(
  database: DatabaseSync,
  path: string,
  { putNotes }: Pick<Store, 'putNotes'>,
): Pick<Store, 'preallocate' | 'close'> {
  database.exec(`PRAGMA wal_autocheckpoint = ${maxWalPages}`);
  return {
    preallocate(): StorageResult<void> {
      const freelistCount = tryStorage(path, () => database.prepare('PRAGMA freelist_count').get());
      if (!freelistCount.ok) return freelistCount;
      const hasFreePages =
        Number(freelistCount.value?.['freelist_count']) * pageBytes >= preallocatedBytes / 2;
      if ((hasFreePages && isLogPreallocated(path)) || freeBytes(path) < minFreeBytes)
        return ok(undefined);
      // Writing the filler grows both files, and deleting it shrinks neither.
      const filled = putNotes({ [fillerNoteName]: '-'.repeat(preallocatedBytes) }, 'boot');
      return filled.ok ? putNotes({ [fillerNoteName]: undefined }) : filled;
    },
    close(): void {
      // SQLite deletes the log once it has merged it into the database.
      if (isLogPreallocated(path))
        keepDiskSpace(walPath(path), blankHeader, () => database.close());
      else database.close();
    },
  };
}

function isLogPreallocated(path: string): boolean {
  try {
    return statSync(walPath(path)).size >= preallocatedBytes;
  } catch {
    return false;
  }
}

/** True if the disk has next to no free space. Some file systems refuse writes before they report none. */
export function isDiskFull(directory: string): boolean {
  return freeBytes(directory) < 64 * pageBytes;
}

/** Infinity if the file system reports no size. */
function freeBytes(path: string): number {
  try {
    const { bavail, blocks, bsize } = statfsSync(path);
    return blocks === 0 ? Infinity : bavail * bsize;
  } catch {
    return Infinity;
  }
}
