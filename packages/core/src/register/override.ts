/**
 * An override replaces the guardians' votes for a register that has lost its quorum. There are two kinds:
 *
 * - Owner and heir differ: the owner is force-forgotten, and the heir receives the space in the listed records.
 * - Owner and heir are the same: the owner is alive but lost its guardians, and becomes its own only guardian (`next`).
 *
 * Guarantees: an override needs both an authority's order and the heir's signature. So a member loses space only if an
 * authority's order names it and the heir, and only a living owner itself can move its register. An override proves
 * only the records in its Merkle tree, and only as transfers from the owner to the heir.
 */
import { encode } from 'cborg';
import { concat, utf8 } from '../crypto/bytes.ts';
import type { MemberId, NetworkId, Signer } from '../crypto/types.ts';
import { recordId } from '../entries/idsAndSignatures.ts';
import { type GiveUpOrder, type GiveUpTrust, isGiveUpOrdered } from '../entries/order.ts';
import type { RecordBody, RecordId } from '../entries/types.ts';
import type { GuardianSet } from '../estate/types.ts';
import { isOnPath, type MerklePath, merkleRoot } from './merkle.ts';
import { guardianKey } from './quorum.ts';

const signingTag = utf8('hedgerow/override-signature/2\n');

/** The fields of an override that the heir signs. */
export interface OverrideBody {
  readonly owner: MemberId;
  /** The last epoch of the owner's register that was known. */
  readonly epoch: number;
  readonly heir: MemberId;
  /**
   * Merkle root over the ids of the records that transfer space to the heir. All overrides of one census have the same
   * root, which shows that their owners were force-forgotten together.
   */
  readonly records: string;
  /** The next epoch's guardian set, which is the owner alone. Present only if owner and heir are the same. */
  readonly next?: GuardianSet;
}

/** A signed override. When attached to a record, it includes that record's Merkle path. */
export interface Override extends OverrideBody {
  readonly kind: 'override';
  /**
   * The order to force-forget the owner or, if owner and heir are the same, one of the members that the census removes.
   */
  readonly order: GiveUpOrder;
  readonly signature: Uint8Array;
  readonly path?: MerklePath;
}

/** The bytes that the heir signs. */
export function overrideBytes(network: NetworkId, body: OverrideBody): Uint8Array {
  const { owner, epoch, heir, records, next } = body;
  const nextFields = next === undefined ? null : [next.epoch, next.members.map(guardianKey).sort()];
  return concat(signingTag, encode([network, owner, epoch, heir, records, nextFields]));
}

/** Signs, as the heir, an override that ends the register of `order.member` and covers `records`. */
export function signOverride(
  network: NetworkId,
  signer: Signer,
  order: GiveUpOrder,
  { epoch, records }: { readonly epoch: number; readonly records: readonly RecordId[] },
): Override {
  const body = { owner: order.member, epoch, heir: order.heir, records: merkleRoot(records) };
  const signature = signer.sign(overrideBytes(network, body));
  return { kind: 'override', ...body, order, signature };
}

/** True if an authority signed the order, the heir signed the override, and their fields are consistent. */
export function isOverrideValid(
  network: NetworkId,
  trust: GiveUpTrust,
  override: Override,
): boolean {
  const { owner, epoch, heir, next, order, signature } = override;
  const isConsistent =
    next === undefined
      ? owner !== heir && order.member === owner && order.heir === heir
      : owner === heir && isOwnerOnlySet(owner, epoch, next);
  if (!isConsistent || !isGiveUpOrdered(network, trust, order)) return false;
  return trust.verify(heir, overrideBytes(network, override), signature);
}

function isOwnerOnlySet(owner: MemberId, epoch: number, next: GuardianSet): boolean {
  const [only, ...others] = next.members;
  return next.epoch === epoch + 1 && only?.member === owner && others.length === 0;
}

/** True if the override covers this record as a reclaim for its heir. The caller verifies the override itself. */
export function overrideVouches({ heir, records, path }: Override, body: RecordBody): boolean {
  if (body.kind !== 'reclaim' || body.owner !== heir || path === undefined) return false;
  return isOnPath(records, recordId(body), path);
}
