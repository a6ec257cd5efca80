import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { matchesGlob } from './podPools.ts';

test.each([
  ['kube-system', 'kube-system', true],
  ['kube-system', 'kube-system2', false],
  ['lab-*', 'lab-a', true],
  ['lab-*', 'lab-', true],
  ['lab-*', 'xlab-a', false],
  ['*', '', true],
  ['*-db', 'a-db', true],
  ['a*a', 'a', false],
  ['', 'a', false],
])('matching the namespace pattern %j against %j returns %s', (pattern, name, isOne) => {
  expect(matchesGlob(pattern, name)).toBe(isOne);
});

test('a namespace pattern matches the same names as the equivalent regular expression', async () => {
  const letters = (more: string): fc.Arbitrary<string> =>
    fc.string({ unit: fc.constantFrom('a', 'b', ...more), maxLength: 7 });
  await fc.assert(
    fc.property(letters('*'), letters('-'), (pattern, name) => {
      expect(matchesGlob(pattern, name)).toBe(
        new RegExp(`^${pattern.replaceAll('*', '.*')}$`).test(name),
      );
    }),
  );
});
