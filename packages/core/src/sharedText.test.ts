import fc from 'fast-check';
import { expect, test } from 'vitest';
import { sharedText } from './sharedText.ts';

test('any text comes back as it was, also those that mean something as names of properties', () => {
  const odd = fc.constantFrom('', '__proto__', 'constructor', '0', '007', '-0', '4294967295');
  fc.assert(
    fc.property(fc.oneof(odd, fc.string({ unit: 'binary' })), (text) => {
      expect(sharedText(text)).toBe(text);
    }),
  );
});
