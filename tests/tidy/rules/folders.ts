import { posix } from 'node:path';
import { imports, isTest, type ProjectFile, problem, type Rule } from '../source.ts';
import { agentSource, frameOf } from './features.ts';

/** An import from one folder into another beside it. */
interface ImportEdge {
  readonly from: string;
  readonly to: string;
  /** `path:line`, as problems have it. */
  readonly at: string;
}

/** In the whole tree there is an order in which folders can be read, each after those that it uses. */
export const folderCycles: Rule = {
  says: 'sibling folders have no import cycle',
  check: (files) => [...edgesByParent(files).values()].flatMap(findCycle),
};

/**
 * By the folder in which both lie. Tests may use whatever they test: those beside the code, and all that `tests/` has of
 * `scripts/`, which borrows its helpers.
 */
function edgesByParent(files: readonly ProjectFile[]): ReadonlyMap<string, readonly ImportEdge[]> {
  const found = new Map<string, ImportEdge[]>();
  for (const file of files) {
    const isModule = /\.(tsx?|mjs)$/.test(file.path) && !file.path.endsWith('.d.ts');
    if (!isModule || (isTest(file.path) && file.path.startsWith('packages/'))) continue;
    for (const { from, node } of imports(file)) {
      if (!from.startsWith('.')) continue;
      const [parent, one, other] = splitAtCommonParent(
        file.path,
        posix.join(posix.dirname(file.path), from),
      );
      const isTop = parent === '';
      if (isTop || one === undefined || other === undefined || one === other) continue;
      const edge = { from: one, to: other, at: problem(file, node.start, '').slice(0, -2) };
      found.set(parent, [...(found.get(parent) ?? []), edge]);
    }
  }
  return found;
}

/** Where two paths part: the folder that has both, and the folder in it of each; undefined for a file that lies there. */
function splitAtCommonParent(
  one: string,
  other: string,
): readonly [string, string | undefined, string | undefined] {
  const [parts, others] = [one.split('/'), other.split('/')];
  const at = parts.findIndex((part, index) => part !== others[index]);
  const folderOf = (path: readonly string[]): string | undefined =>
    path.length > at + 1 ? path[at] : undefined;
  const parent = parts.slice(0, at).join('/');
  if (parent !== agentSource) return [parent, folderOf(parts), folderOf(others)];
  return [parent, frameOf(one) ?? folderOf(parts), frameOf(other) ?? folderOf(others)];
}

/** One line for a circle, if there is any: its arrows in order. */
function findCycle(edges: readonly ImportEdge[]): readonly string[] {
  let remaining = edges;
  for (let before = -1; before !== remaining.length;) {
    before = remaining.length;
    const importers = new Set(remaining.map(({ from }) => from));
    remaining = remaining.filter(({ to }) => importers.has(to));
  }
  const path: ImportEdge[] = [];
  let next = remaining[0];
  while (next !== undefined && !path.includes(next)) {
    path.push(next);
    const { to } = next;
    next = remaining.find(({ from }) => from === to);
  }
  if (next === undefined) return [];
  const cycle = path.slice(path.indexOf(next));
  const steps = cycle.map(({ from, to, at }) => `${from} imports ${to} at ${at}`);
  return [`${next.at}: an import cycle of folders: ${steps.join('; ')}`];
}
