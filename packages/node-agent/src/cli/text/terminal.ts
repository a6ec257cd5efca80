import type { JournalEntry } from '../../contract/journal.ts';
/** Small helpers for text on a terminal. */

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
  return `\u001b[30;48;5;${palette[index % palette.length]}m${text}\u001b[0m`;
}

const ansiCodeByTone = { good: 32, doubtful: 33, bad: 31, quiet: 2 } as const;

/** The severity that a text's colour conveys. */
export type Tone = keyof typeof ansiCodeByTone;

/** Colours text by its severity, if `colour` is set. */
export function colourByTone(text: string, tone: Tone | undefined, colour: boolean): string {
  return colour && tone !== undefined ? `\u001b[${ansiCodeByTone[tone]}m${text}\u001b[0m` : text;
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
  // biome-ignore lint/suspicious/noControlCharactersInRegex: colours begin with an escape character
  return text.replaceAll(/\u001b\[[\d;]*m/g, '').length;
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
