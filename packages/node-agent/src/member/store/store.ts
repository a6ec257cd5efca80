// Opens the database of a node that has joined before. See `Store` for what it guarantees.
import { existsSync, statSync } from 'node:fs';
import { join } from 'node:path';
import type { DatabaseSync } from 'node:sqlite';
import { ok, type Result, refuse } from '@hedgerow/core';
import type { Versioned } from '@hedgerow/core/internal/register';
import { createAcceptorMethods } from './acceptorRows.ts';
import { BackgroundWriter } from './backgroundWriter.ts';
import {
  openDatabase,
  type StorageResult,
  storageRefusal,
  transactDurably,
  tryStorage,
} from './database.ts';
import { lockDirectory } from './directoryLock.ts';
import { readMeta } from './meta.ts';
import { createNameLogMethods } from './nameLogRows.ts';
import { createNoteMethods } from './notes.ts';
import { createPreallocation } from './preallocation.ts';
import { createRegisterRow } from './registerRow.ts';
import { checkRows } from './rowChecksums.ts';
import { checkSchema, markLevel } from './schema.ts';
import { createTokenMethods } from './tokens.ts';
import type { Store, StoreWrite } from './types.ts';
import { createCheckpointMethods, openUpdateLog } from './updateLog.ts';
import { WalMonitor } from './walMonitor.ts';
import { syncWal } from './writeAheadLog.ts';

/** Tunables of a store. */
export interface StoreOptions {
  /** Refuse to grow beyond this many bytes, as if the disk were full. Unlimited by default. */
  readonly maxBytes?: number;
  /** Keep no empty write-ahead log after `close`, so that the database is a single file. */
  readonly releasesPreallocated?: boolean;
}

/** The database in a state directory. */
export function databasePath(directory: string): string {
  return join(directory, 'hedgerow.db');
}

/** Opens an existing store, takes its lock and checks every row. Codes: `storage-missing` and those of `StorageFault`. */
export function openStore(directory: string, options: StoreOptions = {}): Result<Store> {
  const path = databasePath(directory);
  if (!existsSync(path)) return refuse('storage-missing', `There is no database ${path}.`);
  // Refuse an empty file, because SQLite would treat it as a new database and delete its write-ahead log.
  if (statSync(path).size === 0)
    return storageRefusal('storage-corrupt', path, 'the file is empty');
  const unlock = lockDirectory(directory, 'store');
  if (!unlock.ok) return unlock;
  let store: StorageResult<Store> | undefined;
  try {
    store = openLocked(path, options, unlock.value);
    return store;
  } finally {
    if (!store?.ok) unlock.value();
  }
}

function openLocked(path: string, options: StoreOptions, unlock: () => void): StorageResult<Store> {
  const opened = openDatabase(path);
  if (!opened.ok) return opened;
  const checked = checkDatabase(opened.value, path);
  const store = checked.ok ? assembleStore(opened.value, path, options, unlock) : checked;
  if (!store.ok) opened.value.close();
  return store;
}

/** Migrates the database and checks its rows. After the migration, a missing table or column means damage. */
function checkDatabase(database: DatabaseSync, path: string): StorageResult<void> {
  const synced = syncWal(path);
  if (!synced.ok) return synced;
  const migrated = checkSchema(database, path);
  return migrated.ok ? tryStorage(path, () => checkRows(database), 'storage-corrupt') : migrated;
}

/** Throws if writing `next` would roll the register back to an earlier ballot. */
function assertBallotOrder(last: Versioned, next: Versioned): void {
  if (hasEarlierBallot(next, last)) {
    throw new Error(
      `the register went back from ballot ${ballotText(last)} to ${ballotText(next)}`,
    );
  }
}

function assembleStore(
  database: DatabaseSync,
  path: string,
  options: StoreOptions,
  unlock: () => void,
): StorageResult<Store> {
  if (options.maxBytes !== undefined) limitSize(database, options.maxBytes);
  const meta = readMeta(database, path);
  if (!meta.ok) return meta;
  const { storeId, identity } = meta.value;
  const register = createRegisterRow(database, path, identity.member);
  const loaded = register.load();
  if (!loaded.ok) return loaded;
  const { append, load, numberOf, read, compact } = openUpdateLog(database, path);
  const acceptors = createAcceptorMethods(database, path, append);
  if (!acceptors.ok) return acceptors;
  const notes = createNoteMethods(database, path);
  const preallocation = createPreallocation(database, path, notes);
  const monitor = WalMonitor.open(path);
  if (!monitor.ok) return monitor;
  const writer = new BackgroundWriter(database, path, monitor.value);
  let lastRegister = loaded.value;

  const persist = (write: StoreWrite): StorageResult<void> => {
    const next = write.register ?? lastRegister;
    assertBallotOrder(lastRegister, next);
    const updates = write.updates ?? [];
    const written = transactDurably(database, path, () => {
      if (write.register !== undefined) register.write(write.register);
      for (const update of updates) append(update);
    });
    if (!written.ok) return written;
    lastRegister = next;
    return written;
  };

  return ok({
    storeId,
    identity,
    loadRegister: register.load,
    ...acceptors.value,
    loadUpdates: load,
    numberOf,
    readUpdate: read,
    persist,
    appendUpdates: (updates) => persist({ updates }),
    compact,
    ...createCheckpointMethods(database, path, append),
    ...createNameLogMethods(database, path, writer),
    ...notes,
    markLevel: (level) => markLevel(database, path, level),
    ...createTokenMethods(database, path),
    preallocate: preallocation.preallocate,
    close() {
      try {
        writer.close(options.releasesPreallocated ? () => database.close() : preallocation.close);
      } finally {
        unlock();
      }
    },
  });
}

function limitSize(database: DatabaseSync, maxBytes: number): void {
  const pageSize = Number(database.prepare('PRAGMA page_size').get()?.['page_size']);
  database.exec(`PRAGMA max_page_count = ${Math.max(1, Math.floor(maxBytes / pageSize))}`);
}

/** True if `one` has an earlier epoch, or an earlier ballot in the same epoch. Each epoch begins at ballot 0. */
function hasEarlierBallot(one: Versioned, other: Versioned): boolean {
  const epochDifference = one.estate.guardians.epoch - other.estate.guardians.epoch;
  return epochDifference === 0 ? one.ballot.counter < other.ballot.counter : epochDifference < 0;
}

function ballotText({ ballot, estate }: Versioned): string {
  return `${ballot.counter} of epoch ${estate.guardians.epoch}`;
}
