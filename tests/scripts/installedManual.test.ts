// The manual in the packages is read without the rest of the repository.

import { existsSync, globSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { installDocs } from '../../scripts/package/contents/docs.ts';

const folder = mkdtempSync(join(tmpdir(), 'hedgerow-manual-'));
const read = (page: string): string => readFileSync(join(folder, page), 'utf8');

beforeAll(() => installDocs(folder));
afterAll(() => rmSync(folder, { recursive: true }));

it('every link and image in the installed manual leads to an installed file', () => {
  const target = /(?:\]\(|(?:src|srcset|href)=")([^\s)"#:]+)[)"#]/g;
  const links = globSync('**/*.md', { cwd: folder }).flatMap((page) =>
    Array.from(read(page).matchAll(target), ([, path = '']) => ({ page, path })),
  );
  expect(links.length).toBeGreaterThan(500);
  const dead = links.filter(({ page, path }) => !existsSync(join(folder, dirname(page), path)));
  expect(dead).toEqual([]);
});

it('a link to a file that is not installed gives its path in the source', () => {
  expect(read('docs/design.md')).toContain('contributing (`CONTRIBUTING.md` in the source)');
});
