/** What the store knows of SQLite's write-ahead log as a file: sqlite.org/fileformat.html#wal_file_format. */
import { ok } from '@hedgerow/core';
import { type SyncedFile, syncFile } from '../../support/disk.ts';
import { type StorageResult, storageRefusal } from './database.ts';

/** The size of a page of the database. */
export const pageBytes: number = 4096;
/** The log starts again after this many pages. The rest of its space is for the transaction that passes this limit. */
export const maxWalPages: number = 200;

const headerLayout = { bytes: 32, saltAt: 16 };
const frameLayout = { bytes: 24 + pageBytes, saltAt: 8 };
const saltBytes = 8;

/** SQLite reads a log without a valid header as empty. */
export const blankHeader: Uint8Array = new Uint8Array(headerLayout.bytes);

/** The write-ahead log of the database at `path`. */
export function walPath(path: string): string {
  return `${path}-wal`;
}

/** True if the log has `maxWalPages` pages. Each start of the log draws a salt, which its header and its frames carry. */
export function isWalLong(log: SyncedFile): boolean {
  const lastFrameAt = headerLayout.bytes + (maxWalPages - 1) * frameLayout.bytes;
  return log
    .read(lastFrameAt + frameLayout.saltAt, saltBytes)
    .equals(log.read(headerLayout.saltAt, saltBytes));
}

/** Syncs what a killed process has left in the log. The next one reads that, and may repeat a vote without a write. */
export function syncWal(path: string): StorageResult<void> {
  try {
    syncFile(walPath(path));
    return ok(undefined);
  } catch (error) {
    return storageRefusal('storage-io', path, (error as Error).message);
  }
}
