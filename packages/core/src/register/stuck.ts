/**
 * The two statements that a living member signs after its register has lost its quorum. First it declares itself stuck,
 * and its remaining guardians stop voting in that epoch. Once all have confirmed that, it consents to continue as its
 * own only guardian. This consent is the signature of an override.
 *
 * Guarantee: no other member can make either statement. One signature for both would be unsafe: any holder of the
 * consent can publish it, even while the old guardians can still decide a write.
 */
import { encode } from 'cborg';
import { concat, utf8 } from '../crypto/bytes.ts';
import type { MemberId, NetworkId, Signer, Verify } from '../crypto/types.ts';
import type { GiveUpOrder } from '../entries/order.ts';
import { merkleRoot } from './merkle.ts';
import { type Override, type OverrideBody, overrideBytes } from './override.ts';

const lostQuorumTag = utf8('hedgerow/stuck-signature/1\n');

/** The register's owner, the epoch that is to end, and the owner's store id. */
type LostQuorumFields = Omit<Stuck, 'signature'>;

/** A member's signed statement that its register has lost its quorum in this epoch. */
export interface Stuck {
  readonly member: MemberId;
  readonly epoch: number;
  /** The id of the member's own database, which is to become the register's only guardian. */
  readonly store: string;
  readonly signature: Uint8Array;
}

/** Signs the statement that the signer's register has lost its quorum. */
export function signStuck(
  network: NetworkId,
  signer: Signer,
  { epoch, store }: Omit<LostQuorumFields, 'member'>,
): Stuck {
  const fields = { member: signer.member, epoch, store };
  return { ...fields, signature: signer.sign(lostQuorumSigningBytes(network, fields)) };
}

/** True if the member that the statement names signed it. */
export function isStuckSigned(network: NetworkId, verify: Verify, stuck: Stuck): boolean {
  return verify(stuck.member, lostQuorumSigningBytes(network, stuck), stuck.signature);
}

function lostQuorumSigningBytes(
  network: NetworkId,
  { member, epoch, store }: LostQuorumFields,
): Uint8Array {
  return concat(lostQuorumTag, encode([network, member, epoch, store]));
}

/** Signs the owner's consent to continue as its register's only guardian. */
export function signConsent(network: NetworkId, signer: Signer, stuck: Stuck): Uint8Array {
  return signer.sign(overrideBytes(network, selfOverrideBody(stuck)));
}

/**
 * Builds an override from the owner's consent (`signature`) and an authority's order to force-forget another member.
 */
export function consented(stuck: Stuck, signature: Uint8Array, order: GiveUpOrder): Override {
  return { kind: 'override', ...selfOverrideBody(stuck), order, signature };
}

function selfOverrideBody({ member, epoch, store }: LostQuorumFields): OverrideBody {
  const next = { epoch: epoch + 1, members: [{ member, store }] };
  return { owner: member, epoch, heir: member, records: merkleRoot([]), next };
}
