// No test file falls between the tiers.

import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, expect, it, vi } from 'vitest';
import { root } from '../../scripts/setup/paths.mjs';
import { CHECK_FILES, CHECK_TITLES } from '../../scripts/test/expectations.mjs';
import { isReseeded, testFiles, tierOf } from '../../scripts/test/tiers.mjs';
import { sample } from '../support/sample.ts';

afterEach(() => vi.unstubAllEnvs());

it('every test file of the project runs in its tier', () => {
  const args = ['ls-files', '--cached', '--others', '--exclude-standard', '*.test.ts'];
  const files = execFileSync('git', args, { cwd: root, encoding: 'utf8' }).trim().split('\n');
  const own = ['quick', 'system', 'soak'].flatMap((tier) =>
    testFiles(tier).filter((file) => tierOf(file) === tier),
  );
  expect(own.sort()).toEqual(files.sort());
});

it.each([
  ['packages/core/src/pool/pool.test.ts', 'quick'],
  ['tests/compat/new.system.test.ts', 'system'],
  ['tests/agents/new.slow.test.ts', 'system'],
  ['tests/network/new.test.ts', 'quick'],
  ['tests/network/new.soak.test.ts', 'soak'],
])('%s is in the %s tier', (file, tier) => {
  expect(tierOf(file)).toBe(tier);
});

it('a file that creates network namespaces is named *.system.test.ts or *.soak.test.ts', () => {
  const needsNamespaces = (file: string): boolean =>
    /skipIf\(\s*requires\(\{[^}]*netns: true/.test(readFileSync(join(root, file), 'utf8'));
  expect(testFiles('system').some(needsNamespaces)).toBe(true);
  expect(testFiles('quick').filter(needsNamespaces)).toEqual([]);
});

it('the soak tier runs all cases of a file that samples them', () => {
  expect(tierOf('tests/sim/mainMix.slow.test.ts')).toBe('system');
  expect(testFiles('soak')).toContain('tests/sim/mainMix.slow.test.ts');
  vi.stubEnv('TEST_TIER', 'quick');
  expect(sample([1, 2, 3, 4, 5], 2)).toEqual([1, 3, 5]);
  vi.stubEnv('TEST_TIER', 'soak');
  expect(sample([1, 2, 3, 4, 5], 2)).toEqual([1, 2, 3, 4, 5]);
});

it('the soak tier repeats the property tests of other tiers', () => {
  const repeated = testFiles('soak').filter(isReseeded);
  expect(repeated).toContain('packages/core/src/codec/message.test.ts');
  expect(repeated).not.toContain('tests/sim/generated.soak.test.ts');
});

it('the tests that `npm run check` selects exist, because vitest ignores a filter that matches nothing', () => {
  const files = testFiles();
  expect(CHECK_FILES.filter((path) => !files.some((file) => file.startsWith(path)))).toEqual([]);
  for (const [file, name] of Object.entries(CHECK_TITLES))
    expect(readFileSync(join(root, file), 'utf8')).toContain(name);
});
