// Checks signatures against the public key that a member id contains. It is synchronous and never throws. The cache of
// parsed keys is bounded, so that an attacker with many ids cannot exhaust memory.
import { createPublicKey, type KeyObject, verify as verifySignature } from 'node:crypto';
import type { MemberId } from '@hedgerow/core/internal/crypto';
import { signatureLength, type Verify } from '@hedgerow/core/internal/crypto';
import { peerIdFromString } from '@libp2p/peer-id';

/**
 * The capacity of the cache of parsed keys, about 4 MB. The least recently used key is dropped first. All members vote
 * on a checkpoint in turn, so a cluster with more members than this parses most keys again for each vote.
 */
const maxCachedKeys = 8192;

/** Length of an Ed25519 peer id in base58btc. Anything else is refused before it is decoded. */
const memberIdLength = 52;

/** Creates a function that verifies members' signatures, and keeps up to `capacity` parsed public keys in `cache`. */
export function createVerify(
  capacity: number = maxCachedKeys,
  cache: Map<MemberId, KeyObject> = new Map(),
): Verify {
  return (member, bytes, signature) => {
    if (signature.length !== signatureLength) return false;
    const key = cache.get(member) ?? publicKeyOf(member);
    if (key === undefined) return false;
    cache.delete(member);
    cache.set(member, key);
    if (cache.size > capacity) cache.delete(cache.keys().next().value as MemberId);
    return verifySignature(null, bytes, key, signature);
  };
}

const parsedKeys = new Map<MemberId, KeyObject>();

/** Checks Ed25519 signatures (RFC 8032) with one cache for the whole process. */
export const verify: Verify = createVerify(maxCachedKeys, parsedKeys);

/**
 * True if this is the canonical spelling of an Ed25519 member id. Other encodings of a key, such as a CID, are refused,
 * or one member could pass for two.
 */
export function isMemberId(text: string): boolean {
  return parsedKeys.has(text) || publicKeyOf(text) !== undefined;
}

function publicKeyOf(member: MemberId): KeyObject | undefined {
  if (member.length !== memberIdLength) return undefined;
  try {
    const id = peerIdFromString(member);
    if (id.type !== 'Ed25519' || id.toString() !== member) return undefined;
    // Pass the key as a JWK, which OpenSSL imports several times faster than DER.
    const x = Buffer.from(id.publicKey.raw).toString('base64url');
    return createPublicKey({ key: { kty: 'OKP', crv: 'Ed25519', x }, format: 'jwk' });
  } catch {
    return undefined;
  }
}
