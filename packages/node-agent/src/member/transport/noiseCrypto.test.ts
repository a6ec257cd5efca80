import { pureJsCrypto } from '@libp2p/noise';
import { expect, it } from 'vitest';
import { noiseCrypto } from './noiseCrypto.ts';

const filled = (length: number): Uint8Array => Uint8Array.from({ length }, (_, at) => at + length);
const [key, nonce] = [filled(32), filled(12)];

it.each([0, 32, 5000])(
  "the Noise primitives give the same results for %i bytes as the library's JavaScript ones",
  (length) => {
    const data = filled(length);
    const theirs = noiseCrypto.generateX25519KeyPair().publicKey;
    const sealed = pureJsCrypto.chaCha20Poly1305Encrypt(data, nonce, data, key);
    const [ours, expected] = [noiseCrypto, pureJsCrypto].map((crypto) =>
      [
        crypto.hashSHA256(data),
        ...crypto.getHKDF(key, data),
        crypto.generateX25519KeyPairFromSeed(key).publicKey,
        crypto.generateX25519SharedKey(key, theirs),
        crypto.chaCha20Poly1305Encrypt(data, nonce, data, key),
        crypto.chaCha20Poly1305Decrypt(sealed, nonce, data, key),
      ].map((result) => Buffer.from(result.subarray()).toString('hex')),
    );
    expect(ours).toEqual(expected);
  },
);

it.each([0, 8, 16, 100])('%i bytes that are not authentic are rejected', (length) => {
  expect(() =>
    noiseCrypto.chaCha20Poly1305Decrypt(filled(length), nonce, filled(0), key),
  ).toThrow();
});

it('a message is rejected with a shortened tag or other associated data', () => {
  const sealed = noiseCrypto.chaCha20Poly1305Encrypt(filled(0), nonce, filled(4), key).subarray();
  const open = (bytes: Uint8Array, associated: Uint8Array) => () =>
    noiseCrypto.chaCha20Poly1305Decrypt(bytes, nonce, associated, key);
  expect(open(sealed, filled(4))).not.toThrow();
  expect(open(sealed.subarray(0, 12), filled(4))).toThrow();
  expect(open(sealed, filled(0))).toThrow();
});
