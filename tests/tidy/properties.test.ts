// fast-check runs a property asynchronously, so a test that does not await it ends before the property can fail.
import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { root } from '../../scripts/setup/paths.mjs';

it('every test awaits its properties', () => {
  const paths = globSync('{packages/*/src,tests}/**/*.ts', {
    cwd: root,
    exclude: ['**/node_modules'],
  });
  const isUnawaited = (path: string) =>
    /(?<!await |return )fc\s*\.assert\(/.test(readFileSync(join(root, path), 'utf8'));
  expect(paths).toContain('packages/core/src/replica/fuzz.test.ts');
  expect(paths.filter(isUnawaited)).toEqual([]);
});
