// Resolves links to headings as GitHub does.
import { existsSync, readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';

const root = fileURLToPath(new URL('../../', import.meta.url));

function anchorOf(heading: string): string {
  return heading
    .toLowerCase()
    .replace(/[^\w -]/g, '')
    .replaceAll(' ', '-');
}

/**
 * The text that a link such as `docs/runbooks/clone.md#alarm-clone` leads to: the page, or the section with its subsections.
 * Undefined if the page or the heading does not exist.
 */
export function sectionAt(link: string): string | undefined {
  const [page = '', anchor] = link.split('#');
  if (!existsSync(root + page)) return undefined;
  const text = readFileSync(root + page, 'utf8');
  if (anchor === undefined) return text;
  const headings = [...text.matchAll(/^```[\s\S]*?^```$|^(#+) (.*)$/gm)].flatMap(
    ({ 1: marks, 2: title = '', index }) =>
      marks === undefined ? [] : [{ depth: marks.length, anchor: anchorOf(title), index }],
  );
  const start = headings.find((heading) => heading.anchor === anchor);
  if (start === undefined) return undefined;
  const end = headings.find(({ index, depth }) => index > start.index && depth <= start.depth);
  return text.slice(start.index, end?.index);
}
