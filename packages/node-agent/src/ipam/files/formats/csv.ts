/** Writes durable addresses as CSV, and reads them in the dialects that spreadsheets save. */
import { ok, type Result } from '@hedgerow/core';
import { parse } from 'csv-parse';
import { stringify } from 'csv-stringify/sync';
import { nextTurn } from '../../../support/turns.ts';
import { decodeNameCell, decodeValueCell, encodeNameCell, encodeValueCell } from './cells.ts';
import { isTruncated } from './csvEnd.ts';
import { dialect, type Header, isHeader } from './csvHeader.ts';
import { maxRowBytes, type RowList, refuseRowTooLarge } from './rowList.ts';
import { fields, type Row, refuseBadFile } from './rows.ts';

const bytesPerTurn = 16 * 1024;
/** The most rows without an address. A spreadsheet may save all of its empty rows, and has this many. */
const maxIgnoredRows = 1_048_576;

/** The cells of one row. */
interface CsvRow {
  readonly row: number;
  readonly cells: readonly string[];
}

/** Yields the header and the rows. The columns `value` and `poolDefinitions` appear only if a row has that field. */
export function* formatCsv(rows: readonly Row[]): Generator<string> {
  const optionalFields = (['value', 'poolDefinitions'] as const).filter((field) =>
    rows.some((row) => row[field] !== undefined),
  );
  yield stringify([['name', 'address', 'pool', ...optionalFields]]);
  for (const { name, address, pool, value, poolDefinitions } of rows) {
    // Also quote cells with a semicolon, because in some locales a spreadsheet would start a new cell there.
    yield stringify([[encodeNameCell(name), address, encodeNameCell(pool)]], {
      quoted_match: ';',
      eof: false,
    });
    const cells = {
      value: encodeValueCell(value),
      poolDefinitions: poolDefinitions ? encodeNameCell(poolDefinitions.join(' ')) : '',
    };
    // Quote all of these cells, so that an import can tell whether the last one is complete.
    yield `${optionalFields.map((field) => `,"${cells[field].replaceAll('"', '""')}"`).join('')}\n`;
  }
}

/** Adds the rows below the header to `list`, and ignores other columns. Codes: `bad-file`, `limit`. */
export async function parseCsv(
  bytes: Buffer,
  header: Header,
  list: RowList,
): Promise<Result<void>> {
  let row = header.row;
  let last: CsvRow | undefined;
  let previous: readonly string[] | undefined;
  for await (const record of readRecords(bytes, header)) {
    if (!record.ok) return record;
    row = record.value.row;
    if (row - list.rows.length > maxIgnoredRows)
      return refuseBadFile(
        `it has more than ${maxIgnoredRows} rows without an address. Remove them`,
      );
    if (isIgnored(header, record.value.cells)) continue;
    previous = last?.cells;
    last = record.value;
    const added = addRow(header, last, list);
    if (!added.ok) return added;
  }
  const end = bytes.toString('latin1', bytes.length - 1);
  if (end === '\n' || end === '\r') return ok(undefined);
  const endsInHeader = row === header.row;
  const endsInRow =
    last?.row === row && isTruncated(header, { cells: last.cells, previous, file: bytes });
  if (!endsInHeader && !endsInRow) return ok(undefined);
  return refuseBadFile(
    `it seems to be cut off inside row ${row}. Copy the file again, or end that row with a line break if it is complete`,
  );
}

function isIgnored(header: Header, cells: readonly string[]): boolean {
  const isComment = cells.length === 1 && cells[0]?.startsWith('#');
  return isComment || cells.every((cell) => cell === '') || isHeader(header, cells);
}

function addRow(
  { titles, indexes, delimiter }: Header,
  { row, cells }: CsvRow,
  list: RowList,
): Result<void> {
  const [name = '', address = '', pool = '', cell = '', definitions = ''] = fields.map((field) =>
    cells[indexes[field]]?.trim(),
  );
  if (name + address === '') return ok(undefined);
  if (cells.slice(titles.length).some((each) => each !== ''))
    return refuseBadFile(
      `row ${row} has more cells than the header. Put double quotes around a cell that contains ${JSON.stringify(delimiter)}`,
    );
  const value = decodeValueCell(cell, titles[indexes.value] ?? '');
  if (!value.ok) return refuseBadFile(`the value in row ${row} ${value.error.message}`);
  const poolDefinitions = definitions === '' ? [] : decodeNameCell(definitions).split(/\s+/);
  return list.add(
    { row, name: decodeNameCell(name), address, pool: decodeNameCell(pool), poolDefinitions },
    value.value,
  );
}

/** Parses one slice in each turn, from the header on. The caller must stop at a refusal. */
async function* readRecords(bytes: Buffer, header: Header): AsyncGenerator<Result<CsvRow>> {
  const records: CsvRow[] = [];
  let row = header.row;
  const parser = parse({
    ...dialect,
    delimiter: header.delimiter,
    on_record: (cells: string[]) => void records.push({ row: row++, cells }),
  });
  // The callbacks of `write` and `end` receive the same error.
  parser.on('error', () => undefined);
  let rowBytes = 0;
  for (let at = header.offset; at < bytes.length; at += bytesPerTurn) {
    const slice = bytes.subarray(at, at + bytesPerTurn);
    const isLast = at + bytesPerTurn >= bytes.length;
    const error = await new Promise((done: (error?: unknown) => void) =>
      isLast ? parser.end(slice, done) : parser.write(slice, done),
    );
    // Count the bytes here, because the parser's own limit does not count delimiters.
    rowBytes = records.length > 0 ? 0 : rowBytes + slice.length;
    for (const record of records.splice(0)) yield ok(record);
    if (error) yield refuseBadFile(`row ${row} has unmatched double quotes, or is cut off`);
    if (rowBytes > maxRowBytes) yield refuseRowTooLarge(row);
    await nextTurn();
  }
}
