import { posix } from 'node:path';
import { imports, isTest, type ProjectFile, problem, type Rule } from '../source.ts';

/** An import from one folder into another beside it. */
interface Arrow {
  readonly from: string;
  readonly to: string;
  /** `path:line`, as problems have it. */
  readonly at: string;
}

/** In the whole tree there is an order in which folders can be read, each after those that it uses. */
export const folderCircles: Rule = {
  says: 'sibling folders have no import cycle',
  check: (files) => [...arrowsByParent(files).values()].flatMap(circleIn),
};

/**
 * By the folder in which both lie. Tests may use whatever they test: those beside the code, and all that `tests/` has of
 * `scripts/`, which borrows its helpers.
 */
function arrowsByParent(files: readonly ProjectFile[]): ReadonlyMap<string, readonly Arrow[]> {
  const found = new Map<string, Arrow[]>();
  for (const file of files) {
    const isModule = /\.(tsx?|mjs)$/.test(file.path) && !file.path.endsWith('.d.ts');
    if (!isModule || (isTest(file.path) && file.path.startsWith('packages/'))) continue;
    for (const { from, node } of imports(file)) {
      if (!from.startsWith('.')) continue;
      const [parent, one, other] = apart(file.path, posix.join(posix.dirname(file.path), from));
      const isTop = parent === '';
      if (isTop || one === undefined || other === undefined || one === other) continue;
      const arrow = { from: one, to: other, at: problem(file, node.start, '').slice(0, -2) };
      found.set(parent, [...(found.get(parent) ?? []), arrow]);
    }
  }
  return found;
}

/** Where two paths part: the folder that has both, and the folder in it of each; undefined for a file that lies there. */
function apart(
  one: string,
  other: string,
): readonly [string, string | undefined, string | undefined] {
  const [parts, others] = [one.split('/'), other.split('/')];
  const at = parts.findIndex((part, index) => part !== others[index]);
  const folderOf = (path: readonly string[]): string | undefined =>
    path.length > at + 1 ? path[at] : undefined;
  return [parts.slice(0, at).join('/'), folderOf(parts), folderOf(others)];
}

/** One line for a circle, if there is any: its arrows in order. */
function circleIn(arrows: readonly Arrow[]): readonly string[] {
  let left = arrows;
  for (let before = -1; before !== left.length; ) {
    before = left.length;
    const users = new Set(left.map(({ from }) => from));
    left = left.filter(({ to }) => users.has(to));
  }
  const way: Arrow[] = [];
  let next = left[0];
  while (next !== undefined && !way.includes(next)) {
    way.push(next);
    const { to } = next;
    next = left.find(({ from }) => from === to);
  }
  if (next === undefined) return [];
  const circle = way.slice(way.indexOf(next));
  const steps = circle.map(({ from, to, at }) => `${from} imports ${to} at ${at}`);
  return [`${next.at}: an import cycle of folders: ${steps.join('; ')}`];
}
