import { expect, test } from 'vitest';
import { atLeast, isSupported, newestVersion, supportedVersions } from './versions.ts';

test.each(['', '0.2.0', '1.0', '1.1.1', 'v1.0.0', ' 1.0.0'])(
  'CNI %o is not supported',
  (version) => {
    expect(isSupported(version)).toBe(false);
  },
);

test('the supported CNI versions are listed in ascending order, and atLeast compares them in that order', () => {
  expect(supportedVersions.every(isSupported)).toBe(true);
  expect(supportedVersions.at(-1)).toBe(newestVersion);
  const since = supportedVersions.filter((version) => atLeast(version, '0.4.0'));
  expect(since).toEqual(['0.4.0', '1.0.0', '1.1.0']);
});
