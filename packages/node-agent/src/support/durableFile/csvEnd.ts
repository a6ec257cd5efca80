/**
 * Recognizes a CSV file that was cut inside its last row, where `10.8.0.25` may have become `10.8.0.2`. Many programs save
 * complete files without a final line break, so that alone proves nothing.
 */
import { parseAddress } from '@hedgerow/core/address';
import type { Header } from './csvHeader.ts';

const [quote] = Buffer.from('"');

/** The end of a file that has no final line break. */
interface Ending {
  /** The cells of the last row. */
  readonly cells: readonly string[];
  /** The cells of the row before it, unless that is the header. */
  readonly previous: readonly string[] | undefined;
  readonly file: Buffer;
}

/** True if the last row lacks something that the header or the previous row has. */
export function isCut({ titles, at }: Header, { cells, previous, file }: Ending): boolean {
  const column = cells.length - 1;
  const cell = cells[column] ?? '';
  const above = previous?.[column];
  if (column < Math.max(at.name, at.address, at.value)) return true;
  if (column < at.poolDefinitions && previous === undefined) return true;
  if (cells.length < titles.length) {
    // People omit optional cells when they type a file, so a short row is complete if the previous one is as short.
    const isSuspect = previous
      ? previous.length > cells.length
      : column === at.name || (column === at.address && mayContinue(cell));
    if (isSuspect) return true;
  }
  if (file.at(-1) === quote) return false;
  // An export quotes every value, even a missing one, so an empty cell without quotes may have lost its value.
  if (column === at.value)
    return cell === '' && titles[column] === 'value' && allRowsEndInQuotes(file);
  if (column === at.poolDefinitions) return cell === '' && allRowsEndInQuotes(file);
  if (column === at.pool) return cell === '' && Boolean(above);
  return column === at.address && above?.includes('/') === true && mayContinue(cell);
}

/** True if each line break after the header follows a quote, as in an export that no spreadsheet has saved again. */
function allRowsEndInQuotes(file: Buffer): boolean {
  const next = (after: number): number => file.indexOf('\n', after + 1);
  for (let at = next(next(0)); at >= 0; at = next(at)) if (file[at - 1] !== quote) return false;
  return true;
}

/** True if a longer address begins with this text. */
function mayContinue(address: string): boolean {
  return parseAddress(`${address}0`).ok;
}
