/**
 * An invitation states what a join token allows, and is signed by the token's issuer. A joining node presents it to a
 * sponsor with a proof that it has the token itself, so an eavesdropper who saw only the invitation cannot use it.
 *
 * Bytes: CBOR `[[network, id, role, made, expires, uses, counter, member], issuer, signature]`; the issuer signs a tag
 * and the inner list. Times are seconds since 1970, and absent fields are null.
 */

import type { MemberId, NetworkId } from '@hedgerow/core/internal/crypto';
import { concat, type Signer, utf8, type Verify } from '@hedgerow/core/internal/crypto';
import type { Role } from '@hedgerow/core/internal/entries';
import { decode, encode } from 'cborg';
import * as z from 'zod';

/** The terms on which the bearer of a token may join. */
export interface Invitation {
  readonly network: NetworkId;
  /** Names the token: the public half of the bearer's key, in the form of a member id. */
  readonly id: MemberId;
  readonly role: Role;
  /** When the invitation was created, by the issuer's clock, rounded down to whole seconds. */
  readonly madeAtMs: number;
  readonly expiresAtMs: number;
  /**
   * At most `max` members may join with the token. Only the sponsor `counter` admits them, so that it can count them.
   */
  readonly uses?: { readonly max: number; readonly counter: MemberId };
  /** The only member that may use the invitation. */
  readonly member?: MemberId;
}

/** A decoded invitation whose signature has not been verified yet; see `isSignedByIssuer`. */
export interface SignedInvitation {
  readonly invitation: Invitation;
  readonly issuer: MemberId;
  readonly signature: Uint8Array;
}

/** The size limit of an encoded invitation. */
export const maxInvitationBytes = 1024;

const invitationTag = utf8('hedgerow/invitation/1\n');
const bearerTag = utf8('hedgerow/bearer/1\n');

const idSchema = z.string().max(64);
const secondsSchema = z
  .int()
  .min(0)
  .max(2 ** 40);
const invitationSchema = z.tuple([
  z.tuple([
    z.string().max(80),
    idSchema,
    z.enum(['member', 'sponsor', 'operator']),
    secondsSchema,
    secondsSchema,
    z.int().min(1).nullable(),
    idSchema.nullable(),
    idSchema.nullable(),
  ]),
  idSchema,
  z.instanceof(Uint8Array),
]);

function fieldsOf(invitation: Invitation): z.infer<typeof invitationSchema>[0] {
  const { network, id, role, madeAtMs, expiresAtMs, uses, member } = invitation;
  const createdSeconds = Math.floor(madeAtMs / 1000);
  const expiresSeconds = Math.floor(expiresAtMs / 1000);
  const { max = null, counter = null } = uses ?? {};
  return [network, id, role, createdSeconds, expiresSeconds, max, counter, member ?? null];
}

function signedBytes(invitation: Invitation): Uint8Array {
  return concat(invitationTag, encode(fieldsOf(invitation)));
}

/** The bytes of an invitation, signed. Times are rounded down to seconds. */
export function signInvitation(signer: Signer, invitation: Invitation): Uint8Array {
  const signature = signer.sign(signedBytes(invitation));
  return encode([fieldsOf(invitation), signer.member, signature]);
}

/** Decodes an invitation without verifying it. Undefined if the bytes are malformed. */
export function decodeInvitation(bytes: Uint8Array): SignedInvitation | undefined {
  if (bytes.length > maxInvitationBytes) return undefined;
  try {
    const parsed = invitationSchema.safeParse(decode(bytes, { strict: true }));
    if (!parsed.success) return undefined;
    const [
      [network, name, role, createdSeconds, expiresSeconds, maxUses, counter, member],
      issuer,
      signature,
    ] = parsed.data;
    const invitation: Invitation = {
      network,
      id: name,
      role,
      madeAtMs: createdSeconds * 1000,
      expiresAtMs: expiresSeconds * 1000,
      ...(maxUses === null || counter === null ? {} : { uses: { max: maxUses, counter } }),
      ...(member === null ? {} : { member }),
    };
    return { invitation, issuer, signature };
  } catch {
    return undefined;
  }
}

/** True if the invitation has its issuer's valid signature. It does not check that the issuer may admit members. */
export function isSignedByIssuer(
  { invitation, issuer, signature }: SignedInvitation,
  verify: Verify,
): boolean {
  return verify(issuer, signedBytes(invitation), signature);
}

/** Creates the proof of possession: a statement, signed with the token's key, that `member` joins with this token. */
export function signBearerProof(bearer: Signer, member: MemberId): Uint8Array {
  return bearer.sign(concat(bearerTag, utf8(`${bearer.member} ${member}`)));
}

/** Verifies a proof from `signBearerProof`: true if the holder of the token named this member. */
export function verifyBearerProof(
  token: MemberId,
  member: MemberId,
  proof: Uint8Array,
  verify: Verify,
): boolean {
  return verify(token, concat(bearerTag, utf8(`${token} ${member}`)), proof);
}
