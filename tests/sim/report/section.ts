/** The page with this section, its title first, in place of the one that it has. */
export function withSection(page: string, lines: readonly string[]): string {
  const start = page.indexOf(`${lines[0]}\n`);
  if (start < 0) throw new Error(`the page has no section ${lines[0]}`);
  const after = page.indexOf('\n## ', start);
  return page.slice(0, start) + lines.join('\n') + (after < 0 ? '' : page.slice(after));
}
