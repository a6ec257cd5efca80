/**
 * Skips the verification of signatures that this node has just made or verified. A record reaches a node several times:
 * in a grant, in a register write and by gossip.
 *
 * Guarantee: a signature is accepted from the cache only if its signer, content and bytes all match.
 */
import { hash } from 'node:crypto';
import type { MemberId, Signer, Verify } from '@hedgerow/core/internal/crypto';

/** The cache holds this many signatures, in about 50 kB. That covers a burst of grants. */
const cacheCapacity = 512;

/** The means by which a node signs and verifies. */
export interface Signatures {
  readonly signer: Signer;
  readonly verify: Verify;
}

/**
 * Wraps `signer` and `verify` so that they share a cache of valid signatures. A full cache drops its oldest signature.
 */
export function withRecentSignatures(
  { signer, verify }: Signatures,
  capacity: number = cacheCapacity,
): Signatures {
  const validSignatures = new Set<string>();
  function remember(key: string): void {
    validSignatures.add(key);
    if (validSignatures.size > capacity)
      validSignatures.delete(validSignatures.values().next().value as string);
  }
  return {
    signer: {
      member: signer.member,
      sign(bytes) {
        const signature = signer.sign(bytes);
        remember(keyOf(signer.member, bytes, signature));
        return signature;
      },
    },
    verify(member, bytes, signature) {
      const key = keyOf(member, bytes, signature);
      if (validSignatures.has(key)) return true;
      if (!verify(member, bytes, signature)) return false;
      remember(key);
      return true;
    },
  };
}

/**
 * Hashes the signer, the signed bytes and the signature into a cache key. The hash also covers the signature's length,
 * so that moving bytes between the signature and the signed bytes changes the key.
 */
function keyOf(member: MemberId, bytes: Uint8Array, signature: Uint8Array): string {
  const header = Buffer.from(JSON.stringify([member, signature.length]));
  return hash('sha256', Buffer.concat([header, signature, bytes]), 'base64');
}
