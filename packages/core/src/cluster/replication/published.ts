/** Is a record in the set, so that it cannot be lost with this node any more? */
import { entryId, recordId, verifyRecord } from '../../entries/names.ts';
import type { SignedRecord } from '../../entries/types.ts';
import type { Turn } from '../state/index.ts';

/**
 * True when the set has this record in force, or a checkpoint has passed it. That the set knows the same body under another signature is not enough:
 * the record would wait for its votes for ever.
 */
export function isPublished(turn: Turn, record: SignedRecord): boolean {
  const { view } = turn.env.replica;
  const status = view.status(recordId(record.body));
  return status === 'active' || status === 'dominated' || view.isOld?.(record.body) === true;
}

/** True for a record that can be in force as it is. One that was taken over needs the votes of guardians beside it. */
export function isWhole({ body, certificate }: SignedRecord): boolean {
  return body.kind !== 'reclaim' || certificate !== undefined;
}

/** True for a record of this network that its writer signed. An owner can put anything else into its own register. */
export function isSigned(
  { state, env }: Pick<Turn, 'state' | 'env'>,
  record: SignedRecord,
): boolean {
  return record.body.network === state.network && verifyRecord(record, env.verify);
}

/**
 * True when this record is in the set, with whatever votes, or its body is in force, or was before a ruling: then it cannot be lost with
 * this node's disk. Each look into a register finds other votes for the same record, and one set of them is enough. True also for
 * what nobody signed: it says nothing, and no set takes it.
 */
export function isInSet(turn: Turn, record: SignedRecord): boolean {
  const { replica } = turn.env;
  const isThere = isWhole(record) && replica.has(entryId(record));
  const hasFallen = replica.view.status(recordId(record.body)) === 'fallen';
  if (isThere || hasFallen || replica.view.isVouched(record) || isPublished(turn, record))
    return true;
  return !isSigned(turn, record);
}
