// The stored form of registers, and the row of this member's own. The row records what this node owns, so it has a
// checksum: a flipped bit must stop the start instead of changing an address.

import { createHash } from 'node:crypto';
import type { DatabaseSync, StatementSync } from 'node:sqlite';
import { ok, type Result, refuse } from '@hedgerow/core';
import { checkVersioned } from '@hedgerow/core/codec';
import type { MemberId } from '@hedgerow/core/crypto';
import type { Estate } from '@hedgerow/core/estate';
import type { AcceptorRecord, Versioned } from '@hedgerow/core/register';
import { guarded, type Stored, storageRefusal } from './database.ts';

/** One member's row in the table of registers. */
interface RegisterRow {
  load(): Stored<Versioned>;
  /** Writes the register. Call it inside a transaction. */
  write(value: Versioned): void;
}

/** Returns the reader and writer of the database row that holds this member's register. */
export function registerRow(database: DatabaseSync, path: string, member: MemberId): RegisterRow {
  const corrupt = (detail: string): Stored<never> =>
    storageRefusal('storage-corrupt', path, `register of ${member}: ${detail}`);
  let put: StatementSync | undefined;
  return {
    load: () => {
      const found = guarded(
        path,
        () => database.prepare('SELECT value, sum FROM register WHERE member = ?').get(member),
        'storage-corrupt',
      );
      if (!found.ok) return found;
      if (found.value === undefined) return corrupt('missing');
      const { value, sum } = found.value;
      const parsed = fromText({ text: String(value), sum: String(sum) }, checkVersioned);
      return parsed.ok ? ok(parsed.value) : corrupt(parsed.error.message);
    },
    write: (value) => {
      const { text, sum } = toText(value);
      put ??= database.prepare(
        'INSERT OR REPLACE INTO register (member, value, sum) VALUES (?, ?, ?)',
      );
      put.run(member, text, sum);
    },
  };
}

/** A register's text with the SHA-256 of it, 64 hex digits. */
interface Summed {
  readonly text: string;
  readonly sum: string;
}

/**
 * Encodes a register as one line of JSON, readable with `sqlite3`, and its checksum. Bytes become {"base64": "..."}.
 */
export function toText(value: Versioned | AcceptorRecord<Estate>): Summed {
  const text = JSON.stringify(plainOf(value));
  return { text, sum: sumOf(text) };
}

/** Replaces byte arrays with base64, recursively. Skips the holdings, which have none and may number thousands. */
function plainOf(part: unknown): unknown {
  if (typeof part !== 'object' || part === null) return part;
  if (part instanceof Uint8Array) return { base64: Buffer.from(part).toString('base64') };
  if (Array.isArray(part)) return part.map(plainOf);
  const plain: Record<string, unknown> = { ...part };
  for (const key of Object.keys(plain)) {
    const value = plain[key];
    if (typeof value === 'object' && key !== 'holdings') plain[key] = plainOf(value);
  }
  return plain;
}

/** Decodes what `toText` wrote, checking the checksum and each field. Codes: `register-sum`, `register-malformed`. */
export function fromText<T>(
  { text, sum }: Summed,
  check: (plain: unknown) => Result<T>,
): Result<T> {
  if (sumOf(text) !== sum) return refuse('register-sum', 'its checksum does not match');
  try {
    return check(JSON.parse(text, withBytes));
  } catch (error) {
    return refuse('register-malformed', (error as Error).message);
  }
}

function withBytes(_key: string, part: unknown): unknown {
  if (typeof part !== 'object' || part === null || !('base64' in part)) return part;
  const bytes = Buffer.from(String(part.base64), 'base64');
  return bytes.toString('base64') === part.base64 ? new Uint8Array(bytes) : part;
}

function sumOf(text: string): string {
  return createHash('sha256').update(text).digest('hex');
}
