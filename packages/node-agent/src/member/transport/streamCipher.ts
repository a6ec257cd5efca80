/** ChaCha20 over a stream of chunks. The IV is OpenSSL's: a 32-bit block counter in little-endian order, and the nonce. */
import { createCipheriv, getCiphers } from 'node:crypto';
import { chacha20 } from '@noble/ciphers/chacha.js';

/** Encrypts or decrypts the next chunk. */
export type Cipher = (data: Uint8Array) => Uint8Array;

const blockBytes = 64;
const counterBytes = 4;

function nativeCipher(key: Uint8Array, iv: Uint8Array): Cipher {
  const stream = createCipheriv('chacha20', key, iv);
  return (data) => {
    const { buffer, byteOffset, byteLength } = stream.update(data);
    return new Uint8Array(buffer, byteOffset, byteLength);
  };
}

/** The same cipher in JavaScript, for Bun. It counts from 0 as every agent does, so a peer cannot overflow the counter. */
function portableCipher(key: Uint8Array, iv: Uint8Array): Cipher {
  const nonce = Uint8Array.from(iv.subarray(counterBytes));
  let position = 0;
  return (data) => {
    // Pad the chunk back to the start of its block, where the library begins.
    const [block, offset] = [Math.floor(position / blockBytes), position % blockBytes];
    const padded = new Uint8Array(offset + data.length);
    padded.set(data, offset);
    position += data.length;
    return chacha20(key, nonce, padded, undefined, block).subarray(offset);
  };
}

/** Creates the cipher of one direction of a connection. */
export const streamCipher: typeof nativeCipher = getCiphers().includes('chacha20')
  ? nativeCipher
  : portableCipher;
