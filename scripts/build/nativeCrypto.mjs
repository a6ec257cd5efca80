// The bundle uses this file in place of the WebAssembly of Noise and of the SHA-256 in core. Its hashes come from node:crypto, which an
// agent loads anyway, and are the same byte for byte. See `withNativeCrypto` in bundleOptions.mjs.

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

/** Noise constructs this class when it loads, but encrypts with the agent's `member/transport/noiseCrypto.ts`. */
export class ChaCha20Poly1305 {}
