/**
 * A key behind a passphrase: scrypt (RFC 7914) makes a key of the words, AES-256-GCM closes the bytes with it.
 * A file that was changed, or another passphrase, opens nothing.
 */
import { createCipheriv, createDecipheriv, randomBytes, scryptSync } from 'node:crypto';

/** First line of the file. Another way to close it gets another line. */
const mark = Buffer.from('hedgerow-sealed-key/1\n');
const lengths = { salt: 16, nonce: 12, tag: 16 } as const;
const headLength = mark.length + lengths.salt + lengths.nonce + lengths.tag;

/** Some 64 MB and 0.1 to 0.2 seconds a guess. */
const scrypt = { N: 2 ** 16, r: 8, p: 1, maxmem: 2 ** 27 };

/** Are these the bytes of a sealed key? */
export function isSealed(bytes: Uint8Array): boolean {
  return Buffer.from(bytes).subarray(0, mark.length).equals(mark);
}

/** The bytes, closed by a passphrase. Another text each time. */
export function seal(bytes: Uint8Array, passphrase: string): Uint8Array {
  const salt = randomBytes(lengths.salt);
  const nonce = randomBytes(lengths.nonce);
  const cipher = createCipheriv('aes-256-gcm', keyOf(passphrase, salt), nonce).setAAD(mark);
  const closed = Buffer.concat([cipher.update(bytes), cipher.final()]);
  return Buffer.concat([mark, salt, nonce, cipher.getAuthTag(), closed]);
}

/** The bytes that were sealed with this passphrase; undefined for another one, and for a file that was changed. */
export function unseal(sealed: Uint8Array, passphrase: string): Uint8Array | undefined {
  if (!isSealed(sealed) || sealed.length <= headLength) return undefined;
  const rest = Buffer.from(sealed).subarray(mark.length);
  const salt = rest.subarray(0, lengths.salt);
  const nonce = rest.subarray(lengths.salt, lengths.salt + lengths.nonce);
  const tag = rest.subarray(lengths.salt + lengths.nonce, headLength - mark.length);
  const cipher = createDecipheriv('aes-256-gcm', keyOf(passphrase, salt), nonce);
  cipher.setAAD(mark).setAuthTag(tag);
  try {
    return Buffer.concat([cipher.update(rest.subarray(headLength - mark.length)), cipher.final()]);
  } catch {
    return undefined;
  }
}

/** One text in two spellings of Unicode is one passphrase. */
function keyOf(passphrase: string, salt: Uint8Array): Buffer {
  return scryptSync(passphrase.normalize('NFKC'), salt, 32, scrypt);
}
