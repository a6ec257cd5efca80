// The identity of a store. It is written when the database is created, and never changes.
import { randomBytes } from 'node:crypto';
import type { DatabaseSync } from 'node:sqlite';
import { ok } from '@hedgerow/core';
import * as z from 'zod';
import { type StorageResult, storageRefusal, tryStorage } from './database.ts';
import type { StoreIdentity } from './types.ts';

/** Bytes of a pre-shared key of libp2p private networks. */
const pskLength = 32;

const bytes = z.instanceof(Uint8Array);
const metaSchema = z.object({
  store: z.string(),
  member: z.string(),
  network: z.string(),
  genesis: bytes,
  psk: bytes.refine((key) => key.length === pskLength, 'not 32 bytes'),
  bootstrap: z.string().transform((text) => z.array(z.string()).parse(JSON.parse(text))),
});

/** A random id for a new database. It has only 16 characters, because every gossiped update contains it. */
export function newStoreId(): string {
  return randomBytes(12).toString('base64url');
}

/** Writes the identity. Call it in the transaction that creates the tables. */
export function writeMeta(database: DatabaseSync, storeId: string, identity: StoreIdentity): void {
  const { member, network, genesis, psk, bootstrap } = identity;
  const insert = database.prepare(
    'INSERT INTO meta (name, value, sum) VALUES (:name, :value, row_sum(:name, :value))',
  );
  insert.run({ name: 'store', value: storeId });
  insert.run({ name: 'member', value: member });
  insert.run({ name: 'network', value: network });
  insert.run({ name: 'genesis', value: genesis });
  insert.run({ name: 'psk', value: psk });
  insert.run({ name: 'bootstrap', value: JSON.stringify(bootstrap) });
}

/** Reads the store's id and identity. Refuses with `storage-corrupt` if a field is missing or malformed. */
export function readMeta(
  database: DatabaseSync,
  path: string,
): StorageResult<{ readonly storeId: string; readonly identity: StoreIdentity }> {
  const rows = tryStorage(path, () => database.prepare('SELECT name, value FROM meta').all());
  if (!rows.ok) return rows;
  const fields = Object.fromEntries(rows.value.map((row) => [String(row['name']), row['value']]));
  try {
    const { store, ...identity } = metaSchema.parse(fields);
    return ok({ storeId: store, identity });
  } catch {
    return storageRefusal('storage-corrupt', path, 'table meta');
  }
}
