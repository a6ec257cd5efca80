/** Checks whether a record is in the replicated set, where it survives the loss of this node. */
import type { MemberId } from '../../crypto/types.ts';
import { entryId, recordId, verifyRecord } from '../../entries/idsAndSignatures.ts';
import type { SignedRecord } from '../../entries/types.ts';
import type { Estate } from '../../estate/index.ts';
import type { Turn } from '../state/index.ts';

/**
 * True if the record has taken effect in the replicated set, or a checkpoint covers it. It is not enough that the set
 * has the same body under another signature: that copy could wait for its votes forever.
 */
export function isPublished(turn: Turn, record: SignedRecord): boolean {
  const { view } = turn.env.replica;
  const status = view.status(recordId(record.body));
  return status === 'active' || status === 'dominated' || view.isOld(record.body) === true;
}

/** True if a record is complete. A reclaim also needs its certificate, which has the guardians' votes. */
export function isCompleteRecord({ body, certificate }: SignedRecord): boolean {
  return body.kind !== 'reclaim' || certificate !== undefined;
}

/**
 * True for a record of this cluster with a valid signature. A Byzantine owner can put invalid ones into its own
 * register.
 */
export function isValidlySignedRecord(
  { state, env }: Pick<Turn, 'state' | 'env'>,
  record: SignedRecord,
): boolean {
  return record.body.network === state.network && verifyRecord(record, env.verify);
}

/**
 * True if the record cannot be lost with this node's disk. Either the replicated set has the record, or a record with
 * the same body is in effect or was overruled by a dispute resolution. The certificates may differ, because each read
 * of a register yields different votes. Also true for a record without a valid signature, which has no effect and can
 * never be published.
 */
export function isInReplica(turn: Turn, record: SignedRecord): boolean {
  const { replica } = turn.env;
  const isStored = isCompleteRecord(record) && replica.has(entryId(record));
  const isOverruled = replica.view.status(recordId(record.body)) === 'fallen';
  if (isStored || isOverruled || replica.view.isVouched(record) || isPublished(turn, record))
    return true;
  return !isValidlySignedRecord(turn, record);
}

/**
 * Returns the records with which `heir` reclaimed space from this estate, and which the replicated set lacks. The
 * guardians' votes prove such a record only while it is in the outbox, so it must be published before it leaves.
 */
export function unprovenReclaims(
  turn: Turn,
  { outbox }: Estate,
  heir: MemberId,
): readonly SignedRecord[] {
  return outbox
    .filter(
      ({ to, record }) => to === heir && !isCompleteRecord(record) && !isInReplica(turn, record),
    )
    .map(({ record }) => record);
}
