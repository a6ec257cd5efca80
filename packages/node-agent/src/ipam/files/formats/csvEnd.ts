/**
 * Recognizes a CSV file that was cut inside its last row, where `10.8.0.25` may have become `10.8.0.2`. Many programs save
 * complete files without a final line break, so that alone proves nothing.
 */
import { parseAddress } from '@hedgerow/core/address';
import type { Header } from './csvHeader.ts';

const [quote] = Buffer.from('"');

/** The end of a file that has no final line break. */
interface FileTail {
  /** The cells of the last row. */
  readonly cells: readonly string[];
  /** The cells of the row before it, unless that is the header. */
  readonly previous: readonly string[] | undefined;
  readonly file: Buffer;
}

/** True if the last row lacks something that the header or the previous row has. */
export function isTruncated(
  { titles, indexes }: Header,
  { cells, previous, file }: FileTail,
): boolean {
  const column = cells.length - 1;
  const cell = cells[column] ?? '';
  const cellAbove = previous?.[column];
  if (column < Math.max(indexes.name, indexes.address, indexes.value)) return true;
  if (column < indexes.poolDefinitions && previous === undefined) return true;
  if (cells.length < titles.length) {
    // People omit optional cells when they type a file, so a short row is complete if the previous one is as short.
    const looksTruncated = previous
      ? previous.length > cells.length
      : column === indexes.name || (column === indexes.address && mayBeTruncated(cell));
    if (looksTruncated) return true;
  }
  if (file.at(-1) === quote) return false;
  // An export quotes every value, even a missing one, so an empty cell without quotes may have lost its value.
  if (column === indexes.value)
    return cell === '' && titles[column] === 'value' && allRowsEndInQuotes(file);
  if (column === indexes.poolDefinitions) return cell === '' && allRowsEndInQuotes(file);
  if (column === indexes.pool) return cell === '' && Boolean(cellAbove);
  return column === indexes.address && cellAbove?.includes('/') === true && mayBeTruncated(cell);
}

/** True if each line break after the header follows a quote, as in an export that no spreadsheet has saved again. */
function allRowsEndInQuotes(file: Buffer): boolean {
  const nextNewline = (after: number): number => file.indexOf('\n', after + 1);
  for (let at = nextNewline(nextNewline(0)); at >= 0; at = nextNewline(at))
    if (file[at - 1] !== quote) return false;
  return true;
}

/** True if a longer address begins with this text. */
function mayBeTruncated(address: string): boolean {
  return parseAddress(`${address}0`).ok;
}
