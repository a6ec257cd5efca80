/** Finds the header of a CSV file, its delimiter, and the column of each field. */
import { ok, type Result } from '@hedgerow/core';
import type { Options } from 'csv-parse';
import { parse } from 'csv-parse/sync';
import { escapeInvisible, formatList } from '../../../support/text.ts';
import { type Columns, type Field, fields, refuseBadFile } from './rows.ts';

const delimiters = [',', ';', '\t', '|'];
/** The header must be among this many first lines. */
const maxHeaderLines = 50;
/** Only this many characters of a line are searched for titles. */
const maxHeaderLength = 16 * 1024;

/** The parser's options for the files that spreadsheets save. */
export const dialect: Pick<
  Options,
  'record_delimiter' | 'relax_column_count' | 'relax_quotes' | 'trim'
> = {
  record_delimiter: ['\r\n', '\n', '\r'],
  relax_column_count: true,
  relax_quotes: true,
  trim: true,
};

/** One line of the file, read as a header. */
export interface Header {
  readonly delimiter: string;
  readonly titles: readonly string[];
  /** The position of each field among the titles, or -1. */
  readonly indexes: Readonly<Record<Field, number>>;
  readonly row: number;
  /** The position of the line in the file, in bytes. */
  readonly offset: number;
}

/** Finds the first line of `start` that has the name, the address and every chosen column. Code: `bad-file`. */
export function findHeader(start: string, columns: Columns): Result<Header> {
  const requiredFields = fields.filter(
    (each) => each === 'name' || each === 'address' || columns[each],
  );
  const missingFields = ({ indexes }: Header): Field[] =>
    requiredFields.filter((field) => indexes[field] < 0);
  const incompleteHeaders: Header[] = [];
  for (const header of candidateHeaders(start, columns)) {
    if (missingFields(header).length === 0) return checkUnique(header, columns);
    if (header.titles.length > 1) incompleteHeaders.push(header);
  }
  if (/^[^\n]*\.(csv|json)$/i.test(start))
    return refuseBadFile('this looks like its path. Pass its content instead');
  const [best] = incompleteHeaders.sort(
    (a, b) =>
      missingFields(a).length - missingFields(b).length ||
      nonEmptyTitles(b).length - nonEmptyTitles(a).length,
  );
  if (best === undefined || best.titles.some(isLikeAddress))
    return refuseBadFile(
      'it is neither JSON nor CSV with the columns "name" and "address". Add a first row that names the columns, such as: name,address',
    );
  const missingTitles = missingFields(best).map((field) => quoted(columns[field] ?? field));
  return refuseBadFile(
    `it has no column ${missingTitles.join(' or ')}. Row ${best.row} has the columns ${formatList(nonEmptyTitles(best).map(quoted), 64)}. Choose the one for the ${missingFields(best).join(' and the ')} with \`columns\``,
  );
}

function* candidateHeaders(start: string, columns: Columns): Generator<Header> {
  let offset = 0;
  for (const [index, line] of start.split(/(?<=\n|\r(?!\n))/, maxHeaderLines).entries()) {
    for (const delimiter of delimiters) {
      const options = { ...dialect, delimiter, skip_records_with_error: true };
      const [titles = []] = parse(line.slice(0, maxHeaderLength), options);
      const indexEntries = fields.map((field) => [
        field,
        columnIndexesOf(field, titles, columns)[0] ?? -1,
      ]);
      yield {
        delimiter,
        titles,
        indexes: Object.fromEntries(indexEntries),
        row: index + 1,
        offset,
      };
    }
    offset += Buffer.byteLength(line);
  }
}

/** The columns that have a field's title. A column that was chosen for one field is no default for another. */
function columnIndexesOf(field: Field, titles: readonly string[], columns: Columns): number[] {
  const chosenTitle = columns[field];
  if (chosenTitle === '') return [];
  const chosenTitles = Object.values(columns).map((title) => normalizeTitle(title ?? ''));
  const matches = (title: string): boolean =>
    chosenTitle === undefined
      ? fieldOf(title) === normalizeTitle(field) && !chosenTitles.includes(normalizeTitle(title))
      : normalizeTitle(title) === normalizeTitle(chosenTitle);
  return titles.flatMap((title, at) => (matches(title) ? at : []));
}

function checkUnique(header: Header, columns: Columns): Result<Header> {
  const duplicate = fields.find(
    (field) => columnIndexesOf(field, header.titles, columns).length > 1,
  );
  return duplicate
    ? refuseBadFile(`the header has two columns for the ${duplicate}. Rename one`)
    : ok(header);
}

/** True if the cells repeat the header. */
export function isHeader({ titles, indexes }: Header, cells: readonly string[]): boolean {
  return [indexes.name, indexes.address].every(
    (each) => fieldOf(cells[each] ?? '') === fieldOf(titles[each] ?? ''),
  );
}

function normalizeTitle(title: string): string {
  return title.toLowerCase().replace(/[\s_#-]/g, '');
}

function fieldOf(title: string): string {
  const word = normalizeTitle(title);
  return word === 'ip' || word === 'ipaddress' ? 'address' : word;
}

function nonEmptyTitles({ titles }: Header): string[] {
  return titles.filter((title) => title !== '');
}

function isLikeAddress(cell: string): boolean {
  return /^(\d+\.){3}\d|^([\da-f]*:){2}/i.test(cell);
}

function quoted(title: string): string {
  return `"${escapeInvisible(title.slice(0, 64))}"`;
}
