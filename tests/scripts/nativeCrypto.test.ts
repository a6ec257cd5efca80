// The crypto that the bundle has in place of its dependencies' own.
import { sha256Bytes } from '@hedgerow/core/crypto';
import { expect, it } from 'vitest';
import { ChaCha20Poly1305, sha256 } from '../../scripts/build/nativeCrypto.mjs';

const hex = (text: string): Buffer => Buffer.from(text, 'hex');

it.each([0, 1, 64, 5000])('hashes %i bytes as core does', (length) => {
  const bytes = Uint8Array.from({ length: length + 1 }, (_, index) => index).subarray(1);
  expect(sha256(bytes)).toStrictEqual(sha256Bytes(bytes));
});

// RFC 8439, section 2.8.2.
const key = Uint8Array.from({ length: 32 }, (_, index) => 0x80 + index);
const nonce = hex('070000004041424344454647');
const associated = hex('50515253c0c1c2c3c4c5c6c7');
const plaintext = Buffer.from(
  "Ladies and Gentlemen of the class of '99: If I could offer you only one tip for the future, sunscreen would be it.",
);
const cipher = new ChaCha20Poly1305();

it('seals as the standard says, and opens what it sealed', () => {
  const sealed = cipher.seal(key, nonce, plaintext, associated);
  expect(sealed.subarray(-16)).toEqual(hex('1ae10b594f09e26a7e902ecbd0600691'));
  expect(cipher.open(key, nonce, sealed, associated)).toEqual(plaintext);
  const empty = cipher.seal(key, nonce, hex(''), hex(''));
  expect(cipher.open(key, nonce, empty, hex(''))).toEqual(hex(''));
});

it('opens nothing that was changed or cut', () => {
  const sealed = cipher.seal(key, nonce, plaintext, associated);
  const changed = sealed.map((byte, index) => (index === 0 ? byte ^ 1 : byte));
  const shortTag = cipher.seal(key, nonce, hex(''), associated).subarray(0, 12);
  for (const bytes of [changed, sealed.subarray(1), shortTag, hex('')])
    expect(cipher.open(key, nonce, bytes, associated)).toBeNull();
  expect(cipher.open(key, nonce, sealed, hex(''))).toBeNull();
});
