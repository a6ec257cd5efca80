/** Writes durable addresses as CSV, and reads them in the dialects that spreadsheets save. */
import { Readable } from 'node:stream';
import { ok, type Result } from '@hedgerow/core';
import { CsvError, parse } from 'csv-parse';
import { parse as parseAtOnce } from 'csv-parse/sync';
import { stringify } from 'csv-stringify/sync';
import { nextTurn, type Steps } from '../turns.ts';
import { cellOf, nameOfCell } from './cells.ts';
import { badFile, type NumberedRow, type Row } from './rows.ts';

const fields = ['name', 'address', 'pool'] as const;
const delimiters = [',', ';', '\t', '|'];
/** The header must be among this many first lines. */
const headerLines = 50;
const bytesPerTurn = 16 * 1024;
const dialect = {
  record_delimiter: ['\r\n', '\n', '\r'],
  relax_column_count: true,
  relax_quotes: true,
  trim: true,
};

interface Header {
  readonly delimiter: string;
  readonly columns: readonly string[];
  readonly row: number;
  /** The position of the header in the text. */
  readonly offset: number;
}

/** Writes the rows under a header. Text beyond ASCII gets a byte order mark, without which Excel does not assume UTF-8. */
export function* formatCsv(rows: readonly Row[]): Steps<string> {
  let text = stringify([[...fields]]);
  for (const { name, address, pool } of rows) {
    // Also quote cells with a semicolon, because in some locales a spreadsheet would start a new cell there.
    text += stringify([[cellOf(name), address, cellOf(pool)]], { quoted_match: ';' });
    yield;
  }
  return /\P{ASCII}/u.test(text) ? `\ufeff${text}` : text;
}

/** Reads the rows below the header, and ignores other columns. Code: `bad-file`. */
export async function parseCsv(text: string): Promise<Result<readonly NumberedRow[]>> {
  const header = findHeader(text);
  if (!header.ok) return header;
  const { delimiter, columns, offset } = header.value;
  const parser = Readable.from(slicesOf(text.slice(offset))).pipe(parse({ ...dialect, delimiter }));
  const rows: NumberedRow[] = [];
  let row = header.value.row - 1;
  try {
    for await (const cells of parser as AsyncIterable<string[]>) {
      row += 1;
      const [name = '', address = '', pool = ''] = fields.map((field) =>
        cells[columns.indexOf(field)]?.trim(),
      );
      const isHeader = columnOf(name) === 'name' && columnOf(address) === 'address';
      const isComment = cells.length === 1 && cells[0]?.startsWith('#');
      if (isHeader || isComment || name + address === '') continue;
      if (cells.slice(columns.length).some((cell) => cell !== ''))
        return badFile(
          `row ${row} has more cells than the header. Put double quotes around a name that contains ${JSON.stringify(delimiter)}`,
        );
      rows.push({ row, name: nameOfCell(name), address, pool: nameOfCell(pool) });
    }
  } catch (error) {
    if (!(error instanceof CsvError)) throw error;
    return badFile(`row ${header.value.row + parser.info.records} has unmatched double quotes`);
  }
  return ok(rows);
}

async function* slicesOf(text: string): AsyncGenerator<Buffer> {
  const bytes = Buffer.from(text);
  for (let at = 0; at < bytes.length; at += bytesPerTurn) {
    yield bytes.subarray(at, at + bytesPerTurn);
    await nextTurn();
  }
}

/** Finds the first line that names both required columns. That line also shows the delimiter. */
function findHeader(text: string): Result<Header> {
  let offset = 0;
  for (const [at, line] of text.split(/(?<=\n|\r(?!\n))/, headerLines).entries()) {
    for (const delimiter of delimiters) {
      const options = { ...dialect, delimiter, skip_records_with_error: true };
      const columns = parseAtOnce(line.slice(0, bytesPerTurn), options)[0]?.map(columnOf) ?? [];
      if (!columns.includes('name') || !columns.includes('address')) continue;
      const twice = fields.find((field) => columns.indexOf(field) !== columns.lastIndexOf(field));
      if (twice) return badFile(`the header has two columns for the ${twice}. Rename one`);
      return ok({ delimiter, columns, row: at + 1, offset });
    }
    offset += line.length;
  }
  if (/^[^\n]*\.(csv|json)$/i.test(text))
    return badFile('this looks like its path. Pass its content instead');
  return badFile(
    'it is neither JSON nor CSV with the columns "name" and "address". Add a first row that names the columns, such as: name,address',
  );
}

function columnOf(title: string): string {
  const word = title.toLowerCase().replace(/[\s_#-]/g, '');
  return word === 'ip' || word === 'ipaddress' ? 'address' : word;
}
