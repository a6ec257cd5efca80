/**
 * Writes names and values so that a spreadsheet keeps them as text, and reads them back exactly. Exported files depend on these rules, so a
 * later release must still read every cell that they produce.
 */
import { ok, type Result, refuse } from '@hedgerow/core';
import { labelToName } from '../../../support/holderNames.ts';
import { escapeInvisible } from '../../../support/text.ts';
import { roundingProblem } from './numbers.ts';

/** A spreadsheet may turn text that matches these patterns into a formula, a number, a truth value or a date. */
const spreadsheetConvertPatterns = [
  /^\P{L}/u,
  /^(true|false|wahr|falsch|vrai|faux|verdadero|falso)$/i,
  /^(jan|ene|f[eé][bv]|m[aä]r|a[pbv]r|ma[iy]|ju[iln]|aug|ago|aoû|sep|o[ck]t|nov|d[eéi][cz])\p{L}*[-\d.,/: ]+$/iu,
];

/**
 * Encodes a name as a CSV cell. A name with invisible characters or surrounding spaces becomes a JSON string. A name
 * that a spreadsheet could misread, for example as a formula or number, gets a leading apostrophe.
 */
export function encodeNameCell(name: string): string {
  if (escapeInvisible(name.trim()) !== name) return escapeInvisible(JSON.stringify(name));
  return spreadsheetConvertPatterns.some((pattern) => pattern.test(name)) ? `'${name}` : name;
}

/** The inverse of `encodeNameCell`. A cell that `encodeNameCell` never writes, such as `'t Hooft`, is the name itself. */
export function decodeNameCell(cell: string): string {
  const name = cell.startsWith("'") ? cell.slice(1) : labelToName(cell);
  return encodeNameCell(name) === cell ? name : cell;
}

/**
 * Encodes the JSON text of a value as a CSV cell. All but objects and lists get a leading apostrophe. A spreadsheet would
 * convert a number, and a string that is cut after its first quote would look like an empty cell.
 */
export function encodeValueCell(json: string | undefined): string {
  if (json === undefined) return '';
  // A spreadsheet that splits at semicolons ignores quotes in the middle of a line, so it would run what follows one as a formula.
  const escaped = json.replaceAll(';', '\\u003b');
  return escapeInvisible(/^[{[]/.test(escaped) ? escaped : `'${escaped}`);
}

/**
 * Reads a cell of the column `title`. An empty cell has no value, and plain text is a string. A column such as "Notes" holds
 * only strings, objects and lists. In the column that an export writes, text that only starts like JSON is a damaged value.
 */
export function decodeValueCell(cell: string, title: string): Result<unknown> {
  if (cell === '') return ok(undefined);
  const json = cell.replace(/^'/, '');
  if (title.toLowerCase() !== 'value' && !/^[{[]/.test(json)) return ok(cell);
  try {
    const value: unknown = JSON.parse(json);
    // Keep the text if a number would change it, as for the version 1.10 or a long serial number.
    if (typeof value === 'number' && `${value}` !== json) return ok(cell);
    const roundingError = roundingProblem(json);
    return roundingError ? refuse('bad-file', roundingError) : ok(value);
  } catch {
    if (title !== 'value' || !/^([{["]|$)/.test(json)) return ok(cell);
    return refuse(
      'bad-file',
      'is not valid JSON, or is cut off. Correct that row. If the column holds plain text, rename it and choose it with `columns`',
    );
  }
}
