// The stored form of registers, and the row of this member's own. The row records what this node owns, so it has a
// checksum: a flipped bit must stop the start instead of changing an address.

import { createHash } from 'node:crypto';
import type { DatabaseSync, StatementSync } from 'node:sqlite';
import { ok, type Result, refuse } from '@hedgerow/core';
import { checkVersioned } from '@hedgerow/core/internal/codec';
import type { MemberId } from '@hedgerow/core/internal/crypto';
import type { Estate } from '@hedgerow/core/internal/estate';
import type { AcceptorRecord, Versioned } from '@hedgerow/core/internal/register';
import { type StorageResult, storageRefusal, tryStorage } from './database.ts';

/** One member's row in the table of registers. */
interface RegisterRow {
  load(): StorageResult<Versioned>;
  /** Writes the register. Call it inside a transaction. */
  write(value: Versioned): void;
}

/** Returns the reader and writer of the database row that holds this member's register. */
export function createRegisterRow(
  database: DatabaseSync,
  path: string,
  member: MemberId,
): RegisterRow {
  const refuseCorrupt = (detail: string): StorageResult<never> =>
    storageRefusal('storage-corrupt', path, `register of ${member}: ${detail}`);
  let put: StatementSync | undefined;
  return {
    load: () => {
      const found = tryStorage(
        path,
        () => database.prepare('SELECT value, sum FROM register WHERE member = ?').get(member),
        'storage-corrupt',
      );
      if (!found.ok) return found;
      if (found.value === undefined) return refuseCorrupt('missing');
      const { value, sum } = found.value;
      const parsed = decodeRegister({ text: String(value), sum: String(sum) }, checkVersioned);
      return parsed.ok ? ok(parsed.value) : refuseCorrupt(parsed.error.message);
    },
    write: (value) => {
      const { text, sum } = encodeRegister(value);
      put ??= database.prepare(
        'INSERT OR REPLACE INTO register (member, value, sum) VALUES (?, ?, ?)',
      );
      put.run(member, text, sum);
    },
  };
}

/** A register's text with the SHA-256 of it, 64 hex digits. */
interface ChecksummedText {
  readonly text: string;
  readonly sum: string;
}

/**
 * Encodes a register as one line of JSON, readable with `sqlite3`, and its checksum. Bytes become {"base64": "..."}.
 */
export function encodeRegister(value: Versioned | AcceptorRecord<Estate>): ChecksummedText {
  const text = JSON.stringify(toJsonValue(value));
  return { text, sum: checksumOf(text) };
}

/** Replaces byte arrays with base64, recursively. Skips the holdings, which have none and may number thousands. */
function toJsonValue(part: unknown): unknown {
  if (typeof part !== 'object' || part === null) return part;
  if (part instanceof Uint8Array) return { base64: Buffer.from(part).toString('base64') };
  if (Array.isArray(part)) return part.map(toJsonValue);
  const plain: Record<string, unknown> = { ...part };
  for (const key of Object.keys(plain)) {
    const value = plain[key];
    if (typeof value === 'object' && key !== 'holdings') plain[key] = toJsonValue(value);
  }
  return plain;
}

/** Decodes what `encodeRegister` wrote, checking the checksum and each field. Codes: `register-sum`, `register-malformed`. */
export function decodeRegister<T>(
  { text, sum }: ChecksummedText,
  check: (plain: unknown) => Result<T>,
): Result<T> {
  if (checksumOf(text) !== sum) return refuse('register-sum', 'its checksum does not match');
  try {
    return check(JSON.parse(text, reviveBytes));
  } catch (error) {
    return refuse('register-malformed', (error as Error).message);
  }
}

function reviveBytes(_key: string, part: unknown): unknown {
  if (typeof part !== 'object' || part === null || !('base64' in part)) return part;
  const bytes = Buffer.from(String(part.base64), 'base64');
  return bytes.toString('base64') === part.base64 ? new Uint8Array(bytes) : part;
}

function checksumOf(text: string): string {
  return createHash('sha256').update(text).digest('hex');
}
