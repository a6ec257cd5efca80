/** Small helpers for text on a terminal. */
import { stripVTControlCharacters, styleText } from 'node:util';
import type { JournalEntry } from '../../contract/journal.ts';

/** The capabilities of the terminal. */
export interface Screen {
  readonly colour: boolean;
  /** The terminal's width in columns. */
  readonly width?: number;
}

/** Backgrounds from the 256-colour palette that dark text can be read on. None is red, which means a fault. */
const palette = [114, 117, 180, 216, 183, 223, 152, 80, 150, 147, 222, 141];

/** Puts text on the palette's background colour at `index`. Unchanged without `colour` or an index. */
export function colourByIndex(text: string, index: number | undefined, colour: boolean): string {
  if (!colour || index === undefined) return text;
  // `styleText` has no 256-colour palette.
  return `\u001b[30;48;5;${palette[index % palette.length]}m${text}\u001b[0m`;
}

const styleByTone = { good: 'green', doubtful: 'yellow', bad: 'red', quiet: 'dim' } as const;

/** The severity that a text's colour conveys. */
export type Tone = keyof typeof styleByTone;

/** Colours text by its severity, if `colour` is set. */
export function colourByTone(text: string, tone: Tone | undefined, colour: boolean): string {
  if (!colour || tone === undefined) return text;
  return styleText(styleByTone[tone], text, { validateStream: false });
}

/** Columns padded to one width each; the last one is not padded. */
export function table(rows: readonly (readonly string[])[]): string {
  const widths: number[] = [];
  for (const row of rows) {
    row.forEach((cell, column) => {
      widths[column] = Math.max(widths[column] ?? 0, visibleLength(cell));
    });
  }
  return rows
    .map((row) =>
      `  ${row.map((cell, column) => pad(cell, widths[column] ?? 0)).join('  ')}`.trimEnd(),
    )
    .join('\n');
}

/** A table under a line of titles; columns that are empty in every row are omitted. */
export function tableWithHeader(
  titles: readonly string[],
  rows: readonly (readonly string[])[],
): string {
  const isColumnUsed = titles.map((_, column) => rows.some((row) => (row[column] ?? '') !== ''));
  return table([titles, ...rows].map((row) => row.filter((_, column) => isColumnUsed[column])));
}

function pad(cell: string, width: number): string {
  return cell + ' '.repeat(width - visibleLength(cell));
}

function visibleLength(text: string): number {
  return stripVTControlCharacters(text).length;
}

/** Formats an event as one line, in local time: `12:00:01 warn  birch is unreachable`. */
export function eventLineText({
  time,
  level,
  message,
}: Pick<JournalEntry, 'time' | 'message'> & {
  readonly level: string;
}): string {
  const at = new Date(time);
  const timeOfDay = [at.getHours(), at.getMinutes(), at.getSeconds()]
    .map((part) => `${part}`.padStart(2, '0'))
    .join(':');
  return `${timeOfDay}  ${level.padEnd(5)}  ${message}`;
}
