/**
 * Writes names so that a spreadsheet keeps them as text, and reads them back exactly. Exported files depend on these rules, so a
 * later release must still read every cell that they produce.
 */
import { nameOfLabel } from '../holderNames.ts';
import { escapeInvisible } from '../text.ts';

/** A spreadsheet may turn text that matches these patterns into a formula, a number, a truth value or a date. */
const convertible = [
  /^\P{L}/u,
  /^(true|false|wahr|falsch|vrai|faux|verdadero|falso)$/i,
  /^(jan|ene|f[eé][bv]|m[aä]r|a[pbv]r|ma[iy]|ju[iln]|aug|ago|aoû|sep|o[ck]t|nov|d[eéi][cz])\p{L}*[-\d.,/: ]+$/iu,
];

/**
 * Encodes a name as a CSV cell. A name with invisible characters or surrounding spaces becomes a JSON string. A name
 * that a spreadsheet could misread, for example as a formula or number, gets a leading apostrophe.
 */
export function cellOf(name: string): string {
  if (escapeInvisible(name.trim()) !== name) return escapeInvisible(JSON.stringify(name));
  return convertible.some((pattern) => pattern.test(name)) ? `'${name}` : name;
}

/** The inverse of `cellOf`. A cell that `cellOf` never writes, such as `'t Hooft`, is the name itself. */
export function nameOfCell(cell: string): string {
  const name = cell.startsWith("'") ? cell.slice(1) : nameOfLabel(cell);
  return cellOf(name) === cell ? name : cell;
}
