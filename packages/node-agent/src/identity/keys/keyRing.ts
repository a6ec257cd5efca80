// Which pre-shared keys a cluster uses: signed by an operator, so that a member that lies changes nothing.

import type { MemberId, NetworkId } from '@hedgerow/core/crypto';
import { concat, type Signer, utf8, type Verify } from '@hedgerow/core/crypto';
import { decode, encode } from 'cborg';
import * as z from 'zod';

/** The keys of a time. */
export interface KeyRing {
  /** Counts changes, from 1: the highest counts. */
  readonly generation: number;
  /** 32 bytes each, the one to use first; the one before it while they change, and one more where whoever began that was taken out. */
  readonly keys: readonly Uint8Array[];
}

const tag = utf8('hedgerow/keys/1\n');
const key = z.instanceof(Uint8Array).refine(({ length }) => length === 32);
const shape = z.tuple([
  z.int().min(1),
  z.array(key).min(1).max(3),
  z.string().max(64),
  z.instanceof(Uint8Array),
]);

function signedBytes(network: NetworkId, { generation, keys }: KeyRing): Uint8Array {
  return concat(tag, encode([network, generation, [...keys]]));
}

/** The bytes that members tell each other. */
export function signKeyRing(signer: Signer, network: NetworkId, ring: KeyRing): Uint8Array {
  const signature = signer.sign(signedBytes(network, ring));
  return encode([ring.generation, [...ring.keys], signer.member, signature]);
}

/** The keys of such bytes and who signed them; undefined when nobody did. */
export function readKeyRing(
  bytes: Uint8Array,
  network: NetworkId,
  verify: Verify,
): { readonly ring: KeyRing; readonly by: MemberId } | undefined {
  try {
    const [generation, keys, by, signature] = shape.parse(decode(bytes, { strict: true }));
    const ring = { generation, keys };
    return verify(by, signedBytes(network, ring), signature) ? { ring, by } : undefined;
  } catch {
    return undefined;
  }
}
