/** Writes and reads durable addresses as a JSON list of objects. */
import { ok, type Result } from '@hedgerow/core';
import { jsonItems } from '../../../support/jsonItems.ts';
import { escapeInvisible } from '../../../support/text.ts';
import type { Steps } from '../../../support/turns.ts';
import { roundingProblem } from './numbers.ts';
import { maxRowBytes, type RowList, refuseRowTooLarge } from './rowList.ts';
import { type Columns, fields, type Row, refuseBadFile } from './rows.ts';

const exampleEntry = '{"name": "laptop", "address": "10.8.0.2"}';

/** The refusal of JSON that is not a list. */
export const notAListRefusal: Result<never> = refuseBadFile(
  `it must be a list, such as [${exampleEntry}]`,
);

/** Yields one row per line, so that two exports can be compared with `diff`. */
export function* formatJson(rows: readonly Row[]): Generator<string> {
  yield '[';
  for (const [at, { name, address, pool, value, poolDefinitions }] of rows.entries()) {
    const entry = JSON.stringify({
      name,
      address,
      pool,
      value: value && JSON.parse(value),
      poolDefinitions,
    });
    yield `${at === 0 ? '' : ','}\n  ${escapeInvisible(entry)}`;
  }
  yield '\n]\n';
}

/** Adds the entries to `list`, and ignores their other fields. Codes: `bad-file`, `limit`. */
export function* parseJson(bytes: Buffer, columns: Columns, list: RowList): Steps<Result<void>> {
  const missingColumns = new Set(Object.values(columns).flatMap((title) => title || []));
  let row = 0;
  try {
    for (const item of jsonItems(bytes, '[]')) {
      row += 1;
      if (item.length > maxRowBytes) return refuseRowTooLarge(row);
      const entry = new Map(Object.entries(JSON.parse(item.toString()) ?? {}));
      for (const title of entry.keys()) missingColumns.delete(title);
      const rounding = findRoundingProblem(item, columns.value ?? 'value');
      if (rounding) return refuseBadFile(`the value in entry ${row} ${rounding}`);
      const added = addEntry(entry, row, columns, list);
      if (!added.ok) return added;
      yield;
    }
  } catch (error) {
    if (!(error instanceof SyntaxError)) throw error;
    const where = row === 0 ? 'it' : `entry ${row}`;
    return refuseBadFile(`${where} is not valid JSON (${escapeInvisible(error.message)})`);
  }
  const [missing] = row === 0 ? [] : missingColumns;
  return missing
    ? refuseBadFile(`no entry has the field "${missing}". Correct \`columns\``)
    : ok(undefined);
}

/** Checks the numbers in one field of a valid entry. Those in ignored fields may be of any length. */
function findRoundingProblem(item: Buffer, title: string): string | undefined {
  const text = item.toString();
  if (!text.startsWith('{') || roundingProblem(text) === undefined) return undefined;
  for (const member of jsonItems(item, '{}')) {
    const field = `{${member}}`;
    const problem = roundingProblem(field);
    if (problem && Object.hasOwn(JSON.parse(field), title)) return problem;
  }
  return undefined;
}

function addEntry(
  entry: ReadonlyMap<string, unknown>,
  row: number,
  columns: Columns,
  list: RowList,
): Result<void> {
  const [name, address, pool, value, definitions] = fields.map((field) =>
    entry.get(columns[field] ?? field),
  );
  const poolDefinitions = definitions ?? [];
  if (!Array.isArray(poolDefinitions) || poolDefinitions.some((each) => typeof each !== 'string'))
    return refuseBadFile(`entry ${row} needs a list of strings as "poolDefinitions"`);
  const texts = { name: name ?? '', address, pool: pool ?? '' };
  const invalidField = (['name', 'address', 'pool'] as const).find(
    (key) => typeof texts[key] !== 'string',
  );
  if (invalidField === undefined)
    return list.add({ ...(texts as Row), row, poolDefinitions }, value);
  return refuseBadFile(
    `entry ${row} needs a string as "${columns[invalidField] ?? invalidField}", as in ${exampleEntry}`,
  );
}
