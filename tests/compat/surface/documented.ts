// Only what the user docs show is guaranteed, so a release records no other export or field.
import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { type Shape, type Signature, type Surface, undocumented } from './shapes.ts';

/** The user docs. The generated API pages are not among them. */
const userDocs = [
  '{README.md,docs/getting-started.md,packages/*/README.md}',
  'docs/{how-to,reference,runbooks}/**/*.md',
  'examples/**/*.{md,ts}',
];

/** The words of a page's code blocks and of what it sets in backquotes. */
function wordsInCode(markdown: string): readonly string[] {
  const code = markdown.match(/```[\s\S]*?```|`[^`\n]+`/g) ?? [];
  return code.join(' ').match(/(?<![\w-])-+[\w-]+|\w+/g) ?? [];
}

/** The names that the user docs of the checkout at `top` show. Upgrade notes also name what is gone, and are left out. */
export function documentedNames(top: string): ReadonlySet<string> {
  const paths = globSync(userDocs, { cwd: top }).filter((path) => !/\/upgrade-/.test(path));
  return new Set(
    paths.flatMap((path) => {
      const text = readFileSync(join(top, path), 'utf8');
      return path.endsWith('.md') ? wordsInCode(text) : (text.match(/\w+/g) ?? []);
    }),
  );
}

/** Leaves out the faults that end in a name which the newest section of `changelog` has under "Before you upgrade". */
export function unannounced(faults: readonly string[], changelog: string): readonly string[] {
  const newest = changelog.split(/^## /m)[1] ?? '';
  const steps = newest.split(/^### /m).find((part) => part.startsWith('Before you upgrade'));
  const announced = new Set(wordsInCode(steps ?? ''));
  return faults.filter((fault) => !announced.has(subjectOf(fault)));
}

/** The last name before the verb of a fault, or the literal that a type has lost. */
function subjectOf(fault: string): string {
  const [path = '', lost] = fault.replace(/ of @[^\s:]+/, '').split(/ no longer has /);
  const subject = lost ?? path.replace(/ (is|was|needs|can) .*/, '');
  return subject.match(/[\w-]+/g)?.at(-1) ?? '';
}

/** Drops the exports that are not in `names`, marks such fields as undocumented, and drops the types that only they need. */
export function documentedPart(surface: Surface, names: ReadonlySet<string>): Surface {
  const types = new Map<string, Shape>();
  const isShown = (name: string | undefined): boolean => name === undefined || names.has(name);

  function prune(shape: Shape): Shape {
    if (typeof shape === 'string') return shape;
    if ('union' in shape) return { union: shape.union.map(prune) };
    if ('container' in shape) return { ...shape, of: shape.of.map(prune) };
    if ('ref' in shape) {
      const named = surface.types.get(shape.ref);
      if (named === undefined || types.has(shape.ref)) return shape;
      // A type may refer to itself, so it is listed before it is pruned.
      types.set(shape.ref, named);
      types.set(shape.ref, prune(named));
      return shape;
    }
    const { fields, index, calls, constructs } = shape;
    return {
      ...shape,
      ...(fields && { fields: Object.fromEntries(Object.entries(fields).map(pruneField)) }),
      ...(index && { index: prune(index) }),
      ...(calls && { calls: calls.map(pruneSignature) }),
      ...(constructs && { constructs: constructs.map(pruneSignature) }),
    };
  }

  function pruneField([key, shape]: [string, Shape]): [string, Shape] {
    return [key, isShown(key.match(/^(\w+)\??$/)?.[1]) ? prune(shape) : undocumented];
  }

  function pruneSignature({ parameters, returns }: Signature): Signature {
    return {
      parameters: parameters.map(([name, shape]) => [name, prune(shape)]),
      returns: prune(returns),
    };
  }

  const items = [...surface.items]
    .filter(([title]) => isShown(title.match(/^(?:export|type) (\w+) of /)?.[1]))
    .map(([title, { use, shape }]) => {
      // The simulator's types lead into the protocol's internal state. Tests run the examples of its guide instead.
      const isSimulator = / of @hedgerow\/.*\/testing/.test(title);
      return [title, { use, shape: isSimulator ? undocumented : prune(shape) }] as const;
    });
  return { items: new Map(items), types };
}
