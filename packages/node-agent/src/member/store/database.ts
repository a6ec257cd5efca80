// An exclusive SQLite connection. When a write returns, it is either on disk or has had no effect, except with
// `transactUnsynced`. This module translates SQLite's error codes into refusals.
import { dirname } from 'node:path';
import type { DatabaseSync } from 'node:sqlite';
import { ok, type Refusal, type Result, refuse } from '@hedgerow/core';
import { replaceThisHostAdvice } from '@hedgerow/core/internal/diagnostics';
import { diskSyncTimes } from '../../support/timings.ts';
import { isManagedByUpCommand } from '../../support/upHost.ts';
import { CorruptionError, defineRowSum } from './rowChecksums.ts';

/** The codes of a failed database operation. */
export type StorageFault =
  | 'storage-full'
  | 'storage-io'
  | 'storage-internal'
  | 'storage-busy'
  | 'storage-corrupt'
  | 'storage-readonly'
  | 'storage-newer'
  | 'storage-older'
  | 'storage-foreign';

/** Outcome of a storage operation. */
export type StorageResult<T> = Result<T, Refusal<StorageFault>>;

/** How long to wait for the lock of a previous agent that is shutting down. */
const busyTimeoutMs = 250;

/**
 * Maps SQLite's primary result codes (sqlite.org/rescode.html) to storage faults. An extended code has its primary code
 * in the low byte. Any other code indicates a bug in Hedgerow.
 */
const faultsBySqliteCode: Readonly<Record<number, StorageFault>> = {
  3: 'storage-io',
  5: 'storage-busy',
  6: 'storage-busy',
  7: 'storage-io',
  8: 'storage-readonly',
  10: 'storage-io',
  11: 'storage-corrupt',
  13: 'storage-full',
  14: 'storage-io',
  15: 'storage-io',
  22: 'storage-io',
  26: 'storage-corrupt',
};

const sqliteGenericErrorCode = 1;

/** Matches errors that are caused by the statement, and not by the file. SQLite gives both the same generic code. */
const badStatementPattern =
  /syntax error|unrecognized token|no such function|wrong number of arguments/;

const faultExplanations: Readonly<Record<StorageFault, string>> = {
  'storage-full': 'the disk, or the quota on it, is full. Nothing was changed. Free some space',
  'storage-io':
    'the operating system failed or refused an operation. Nothing was changed. Check the permissions of the file and ' +
    'the resource limits of this process; after an I/O error, check the kernel log',
  'storage-internal':
    `Hedgerow made a request that SQLite rejects on Node ${process.versions.node}. This is a bug in Hedgerow. ` +
    'Nothing was changed. Keep the state directory as it is, and report this message',
  'storage-busy':
    'another agent is running on this state directory, or is hung. Stop it, or give this agent its ' +
    'own directory with `stateDir`',
  'storage-corrupt':
    'it is damaged, so the space that this host owns is unknown. Do not restore an old copy: ' +
    'addresses would be allocated twice',
  'storage-readonly': 'it cannot be written. Mount its file system read-write',
  'storage-newer': 'a newer version of Hedgerow wrote it. Run that version, or a later one',
  'storage-older':
    'it was written by a version of Hedgerow without member admission, which this version does not ' +
    'support. Move the state directory away and join again, or run that version',
  'storage-foreign': 'it belongs to another program. Choose another directory with `stateDir`',
};

/** Says how to replace a member whose database is damaged or missing. */
export function replaceMemberAdvice(stateDir: string): string {
  return isManagedByUpCommand(stateDir)
    ? replaceThisHostAdvice
    : 'Stop the containers of this host, then run `hedgerow rejoin TOKEN` to join again as a new member';
}

/** A refusal that says which file, what happened to it, and what to do. */
export function storageRefusal(
  fault: StorageFault,
  path: string,
  detail = '',
): StorageResult<never> {
  const suffix = detail === '' ? '' : ` (${detail})`;
  const advice =
    fault === 'storage-corrupt'
      ? `. ${replaceMemberAdvice(dirname(path))}. See docs/runbooks/storage-failure.md`
      : '';
  return refuse(
    fault,
    `Cannot use the database ${path}: ${faultExplanations[fault]}${advice}${suffix}.`,
  );
}

