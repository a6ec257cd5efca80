// Reads the database of a running agent, so that a test can detect changes.

import { copyFileSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { databasePath } from '../../packages/node-agent/src/member/store/index.ts';

const tables = ['meta', 'register', 'updates', 'notes', 'acceptors', 'tokens', 'token_uses'];

/** Every row of every table, as text, in an order of its own. The agent has its database to itself, so this reads a copy. */
export function storedState(stateDir: string): string {
  const copy = mkdtempSync(join(tmpdir(), 'hedgerow-test-'));
  try {
    const [from, to] = [databasePath(stateDir), join(copy, 'copy.db')];
    // The log first: whatever leaves it meanwhile is in the database then, and read twice does no harm.
    copyFileSync(`${from}-wal`, `${to}-wal`);
    copyFileSync(from, to);
    const database = new DatabaseSync(to);
    const rows = tables.flatMap((table) =>
      database
        .prepare(`SELECT * FROM ${table}`)
        .all()
        .filter((row) => !isPreviousAddress(row))
        .map((row) => `${table} ${serializeRow(row)}`),
    );
    database.close();
    return rows.sort().join('\n');
  } finally {
    rmSync(copy, { recursive: true });
  }
}

/** The test's own containers, which start and end during an attack, change these notes. */
function isPreviousAddress({ name }: Record<string, unknown>): boolean {
  return typeof name === 'string' && /^(previous|upcoming) /.test(name);
}

/** Ignores promises to the owner, whose periodic reads of its register raise the promised ballot. */
function serializeRow({ sum, ...row }: Record<string, unknown>): string {
  const { owner, value } = row;
  if (typeof owner !== 'string' || typeof value !== 'string')
    return JSON.stringify({ ...row, sum }, hex);
  const acceptor = JSON.parse(value);
  if (acceptor.promised.proposer === owner) acceptor.promised = 'to its owner';
  return JSON.stringify({ ...row, value: acceptor });
}

function hex(_: string, value: unknown): unknown {
  return value instanceof Uint8Array ? Buffer.from(value).toString('hex') : value;
}
