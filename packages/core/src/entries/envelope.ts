/**
 * How feature levels, fence statements and checkpoint votes travel in the replicated set.
 *
 * Each is the certificate of a register proof whose owner is no member. An agent that does not know the kind stores it,
 * relays it and otherwise ignores it; a new type of entry would make it reject the whole update. The id of a proof
 * leaves out its writer, so the certificate has a signature of its own: it is the CBOR array
 * `[member, ...fields, signature]`.
 */
import { decode, encode } from 'cborg';
import * as z from 'zod';
import { signatureLength } from '../crypto/bytes.ts';
import type { MemberId, NetworkId, Signer } from '../crypto/types.ts';
import { signRegister } from './idsAndSignatures.ts';
import { memberShape } from './shapeFields.ts';
import type { SignedRegister } from './types.ts';

/** A decoded certificate. Its signature has not been verified. */
export interface Envelope<Fields> {
  readonly member: MemberId;
  readonly fields: Fields;
  readonly signature: Uint8Array;
}

/** The schema of a field of bytes. */
export const bytesField: z.ZodType<Uint8Array> = z.custom<Uint8Array>(
  (value) => value instanceof Uint8Array,
);

/**
 * Wraps `fields` in a signed register proof. Its `owner` names the kind of statement instead of a member. The inner
 * signature covers the bytes `signingBytes`.
 */
export function signEnvelope(
  signer: Signer,
  { network, owner }: { readonly network: NetworkId; readonly owner: string },
  fields: readonly unknown[],
  signingBytes: Uint8Array,
): SignedRegister {
  const certificate = encode([signer.member, ...fields, signer.sign(signingBytes)]);
  return signRegister(signer, { network, owner, certificate });
}

/** Decodes a certificate whose fields have this shape. Undefined if it is malformed. */
export function readEnvelope<Fields>(
  certificate: Uint8Array,
  shape: z.ZodType<Fields>,
): Envelope<Fields> | undefined {
  try {
    const items: unknown = decode(certificate, { strict: true });
    if (!Array.isArray(items)) return undefined;
    const [member, signature]: unknown[] = [items[0], items.at(-1)];
    if (typeof member !== 'string' || !memberShape.test(member)) return undefined;
    if (!(signature instanceof Uint8Array) || signature.length !== signatureLength)
      return undefined;
    return { member, fields: shape.parse(items.slice(1, -1)), signature };
  } catch {
    return undefined;
  }
}
