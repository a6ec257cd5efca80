// Reads and writes the Markdown tables of the report.

/** The cells of a row. The first is its label. */
export type Row = readonly string[];

/** Aligns the labels left, and the figures right. */
export function table(headings: Row, rows: readonly Row[]): string {
  const rule = headings.map((_, at) => (at === 0 ? '---' : '---:'));
  return [headings, rule, ...rows].map((cells) => `| ${cells.join(' | ')} |`).join('\n');
}

/** A table with one column for each subject. Every column has the same labels. */
export function tableOfColumns(
  corner: string,
  columns: ReadonlyMap<string, Readonly<Record<string, number>>>,
): string {
  const all = [...columns.values()];
  const rows = Object.keys(all[0] ?? {}).map((label) => [
    label,
    ...all.map((figures) => formatFigure(figures[label] ?? Number.NaN)),
  ]);
  return table([corner, ...columns.keys()], rows);
}

/** The rows of the table in a text, with the headings first. */
export function parseTable(text: string): readonly Row[] {
  const lines = text.match(/^\| (?!---).*/gm) ?? [];
  return lines.map((line) =>
    line
      .split('|')
      .slice(1, -1)
      .map((cell) => cell.trim()),
  );
}

/** At most three significant digits. */
export function formatFigure(value: number): string {
  return Number.isNaN(value) ? '–' : value.toLocaleString('en', { maximumSignificantDigits: 3 });
}

/** As in "10,000". */
export function formatCount(value: number): string {
  return value.toLocaleString('en');
}
