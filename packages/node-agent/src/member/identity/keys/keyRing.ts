// The list of a cluster's pre-shared keys. An operator signs it, so that a Byzantine member cannot change it.

import type { MemberId, NetworkId } from '@hedgerow/core/internal/crypto';
import { concat, type Signer, utf8, type Verify } from '@hedgerow/core/internal/crypto';
import { decode, encode } from 'cborg';
import * as z from 'zod';

/** One version of the list of accepted pre-shared keys. */
export interface KeyRing {
  /** The version of the key list, from 1. Members adopt the list with the highest generation. */
  readonly generation: number;
  /**
   * The accepted pre-shared keys, of 32 bytes each, with the preferred key first. During a rotation, the previous key
   * follows. There is a third key if the operator that began a rotation was revoked.
   */
  readonly keys: readonly Uint8Array[];
}

const signatureDomainTag = utf8('hedgerow/keys/1\n');
const preSharedKeySchema = z.instanceof(Uint8Array).refine(({ length }) => length === 32);
const keyRingSchema = z.tuple([
  z.int().min(1),
  z.array(preSharedKeySchema).min(1).max(3),
  z.string().max(64),
  z.instanceof(Uint8Array),
]);

function signedBytes(network: NetworkId, { generation, keys }: KeyRing): Uint8Array {
  return concat(signatureDomainTag, encode([network, generation, [...keys]]));
}

/** Signs and encodes a key ring, for sending to other members. */
export function signKeyRing(signer: Signer, network: NetworkId, ring: KeyRing): Uint8Array {
  const signature = signer.sign(signedBytes(network, ring));
  return encode([ring.generation, [...ring.keys], signer.member, signature]);
}

/** Decodes a signed key ring and returns it with its signer. Undefined if it is malformed or the signature is invalid. */
export function readKeyRing(
  bytes: Uint8Array,
  network: NetworkId,
  verify: Verify,
): { readonly ring: KeyRing; readonly signer: MemberId } | undefined {
  try {
    const [generation, keys, signer, signature] = keyRingSchema.parse(
      decode(bytes, { strict: true }),
    );
    const ring = { generation, keys };
    return verify(signer, signedBytes(network, ring), signature) ? { ring, signer } : undefined;
  } catch {
    return undefined;
  }
}