/** Loads `node:sqlite` on first use: a static import would fail on an old Node before the version check could explain why. */
export function connect(path: string, options: { readonly timeout?: number } = {}): DatabaseSync {
  const database = new (process.getBuiltinModule('node:sqlite').DatabaseSync)(path, options);
  defineRowSum(database);
  return database;
}

/** Opens the file for this process alone: write-ahead log, every commit synced, lock kept until `close`. */
export function openDatabase(path: string): StorageResult<DatabaseSync> {
  return tryStorage(path, () => {
    const database = connect(path, { timeout: busyTimeoutMs });
    try {
      // Set the exclusive mode first, so that the write-ahead log needs no shared memory file.
      database.exec('PRAGMA locking_mode = EXCLUSIVE');
      database.exec('PRAGMA journal_mode = WAL');
      database.exec('PRAGMA synchronous = FULL');
      // On macOS a plain fsync leaves the data in the drive's cache. Other systems ignore this setting.
      database.exec('PRAGMA fullfsync = ON');
      database.exec('BEGIN IMMEDIATE; COMMIT');
    } catch (error) {
      database.close();
      throw error;
    }
    return database;
  });
}

interface WriteGuard {
  /** A refusal prevents the transaction. */
  before(): StorageResult<void>;
  /** Follows the transaction, also a failed one. */
  after(): void;
}

const writeGuards = new WeakMap<DatabaseSync, WriteGuard>();

/** Makes every later transaction call `guard`. */
export function guardWrites(database: DatabaseSync, guard: WriteGuard): void {
  writeGuards.set(database, guard);
}

/** Runs `work` as one transaction: durable when this succeeds, without effect when it does not. */
export function transactDurably<T>(
  database: DatabaseSync,
  path: string,
  work: () => T,
): StorageResult<T> {
  return transact(database, path, work, (ms) => diskSyncTimes.record(ms));
}

function transact<T>(
  database: DatabaseSync,
  path: string,
  work: () => T,
  onCommit?: (ms: number) => void,
): StorageResult<T> {
  const guard = writeGuards.get(database);
  const guardCheck = guard?.before();
  if (guardCheck?.ok === false) return guardCheck;
  return tryStorage(path, () => {
    database.exec('BEGIN IMMEDIATE');
    try {
      const value = work();
      const startedAtMs = performance.now();
      database.exec('COMMIT');
      onCommit?.(performance.now() - startedAtMs);
      return value;
    } catch (error) {
      rollBack(database);
      throw error;
    } finally {
      guard?.after();
    }
  });
}

/**
 * Runs `work` as one transaction that survives a crash of this process, but does not wait for the disk. A power loss
 * before the next durable transaction may undo it as a whole.
 */
export function transactUnsynced<T>(
  database: DatabaseSync,
  path: string,
  work: () => T,
): StorageResult<T> {
  const syncChange = tryStorage(path, () => database.exec('PRAGMA synchronous = NORMAL'));
  if (!syncChange.ok) return syncChange;
  try {
    return transact(database, path, work);
  } finally {
    // Turn syncing back on. An error here must stop the agent, because later writes would not be durable.
    database.exec('PRAGMA synchronous = FULL');
  }
}

/**
 * Turns SQLite's exceptions and `CorruptionError` into refusals. Any other exception is a bug, and is rethrown. `queryFault` is
 * the fault to report if SQLite rejects a well-formed statement.
 */
export function tryStorage<T>(
  path: string,
  work: () => T,
  queryFault: StorageFault = 'storage-internal',
): StorageResult<T> {
  try {
    return ok(work());
  } catch (error) {
    if (error instanceof CorruptionError)
      return storageRefusal('storage-corrupt', path, error.message);
    const { code, errcode, message } = error as Error & { code?: string; errcode?: number };
    if (code !== 'ERR_SQLITE_ERROR' || errcode === undefined) throw error;
    const isSchemaMismatch =
      errcode === sqliteGenericErrorCode && !badStatementPattern.test(message);
    const fault = isSchemaMismatch
      ? queryFault
      : (faultsBySqliteCode[errcode & 0xff] ?? 'storage-internal');
    return storageRefusal(fault, path, `SQLite ${errcode}: ${message}`);
  }
}

function rollBack(database: DatabaseSync): void {
  if (!database.isTransaction) return;
  try {
    database.exec('ROLLBACK');
  } catch {
    // Ignore a failed rollback, so that the original error is reported. SQLite rolls back by itself if it must.
  }
}
