/** Writes and reads durable addresses as a JSON list of objects. */
import { ok, type Result } from '@hedgerow/core';
import { escapeInvisible } from '../text.ts';
import type { Steps } from '../turns.ts';
import { badFile, type NumberedRow, type Row } from './rows.ts';

const example = '{"name": "laptop", "address": "10.8.0.2"}';

/** Writes one row per line, so that two exports can be compared with `diff`. */
export function* formatJson(rows: readonly Row[]): Steps<string> {
  const lines: string[] = [];
  for (const { name, address, pool } of rows) {
    lines.push(`\n  ${escapeInvisible(JSON.stringify({ name, address, pool }))}`);
    yield;
  }
  return `[${lines.join(',')}\n]\n`;
}

/** Reads the rows, and ignores their other fields. Code: `bad-file`. */
export function* parseJson(text: string): Steps<Result<readonly NumberedRow[]>> {
  let list: unknown;
  try {
    list = JSON.parse(text);
  } catch (error) {
    return badFile(`it is not valid JSON (${escapeInvisible((error as Error).message)})`);
  }
  if (!Array.isArray(list)) return badFile(`it must be a list, such as [${example}]`);
  const rows: NumberedRow[] = [];
  for (const entry of list) {
    const row = rows.length + 1;
    const fields = { name: entry?.name ?? '', address: entry?.address, pool: entry?.pool ?? '' };
    const wrong = Object.entries(fields).find(([, value]) => typeof value !== 'string');
    if (wrong) return badFile(`entry ${row} needs a string as "${wrong[0]}", as in ${example}`);
    rows.push({ ...fields, row });
    yield;
  }
  return ok(rows);
}
