/**
 * Durable transactions whose syncs do not block the event loop. `node:sqlite` is synchronous, so SQLite writes without
 * syncing, and this module syncs the files on another thread, in the order that SQLite itself keeps:
 *
 * 1. A transaction is appended to the write-ahead log. It is durable once the log is synced.
 * 2. A long log is merged into the database, which is then synced.
 * 3. The log starts again with a new header, which is synced before the old pages behind it are overwritten.
 *
 * Guarantee: no transaction of the store overtakes the sync of step 2 or 3, and none follows a failed sync. Linux
 * does not write a page again after its sync has failed, so a later sync would succeed without it.
 */
import type { DatabaseSync } from 'node:sqlite';
import { ok, refuse } from '@hedgerow/core';
import { keepDiskSpace, openForSyncs, type SyncedFile, whileRenamed } from '../../support/disk.ts';
import { diskSyncTimes } from '../../support/timings.ts';
import { guardWrites, type StorageResult, transactUnsynced, tryStorage } from './database.ts';
import type { WalMonitor } from './walMonitor.ts';
import { isWalLong, maxWalPages, walPath } from './writeAheadLog.ts';

interface DatabaseFiles {
  readonly main: SyncedFile;
  readonly log: SyncedFile;
}

/** Runs transactions on one connection, beside the store's synchronous ones. */
export class BackgroundWriter {
  readonly #database: DatabaseSync;
  readonly #path: string;
  readonly #monitor: WalMonitor;
  #files: DatabaseFiles | undefined;
  /** The file that must be synced before the next transaction. */
  #fileToSync: SyncedFile | undefined;
  /** True if another transaction has followed this writer's last, so that the end of the log may be unsynced. */
  #hasLaterTransaction = false;
  /** A refusal after a failed sync or another process's merge, or once the store is closed. */
  #health: StorageResult<void> = ok(undefined);
  #lastWork: Promise<unknown> = Promise.resolve();

  constructor(database: DatabaseSync, path: string, monitor: WalMonitor) {
    this.#database = database;
    this.#path = path;
    this.#monitor = monitor;
    guardWrites(database, {
      before: () => {
        this.#hasLaterTransaction = true;
        this.#checkSoleWriter();
        return this.#syncBarrier();
      },
      after: () => monitor.recordOwnWrite(),
    });
  }

  /** Runs `work` as one transaction, and resolves once that is durable. After a refusal, it may still have taken effect. */
  write(work: () => void): Promise<StorageResult<void>> {
    const written = this.#lastWork.then(() => this.#commit(work)).catch(this.#fail);
    this.#lastWork = written.then(() => this.#restartLongLog()).catch(this.#fail);
    return written;
  }

  /** Calls `closeDatabase` as soon as SQLite may delete the log. */
  close(closeDatabase: () => void): void {
    const isMergeLost = !this.#syncBarrier().ok && this.#fileToSync === this.#files?.main;
    this.#health = refuse('storage-io', `The database ${this.#path} is closed.`);
    // SQLite would merge its outdated view of the log, but leaves a database alone that has been renamed.
    if (this.#database.isOpen && this.#monitor.wasMergedByOther())
      whileRenamed(this.#path, () => this.#database.close());
    // After a failed merge, keep the log unchanged, so that the next start merges it again.
    else if (isMergeLost)
      keepDiskSpace(walPath(this.#path), new Uint8Array(), () => this.#database.close());
    else closeDatabase();
    // Close these last, because closing any descriptor of a file ends the process's lock on it.
    this.#files?.main.close();
    this.#files?.log.close();
    this.#monitor.close();
  }

  async #commit(work: () => void): Promise<StorageResult<void>> {
    if (!this.#checkSoleWriter().ok) return this.#health;
    this.#files ??= { log: openForSyncs(walPath(this.#path)), main: openForSyncs(this.#path) };
    const committed = this.#withoutAutoCheckpoint(() =>
      transactUnsynced(this.#database, this.#path, work),
    );
    this.#hasLaterTransaction = false;
    const startedAtMs = performance.now();
    await this.#files.log.sync();
    diskSyncTimes.record(performance.now() - startedAtMs);
    return committed.ok ? this.#health : committed;
  }

  async #restartLongLog(): Promise<void> {
    const files = this.#files;
    if (!files || !this.#health.ok || this.#hasLaterTransaction || !isWalLong(files.log)) return;
    await this.#executeAndSync('PRAGMA wal_checkpoint', files.main);
    if (!this.#health.ok) return;
    // Restart the log by rewriting a single page. A power cut then leaves the old log whole, or spoils its first
    // page and thus all of it. A longer write could leave a valid beginning, which would undo a part of the merge.
    const version = this.#database.prepare('PRAGMA user_version').get()?.['user_version'];
    await this.#executeAndSync(`PRAGMA user_version = ${version}`, files.log);
  }

  /** A statement that fails, as on a full disk, only leaves the log long. The next write tries again. */
  async #executeAndSync(statement: string, file: SyncedFile): Promise<void> {
    if (!this.#checkSoleWriter().ok) return;
    this.#fileToSync = file;
    this.#database.exec('PRAGMA synchronous = OFF');
    this.#withoutAutoCheckpoint(() => tryStorage(this.#path, () => this.#database.exec(statement)));
    this.#monitor.recordOwnWrite();
    this.#database.exec('PRAGMA synchronous = FULL');
    await file.sync();
    if (this.#health.ok) this.#fileToSync = undefined;
  }

  #withoutAutoCheckpoint<T>(work: () => T): T {
    this.#database.exec('PRAGMA wal_autocheckpoint = 0');
    try {
      return work();
    } finally {
      this.#database.exec(`PRAGMA wal_autocheckpoint = ${maxWalPages}`);
    }
  }

  #checkSoleWriter(): StorageResult<void> {
    if (this.#health.ok && this.#monitor.wasMergedByOther())
      this.#health = refuse(
        'storage-io',
        `Cannot use the database ${this.#path}: another process has opened it, so further writes would be lost. Stop that process, then restart this one.`,
      );
    return this.#health;
  }

  /** Waits on the event loop for the sync that a transaction must not overtake. */
  #syncBarrier(): StorageResult<void> {
    if (!this.#health.ok) return this.#health;
    try {
      this.#fileToSync?.syncNow();
    } catch (error) {
      return this.#fail(error as Error);
    }
    this.#fileToSync = undefined;
    return this.#health;
  }

  readonly #fail = ({ message }: Error): StorageResult<void> => {
    this.#health = refuse(
      'storage-io',
      `Cannot use the database ${this.#path}: a write did not reach the disk (${message}). Repair the disk, then restart the agent.`,
    );
    return this.#health;
  };
}
