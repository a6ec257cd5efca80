// The public surface of this tree, and the one that was recorded at the last release.
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import ts from 'typescript';
import { publicEntries, root } from '../../generators/entries.ts';
import { incompatibilities } from './compare.ts';
import { unannounced } from './documented.ts';
import { jsonAnswers } from './jsonAnswers.ts';
import { programItems } from './programs.ts';
import type { Item, Shape, Surface } from './shapes.ts';
import { TypeReader } from './typeReader.ts';

/** One JSON object a line, sorted, so that the diff of a release shows what it adds. */
const file = join(root, 'tests/compat/surface/released.jsonl');

type Line = ({ readonly item: string } & Item) | { readonly type: string; readonly shape: Shape };

/** Reads the sources; needs no build. */
export async function currentSurface(): Promise<Surface> {
  const entries = publicEntries();
  const { config } = ts.readConfigFile(join(root, 'tsconfig.base.json'), ts.sys.readFile);
  const { options } = ts.convertCompilerOptionsFromJson(config.compilerOptions, root);
  const program = ts.createProgram(
    [...entries.values(), join(root, 'packages/node-agent/src/cli/main.ts')],
    { ...options, types: ['node'], typeRoots: [join(root, 'node_modules/@types')] },
  );
  const reader = new TypeReader(program);
  const items = [
    ...[...entries].flatMap(([specifier, path]) => reader.exportsOf(specifier, path)),
    ...(await jsonAnswers(program, reader)),
    ...(await programItems()),
  ];
  return { items: new Map(items), types: reader.types };
}

/** What `current` breaks of the last release, without a step in the changelog. */
export function unannouncedBreaks(current: Surface): readonly string[] {
  const changelog = readFileSync(join(root, 'CHANGELOG.md'), 'utf8');
  return unannounced(incompatibilities(releasedSurface(), current), changelog);
}

function releasedSurface(): Surface {
  const items = new Map<string, Item>();
  const types = new Map<string, Shape>();
  for (const text of readFileSync(file, 'utf8').trimEnd().split('\n')) {
    const line: Line = JSON.parse(text);
    if ('item' in line) items.set(line.item, { use: line.use, shape: line.shape });
    else types.set(line.type, line.shape);
  }
  return { items, types };
}

export function recordSurface({ items, types }: Surface): void {
  const lines: readonly Line[] = [
    ...Array.from(items, ([item, rest]) => ({ item, ...rest })),
    ...Array.from(types, ([type, shape]) => ({ type, shape })),
  ];
  const texts = lines.map((line) => `${JSON.stringify(line)}\n`);
  writeFileSync(file, texts.sort().join(''));
}
