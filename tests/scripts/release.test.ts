// What `npm run release` writes into the tree. tests/packages/release.soak.test.ts runs the command itself.

import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { nextVersion, releasedChangelog, versionPatterns } from '../../scripts/release/versions.ts';

const read = (path: string) => readFileSync(new URL(`../../${path}`, import.meta.url), 'utf8');

describe('the release version', () => {
  it.each(Object.entries(versionPatterns))(
    'is found in %s and is the current one',
    (path, pattern) => {
      const { version } = JSON.parse(read('package.json'));
      expect(new Set(read(path).match(pattern))).toEqual(new Set([version]));
    },
  );

  it.each([
    ['major', '2.0.0'],
    ['minor', '1.10.0'],
    ['patch', '1.9.4'],
    ['1.10.0', '1.10.0'],
  ])('after 1.9.3, with the argument %s, is %s', (wanted, next) => {
    expect(nextVersion('1.9.3', wanted)).toBe(next);
  });

  it.each(['1.9.3', '1.8.12', '0.20.0'])('cannot go from 1.9.3 to %s', (wanted) => {
    expect(() => nextVersion('1.9.3', wanted)).toThrow('not above the current version');
  });

  it.each(['v2.0.0', '2.0', '2.01.0', 'next', ''])('cannot be "%s"', (wanted) => {
    expect(() => nextVersion('1.9.3', wanted)).toThrow('not a version');
  });
});

it('package-lock.json has the development dependencies of package.json', () => {
  const advice = 'run `npm install --package-lock-only --ignore-scripts`';
  const locked = JSON.parse(read('package-lock.json')).packages[''];
  expect(locked.devDependencies, advice).toEqual(JSON.parse(read('package.json')).devDependencies);
});

describe('the changelog', () => {
  const changelog = (entries: string) =>
    `# Changelog\n\n## Unreleased\n\n${entries}## 0.1.0\n\n- First.\n`;

  it('gets a dated section with the unreleased entries', () => {
    expect(releasedChangelog(changelog('- Routes.\n\n'), '0.2.0', '2030-01-02')).toBe(
      changelog('## 0.2.0 (2030-01-02)\n\n- Routes.\n\n'),
    );
  });

  it.each([changelog(''), changelog('### Added\n\n'), '# Changelog\n\n## 0.1.0\n\n- First.\n'])(
    'must have an unreleased entry (%#)',
    (text) => {
      expect(() => releasedChangelog(text, '0.2.0', '2030-01-02')).toThrow('has no entry');
    },
  );
});
