/**
 * Recognizes a CSV file that was cut inside its last row, where `10.8.0.25` may have become `10.8.0.2`. Many programs save
 * complete files without a final line break, so that alone proves nothing.
 */
import { parseAddress } from '@hedgerow/core/address';
import type { Header } from './csvHeader.ts';

/** The end of a file that has no final line break. */
interface Ending {
  /** The cells of the last row. */
  readonly cells: readonly string[];
  /** The cells of the row before it, unless that is the header. */
  readonly previous: readonly string[] | undefined;
  readonly endsWithQuote: boolean;
}

/** True if the last row lacks something that the header or the previous row has. */
export function isCut({ titles, at }: Header, { cells, previous, endsWithQuote }: Ending): boolean {
  const column = cells.length - 1;
  const cell = cells[column] ?? '';
  const above = previous?.[column];
  if (column < Math.max(at.name, at.address, at.value)) return true;
  if (cells.length < titles.length) {
    // People omit optional cells when they type a file, so a short row is complete if the previous one is as short.
    const isSuspect = previous
      ? previous.length > cells.length
      : column === at.name || (column === at.address && mayContinue(cell));
    if (isSuspect) return true;
  }
  if (endsWithQuote) return false;
  // An export quotes every value, even a missing one, so an empty cell without quotes may have lost its value.
  if (column === at.value) return cell === '' && titles[column] === 'value';
  if (column === at.pool) return cell === '' && Boolean(above);
  return column === at.address && above?.includes('/') === true && mayContinue(cell);
}

/** True if a longer address begins with this text. */
function mayContinue(address: string): boolean {
  return parseAddress(`${address}0`).ok;
}
