// Creates a new member's database atomically: it is built under a temporary name, synced, and then linked into place.
import { randomBytes } from 'node:crypto';
import { readdirSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import type { DatabaseSync } from 'node:sqlite';
import { ok, type Result, refuse } from '@hedgerow/core';
import { highestLevel } from '@hedgerow/core/internal/membership';
import { createDurably, linkDurably, removeDurably } from '../../support/disk.ts';
import { fileErrorText } from '../../support/fileErrorText.ts';
import {
  connect,
  type StorageResult,
  storageRefusal,
  transactDurably,
  tryStorage,
} from './database.ts';
import { writeMeta } from './meta.ts';
import { createNoteMethods, ephemeralNoteKey } from './notes.ts';
import { createRegisterRow } from './registerRow.ts';
import { createTablesSql, markLevel } from './schema.ts';
import { databasePath } from './store.ts';
import type { NewStoreContents } from './types.ts';
import { insertUpdateSql } from './updateLog.ts';

/** Creates `hedgerow.db`, never over an existing one. Codes: `storage-exists` and `StorageFault`. */
export function createStore(directory: string, contents: NewStoreContents): Result<void> {
  const path = databasePath(directory);
  const tempPath = `${path}.${randomBytes(6).toString('hex')}.new`;
  try {
    const built = buildStore(tempPath, contents);
    if (!built.ok) return built;
    linkDurably(tempPath, path);
    return ok(undefined);
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code === 'EEXIST') {
      return refuse(
        'storage-exists',
        `${path} exists: this host is already a member, and starting over would allocate its addresses ` +
          'twice. Use another state directory with `stateDir`.',
      );
    }
    if (code === undefined || code.startsWith('ERR_')) throw error;
    const isFull = code === 'ENOSPC' || code === 'EDQUOT';
    return storageRefusal(isFull ? 'storage-full' : 'storage-io', path, fileErrorText(error));
  } finally {
    removeTempFiles(tempPath);
  }
}

function buildStore(tempPath: string, contents: NewStoreContents): StorageResult<void> {
  createDurably(tempPath, '', 0o600);
  const opened = tryStorage(tempPath, () => connect(tempPath));
  if (!opened.ok) return opened;
  const database = opened.value;
  try {
    const built = transactDurably(database, tempPath, () => {
      database.exec(createTablesSql);
      writeMeta(database, contents.storeId, contents);
      createRegisterRow(database, tempPath, contents.member).write(contents.register);
      const insert = database.prepare(insertUpdateSql);
      for (const bytes of contents.updates) insert.run({ bytes });
    });
    return built.ok && contents.ephemeral ? markEphemeral(database, tempPath) : built;
  } finally {
    database.close();
  }
}

function markEphemeral(database: DatabaseSync, path: string): StorageResult<void> {
  const noted = createNoteMethods(database, path).putNotes({ [ephemeralNoteKey]: 'yes' });
  return noted.ok ? markLevel(database, path, highestLevel) : noted;
}

function removeTempFiles(tempPath: string): void {
  const directory = dirname(tempPath);
  for (const name of readdirSync(directory)) {
    if (name.startsWith(basename(tempPath))) removeDurably(join(directory, name));
  }
}
