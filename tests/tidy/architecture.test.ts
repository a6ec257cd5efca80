// The architecture pages match the tree: they name every folder, every path that they name exists, and their diagrams show the layers
// that `rules/layers.ts` enforces.
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { expect, it } from 'vitest';
import { layeredFolders } from './rules/layers.ts';

const root = fileURLToPath(new URL('../../', import.meta.url));
const pages = [
  'docs/explanation/architecture.md',
  'packages/core/src/cluster/README.md',
  'tests/README.md',
];
const page = pages.map((path) => readFileSync(root + path, 'utf8')).join('\n');
/** The layers of the other folders are listed only in `rules/layers.ts`. */
const documentedFolders = layeredFolders.filter(
  ({ folder }) => !/\/(testing|claims)$/.test(folder),
);

const sources = ['core', 'node-agent', 'cni'].map((name) => `packages/${name}/src`);

function foldersIn(path: string): readonly string[] {
  const entries = readdirSync(root + path, { withFileTypes: true });
  const folders = entries.filter((each) => each.isDirectory() && each.name !== 'node_modules');
  return folders.map(({ name }) => name);
}

it.each([
  ...sources,
  'tests',
  'scripts',
  'tools',
  ...documentedFolders.map(({ folder }) => folder),
])('the architecture pages name all folders of %s', (path) => {
  const isNamed = (name: string): boolean => new RegExp(`(^|[^\\w-])${name}/`, 'm').test(page);
  expect(foldersIn(path).filter((name) => !isNamed(name))).toEqual([]);
});

/** `core/book` is short for `packages/core/src/book`, and `reducer/routes` for a file in the reducer's subsystem. */
function isThere(place: string): boolean {
  const full = place.replace(/^(core|node-agent|cni)\/(?!src\/|page\/)/, 'packages/$1/src/');
  const folders = [
    'packages/node-agent/page',
    ...sources,
    ...layeredFolders.map(({ folder }) => folder),
  ];
  const all = [
    '',
    ...['packages', 'tests', 'scripts', 'tools', ...folders].map((path) => `${path}/`),
  ];
  return all.some((base) => ['', '.ts'].some((ending) => existsSync(root + base + full + ending)));
}

it('every path that the architecture pages name exists', () => {
  const places = Array.from(page.matchAll(/`([\w.-]+\/[\w./-]*)`/g), ([, place = '']) => place);
  expect(places.length).toBeGreaterThan(50);
  expect(places.filter((place) => !isThere(place))).toEqual([]);
});

it('the architecture diagrams show the enforced layers of each subsystem', () => {
  const blocks = Array.from(
    page.matchAll(/^```text\n([\s\S]*?)^```$/gm),
    ([, block = '']) => block,
  );
  const pictures = blocks.map((block) =>
    block
      .trim()
      .split('\n')
      .map((line) =>
        Array.from(/^(\w+\/ *)+/.exec(line)?.[0].matchAll(/\w+/g) ?? [], String).sort(),
      ),
  );
  for (const { floors } of documentedFolders) {
    expect(pictures).toContainEqual(floors.map((modules) => [...modules].sort()).toReversed());
  }
});
