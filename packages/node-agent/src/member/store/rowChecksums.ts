// SQLite does not notice a flipped bit in a row, so every row carries a checksum. Registers have their own, in registerRow.ts.
// The others use the SQL function `row_sum`, a CRC-32 over the type, length and content of each column.
import type { DatabaseSync, SQLOutputValue } from 'node:sqlite';
import { crc32 } from 'node:zlib';

/** By table, the SQL expression that its column `sum` must equal. */
export const checksumSqlByTable = {
  meta: 'row_sum(name, value)',
  updates: 'row_sum(bytes)',
  checkpoint: 'row_sum(bytes, compacted)',
  notes: 'row_sum(name, value)',
  name_log: 'row_sum(key, value)',
  tokens: 'row_sum(id, invitation, revoked)',
  token_uses: 'row_sum(token, member)',
} as const;

type Table = keyof typeof checksumSqlByTable;

/** Thrown if a row differs from what was written. `guarded` turns the error into `storage-corrupt`. */
export class CorruptionError extends Error {}

/** Defines `row_sum` on a connection. */
export function defineRowSum(database: DatabaseSync): void {
  database.function('row_sum', { deterministic: true, varargs: true }, (...columns) => {
    let sum = 0;
    for (const column of columns) {
      const content = column instanceof Uint8Array ? column : String(column);
      sum = crc32(content, crc32(`${typeof column} ${content.length} `, sum));
      // Free this copy of the column now. Waiting for garbage collection would use as much memory as the database.
      if (column instanceof Uint8Array) (column.buffer as ArrayBuffer).transfer(0);
    }
    return sum;
  });
}

/**
 * Builds a SELECT for these columns that also tests each row's checksum. Pass each row to `assertIntact`, which throws if the
 * test failed.
 */
export function selectChecked(columns: string, table: Table): string {
  return `SELECT ${columns}, iif(sum IS ${checksumSqlByTable[table]}, NULL, '${table}') AS damaged FROM ${table}`;
}

/** Verifies a row from a `selectChecked` query, and returns it. Throws `CorruptionError` if its checksum is wrong. */
export function assertIntact<Row extends Record<string, SQLOutputValue> | undefined>(
  row: Row,
): Row {
  if (row?.['damaged'])
    throw new CorruptionError(`a row of table ${row['damaged']} has a wrong checksum`);
  return row;
}

/** Checks the structure of the file, its indexes, and the rows of `checksumSqlByTable`. Throws `CorruptionError`, or an error of SQLite. */
export function checkRows(database: DatabaseSync): void {
  const found = String(database.prepare('PRAGMA integrity_check(1)').get()?.['integrity_check']);
  if (found !== 'ok') throw new CorruptionError(found.replace(/\s+/g, ' '));
  // Detect a column name whose case was corrupted. SQL would still match it, but the returned rows would use it as is.
  const miscasedColumnQuery =
    'SELECT c.name FROM sqlite_schema t, pragma_table_info(t.name) c WHERE c.name != lower(c.name)';
  if (database.prepare(miscasedColumnQuery).get() !== undefined)
    throw new CorruptionError('a column has a wrong name');
  for (const table of Object.keys(checksumSqlByTable) as Table[]) {
    const selectDamaged = database.prepare(`${selectChecked('sum', table)} WHERE damaged NOT NULL`);
    // Skip the name log, which is too long for one turn of the event loop. Each start checks it page by page instead.
    if (table !== 'name_log') assertIntact(selectDamaged.get());
  }
}
