import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { internString } from './intern.ts';

test('internString returns every string unchanged, including special property names such as __proto__', async () => {
  const odd = fc.constantFrom('', '__proto__', 'constructor', '0', '007', '-0', '4294967295');
  await fc.assert(
    fc.property(fc.oneof(odd, fc.string({ unit: 'binary' })), (text) => {
      expect(internString(text)).toBe(text);
    }),
  );
});
