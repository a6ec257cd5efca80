// The registers that this node stores as a guardian, one row per owner and epoch. Proposers rely on replies that were
// based on a row, so its promised ballot never decreases, and it is deleted only once its epoch has ended permanently.
import type { DatabaseSync, StatementSync } from 'node:sqlite';
import { ok, refuse } from '@hedgerow/core';
import { checkAcceptorRecord } from '@hedgerow/core/internal/codec';
import type { Estate } from '@hedgerow/core/internal/estate';
import { type AcceptorRecord, type Ballot, compareBallots } from '@hedgerow/core/internal/register';
import { type StorageResult, storageRefusal, transactDurably, tryStorage } from './database.ts';
import { decodeRegister, encodeRegister } from './registerRow.ts';
import type { Store } from './types.ts';

type Rows = Pick<Store, 'loadAcceptors' | 'persistAcceptor' | 'dropAcceptor'>;

/** Creates the store's methods for the registers that this node guards, after verifying all their rows. */
export function createAcceptorMethods(
  database: DatabaseSync,
  path: string,
  appendUpdate: (update: Uint8Array) => void,
): StorageResult<Rows> {
  const loadAcceptors = (): StorageResult<readonly AcceptorRecord<Estate>[]> =>
    load(database, path);
  const loaded = loadAcceptors();
  if (!loaded.ok) return loaded;
  const promises = new Map<string, Ballot>(
    loaded.value.map((record) => [keyOf(record), record.promised]),
  );
  let putStatement: StatementSync | undefined;
  return ok({
    loadAcceptors,
    persistAcceptor: (record, updates = []) => {
      const before = promises.get(keyOf(record));
      if (before !== undefined && compareBallots(record.promised, before) < 0) {
        throw new Error(`the promise for ${keyOf(record)} went back below ${before.counter}`);
      }
      if (hasUnsafeNumber(record)) {
        const problemText = `the register of ${keyOf(record)} has a counter that could not be read back`;
        return refuse(
          'storage-corrupt',
          `${problemText}: the change was not stored, and existing data is intact`,
        );
      }
      const { text, sum } = encodeRegister(record);
      const stored = transactDurably(database, path, () => {
        putStatement ??= database.prepare(
          'INSERT OR REPLACE INTO acceptors (owner, epoch, value, sum) VALUES (?, ?, ?, ?)',
        );
        putStatement.run(record.owner, record.set.epoch, text, sum);
        for (const update of updates) appendUpdate(update);
      });
      if (stored.ok) promises.set(keyOf(record), record.promised);
      return stored;
    },
    dropAcceptor: (owner, epoch) => {
      const dropped = transactDurably(database, path, () => {
        database.prepare('DELETE FROM acceptors WHERE owner = ? AND epoch = ?').run(owner, epoch);
      });
      if (dropped.ok) promises.delete(`${owner} in epoch ${epoch}`);
      return dropped;
    },
  });
}

/**
 * True if any number in the value is not a safe integer. A Byzantine owner could start a counter at the largest valid
 * number and then increment it. The next start could not read that row, and would treat the whole database as damaged.
 */
function hasUnsafeNumber(value: unknown): boolean {
  if (typeof value === 'number') return !Number.isSafeInteger(value);
  if (typeof value !== 'object' || value === null || value instanceof Uint8Array) return false;
  return Object.values(value).some(hasUnsafeNumber);
}

function load(
  database: DatabaseSync,
  path: string,
): StorageResult<readonly AcceptorRecord<Estate>[]> {
  const rows = tryStorage(
    path,
    () =>
      database
        .prepare(
          'SELECT owner, CAST(epoch AS TEXT) AS epoch, value, sum FROM acceptors ORDER BY owner, epoch',
        )
        .all(),
    'storage-corrupt',
  );
  if (!rows.ok) return rows;
  const refuseCorrupt = (detail: string): StorageResult<never> =>
    storageRefusal('storage-corrupt', path, `kept register of ${detail}`);
  const records: AcceptorRecord<Estate>[] = [];
  for (const { owner, epoch, value, sum } of rows.value) {
    const key = `${owner} in epoch ${epoch}`;
    const parsed = decodeRegister({ text: String(value), sum: String(sum) }, checkAcceptorRecord);
    if (!parsed.ok) return refuseCorrupt(`${key}: ${parsed.error.message}`);
    if (keyOf(parsed.value) !== key) return refuseCorrupt(`${key}: the row has another register`);
    records.push(parsed.value);
  }
  return ok(records);
}

function keyOf({ owner, set }: AcceptorRecord<Estate>): string {
  return `${owner} in epoch ${set.epoch}`;
}
