// Implements the primitives of Noise with node:crypto. The Noise library's defaults derive keys in JavaScript, and pass
// every key through OpenSSL's DER decoder, which takes longer than the key exchange itself.
import {
  createCipheriv,
  createDecipheriv,
  createPrivateKey,
  createPublicKey,
  diffieHellman,
  getCiphers,
  hash,
  hkdfSync,
  type KeyObject,
  randomBytes,
} from 'node:crypto';
import { type ICryptoInterface, pureJsCrypto } from '@libp2p/noise';

const cipherName = 'chacha20-poly1305';
const authTagLength = 16;
const keyBytes = 32;
const curve = { kty: 'OKP', crv: 'X25519' };

/** Caches the `KeyObject` of each private key, because creating one derives the public key again. */
const keyObjectCache = new WeakMap<object, KeyObject>();

function privateKeyOf(secret: { subarray(): Uint8Array }): KeyObject {
  const known = keyObjectCache.get(secret);
  if (known !== undefined) return known;
  const der = Buffer.concat([pkcs8Header, secret.subarray()]);
  const key = createPrivateKey({ key: der, format: 'der', type: 'pkcs8' });
  keyObjectCache.set(secret, key);
  return key;
}

/** The PKCS #8 header of an X25519 private key (RFC 8410, section 7). */
const pkcs8Header = Buffer.from('302e020100300506032b656e04220420', 'hex');

function keyPairOf(privateKey: Uint8Array): ReturnType<ICryptoInterface['generateX25519KeyPair']> {
  const { x = '' } = privateKeyOf(privateKey).export({ format: 'jwk' });
  return { privateKey, publicKey: Buffer.from(x, 'base64url') };
}

const nativeCrypto: ICryptoInterface = {
  hashSHA256: (data) => hash('sha256', data.subarray(), 'buffer'),
  getHKDF(chainingKey, material) {
    const keys = hkdfSync('sha256', material, chainingKey, '', 3 * keyBytes);
    const keyAt = (at: number): Uint8Array => new Uint8Array(keys, at * keyBytes, keyBytes);
    return [keyAt(0), keyAt(1), keyAt(2)];
  },
  generateX25519KeyPair: () => keyPairOf(randomBytes(keyBytes)),
  generateX25519KeyPairFromSeed: keyPairOf,
  generateX25519SharedKey(ours, theirs) {
    const x = Buffer.from(theirs.subarray()).toString('base64url');
    const publicKey = createPublicKey({ key: { ...curve, x }, format: 'jwk' });
    return diffieHellman({ privateKey: privateKeyOf(ours), publicKey });
  },
  chaCha20Poly1305Encrypt(plaintext, nonce, associatedData, key) {
    const cipher = createCipheriv(cipherName, key, nonce, { authTagLength });
    if (associatedData.length > 0)
      cipher.setAAD(associatedData, { plaintextLength: plaintext.length });
    return Buffer.concat([
      cipher.update(plaintext.subarray()),
      cipher.final(),
      cipher.getAuthTag(),
    ]);
  },
  chaCha20Poly1305Decrypt(ciphertext, nonce, associatedData, key) {
    const taggedCiphertext = ciphertext.subarray();
    const body = taggedCiphertext.subarray(0, -authTagLength);
    const decipher = createDecipheriv(cipherName, key, nonce, { authTagLength });
    if (associatedData.length > 0)
      decipher.setAAD(associatedData, { plaintextLength: body.length });
    decipher.setAuthTag(taggedCiphertext.subarray(-authTagLength));
    const plaintext = decipher.update(body);
    // This call throws if the message is not authentic.
    decipher.final();
    // Return a plain Uint8Array, because decoders expect `slice` to copy, and that of a Buffer does not.
    return new Uint8Array(plaintext.buffer, plaintext.byteOffset, plaintext.length);
  },
};

/** The `crypto` option of `noise`. Its results equal those of the default, byte for byte. Bun lacks the native cipher. */
export const noiseCrypto: ICryptoInterface = getCiphers().includes(cipherName)
  ? nativeCrypto
  : pureJsCrypto;
