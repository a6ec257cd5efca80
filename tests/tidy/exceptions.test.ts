// The exceptions that safety.md lists are the limits that the simulator's checkers count.
import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, it } from 'vitest';
import { limitNames } from '../../packages/core/src/testing/contract/limits.ts';

const top = fileURLToPath(new URL('../../', import.meta.url));
const read = (path: string): string => readFileSync(join(top, path), 'utf8');

it('safety.md names each limit that a checker may count, once, and no other', () => {
  const [, section = ''] =
    /^### Exceptions$(.*?)^## /ms.exec(read('docs/explanation/safety.md')) ?? [];
  const firstCells = section.match(/^\| (?!limit |---)[^|]+/gm) ?? [];
  const namesByRow = firstCells.map((cell) =>
    [...cell.matchAll(/`(.+?)`/g)].map(([, name]) => name),
  );
  expect(namesByRow).not.toContainEqual([]);
  expect(namesByRow.flat().sort()).toEqual([...limitNames].sort());
  expect(section).not.toMatch(/^- /m);
});

const sources = globSync('packages/*/src/testing/**/*.ts', { cwd: top })
  .filter((path) => !/\.test\.ts$|\/contract\/|\/run\//.test(path))
  .map(read)
  .join('\n');

it('a checker counts each limit that safety.md names', () => {
  const isCounted = (name: string): boolean =>
    sources.includes(`'${name}'`) || sources.includes(`"${name}"`);
  expect(limitNames.filter((name) => !isCounted(name))).toEqual([]);
});

// `excuse` accepts any string, as it did when it was released. Names that reach it in a variable have the type `Limit`.
it('no checker counts a limit under another name', () => {
  const calls = sources.matchAll(/(?:\.excuse\(\s*[^,()]+,|#excuse\()\s*(['"`])(.+?)\1/g);
  const names = [...calls].map(([, , name]) => name);
  expect(names.length).toBeGreaterThan(20);
  expect(limitNames).toEqual(expect.arrayContaining(names));
});
