// The crypto that the bundle has in place of its dependencies' own.
import { sha256Bytes } from '@hedgerow/core/internal/crypto';
import { expect, it } from 'vitest';
import { sha256 } from '../../scripts/build/nativeCrypto.mjs';

it.each([0, 1, 64, 5000])('the native SHA-256 of %i bytes equals that of core', (length) => {
  const bytes = Uint8Array.from({ length: length + 1 }, (_, index) => index).subarray(1);
  expect(sha256(bytes)).toStrictEqual(sha256Bytes(bytes));
});
