// Reads and writes the Markdown tables of the report.

/** The cells of a row, by heading. */
export type Row = Readonly<Record<string, string | undefined>>;

/** The rows of all tables in a text. */
export function parseRows(text: string): readonly Row[] {
  return (text.match(/(?:^\|.*\n)+/gm) ?? []).flatMap((lines) => {
    const [headings = [], , ...rows] = lines
      .trimEnd()
      .split('\n')
      .map((line) =>
        line
          .split('|')
          .slice(1, -1)
          .map((cell) => cell.trim()),
      );
    return rows.map((cells) => Object.fromEntries(headings.map((name, at) => [name, cells[at]])));
  });
}

/** The cell of the last row that has this column and the wanted cells. Throws if there is none. */
export function findCell(rows: readonly Row[], column: string, wanted: Row = {}): string {
  const found = rows.findLast(
    (row) => column in row && Object.entries(wanted).every(([key, cell]) => row[key] === cell),
  )?.[column];
  if (found !== undefined) return found;
  throw new Error(`The benchmark page has no "${column}" for ${JSON.stringify(wanted)}.`);
}

/** A heading that begins with `<` is aligned left. */
export function table(headings: readonly string[], rows: readonly (readonly string[])[]): string {
  const rule = headings.map((heading) => (heading.startsWith('<') ? '---' : '---:'));
  const names = headings.map((heading) => heading.replace(/^</, ''));
  return [names, rule, ...rows].map((cells) => `| ${cells.join(' | ')} |`).join('\n');
}
