// What the bundle has in place of the WebAssembly of Noise and of the SHA-256 in core: the same algorithms from node:crypto, which an
// agent loads anyway. The output is the same, byte for byte. See `withNativeCrypto` in bundleOptions.mjs.

const cipherName = 'chacha20-poly1305';
const authTagLength = 16;

/** Not an import, so that a command that hashes nothing does not load it. */
const crypto = () => process.getBuiltinModule('node:crypto');

/** All that multiformats uses of node:crypto. Every command loads it, to parse addresses. */
export default { createHash: (name) => crypto().createHash(name) };

/**
 * A plain Uint8Array: `slice` of a Buffer does not copy. The digest comes as a string, because a Buffer from node:crypto lives outside
 * the heap, and costs more to allocate and collect than the hash itself.
 */
export function sha256(bytes) {
  const text = crypto().hash('sha256', bytes, 'latin1');
  const digest = new Uint8Array(text.length);
  for (let at = 0; at < text.length; at += 1) digest[at] = text.charCodeAt(at);
  return digest;
}

export { sha256 as digest };

/** There is no WebAssembly instance to make. */
export function newInstance() {}

/** RFC 8439. The tag follows the ciphertext. */
export class ChaCha20Poly1305 {
  seal(key, nonce, plaintext, associated) {
    const cipher = crypto().createCipheriv(cipherName, key, nonce, { authTagLength });
    cipher.setAAD(associated);
    return Buffer.concat([cipher.update(plaintext), cipher.final(), cipher.getAuthTag()]);
  }

  /** Null if the message is not authentic. */
  open(key, nonce, sealed, associated) {
    try {
      const decipher = crypto().createDecipheriv(cipherName, key, nonce, { authTagLength });
      decipher.setAAD(associated).setAuthTag(sealed.subarray(-authTagLength));
      const plaintext = decipher.update(sealed.subarray(0, -authTagLength));
      decipher.final();
      return plaintext;
    } catch {
      return null;
    }
  }
}
