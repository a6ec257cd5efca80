// Signatures for simulations and tests: deterministic and cheap, and worth nothing against an attacker.
// A fake signature depends on the member and on every byte, so a wrong writer or a changed body is caught.

import { equalBytes, signatureLength } from './bytes.ts';
import type { MemberId, Signer, Verify } from './types.ts';

/** Creates a signer whose signatures `fakeVerify` accepts. They have 64 bytes, like those of Ed25519. */
export function fakeSigner(member: MemberId): Signer {
  return { member, sign: (bytes) => fakeSignature(member, bytes) };
}

/** Accepts exactly what `fakeSigner(member)` signed. */
export const fakeVerify: Verify = (member, bytes, signature) =>
  equalBytes(fakeSignature(member, bytes), signature);

/** Two lanes of FNV-1a (draft-eastlake-fnv) with different offsets, over the member, then the bytes. */
function fakeSignature(member: MemberId, bytes: Uint8Array): Uint8Array {
  const prime = 0x01000193;
  let low = 0x811c9dc5;
  let high = 0x9747b28c;
  for (let i = 0; i < member.length; i += 1) {
    low = Math.imul(low ^ member.charCodeAt(i), prime);
    high = Math.imul(high ^ member.charCodeAt(i), prime) ^ (high >>> 15);
  }
  for (const byte of bytes) {
    low = Math.imul(low ^ byte, prime);
    high = Math.imul(high ^ byte, prime) ^ (high >>> 15);
  }
  const signature = new Uint8Array(signatureLength);
  const view = new DataView(signature.buffer);
  for (let offset = 0; offset < signatureLength; offset += 8) {
    view.setUint32(offset, low >>> 0);
    view.setUint32(offset + 4, high >>> 0);
    low = Math.imul(low ^ offset ^ 0xa5, prime);
    high = Math.imul(high ^ low, prime);
  }
  return signature;
}

/**
 * The digest below is for simulations. It is fast, and has 128 bits of state against accidental collisions. It does not
 * resist an attacker.
 */

/** A hash function with a 32-byte result. The input's length must be a multiple of four. */
export type Digest = (bytes: Uint8Array) => Uint8Array;

/**
 * A fast, insecure hash for simulations. It updates four 32-bit words in the manner of MurmurHash3 (Austin Appleby,
 * public domain), and mixes them at the end.
 */
export const fakeDigest: Digest = (bytes) => {
  const words = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  const lanes = new Uint32Array([0x9e3779b9, 0x243f6a88, 0xb7e15162, bytes.length]);
  for (let at = 0; at + 3 < bytes.length; at += 4) {
    const lane = (at >> 2) & 3;
    const before = lanes[lane] as number;
    const mixed = Math.imul(before ^ words.getUint32(at, true), 0xcc9e2d51);
    lanes[lane] = Math.imul((mixed << 15) | (mixed >>> 17), 0x1b873593);
  }
  const result = new Uint32Array(8);
  for (let at = 0; at < 16; at += 1) {
    const mixed = (lanes[at & 3] as number) ^ ((lanes[(at + 3) & 3] as number) >>> 15);
    lanes[at & 3] = Math.imul(mixed, 0x85ebca6b) + at;
    if (at >= 8) result[at - 8] = lanes[at & 3] as number;
  }
  return new Uint8Array(result.buffer);
};
