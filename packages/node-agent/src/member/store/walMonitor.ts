/**
 * Notices that another process has merged the write-ahead log, as SQLite does when it closes a database. Transactions
 * that this process appended afterwards would be lost. That can happen once this program has read its own database,
 * if the other process takes no directory lock, like Hedgerow 0.4.0 or the `sqlite3` shell.
 */
import { closeSync, existsSync, fstatSync, openSync, readSync } from 'node:fs';
import { ok } from '@hedgerow/core';
import { type StorageResult, storageRefusal } from './database.ts';
import { blankHeader, walPath } from './writeAheadLog.ts';

/** Compares the log with how this process left it. */
export class WalMonitor {
  readonly #path: string;
  readonly #file: number;
  #expected: string | undefined;

  /** Watches the log of the open database at `path`. */
  static open(path: string): StorageResult<WalMonitor> {
    try {
      return ok(new WalMonitor(path));
    } catch (error) {
      return storageRefusal('storage-io', path, (error as Error).message);
    }
  }

  private constructor(path: string) {
    this.#path = path;
    this.#file = openSync(walPath(path), 'r');
    this.recordOwnWrite();
  }

  /** Call it after each write, because any may restart the log. */
  recordOwnWrite(): void {
    this.#expected = this.#observe();
  }

  /** True if the log was deleted or restarted since the last own write, while the database is still there. */
  wasMergedByOther(): boolean {
    const found = this.#observe();
    if (found === undefined || this.#expected === undefined) return false;
    return found !== this.#expected && existsSync(this.#path);
  }

  close(): void {
    closeSync(this.#file);
  }

  /** Undefined on a failing disk, which SQLite reports itself. */
  #observe(): string | undefined {
    try {
      const header = Buffer.alloc(blankHeader.length);
      readSync(this.#file, header, { position: 0 });
      return fstatSync(this.#file).nlink === 0 ? 'deleted' : header.toString('hex');
    } catch {
      return undefined;
    }
  }
}
