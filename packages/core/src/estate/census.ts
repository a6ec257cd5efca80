/**
 * The estate changes of a census, which force-forgets members whose registers have lost their quorum. One heir inherits
 * the space that no remaining member holds.
 *
 * Guarantees: grants in flight to a force-forgotten member permanently count as accepted, and no further grant from it
 * is accepted. A record that takes effect stays in the estate until the replicated set has it, so a crash cannot lose
 * it. This module does not verify an inheritance's certificate: the proposer does, as for a reclaim.
 */

import type { MemberId } from '../crypto/types.ts';
import { recordId } from '../entries/idsAndSignatures.ts';
import type { SignedRecord } from '../entries/types.ts';
import { ok, refuse } from '../result.ts';
import { acceptRecord } from './acceptRecord.ts';
import type { Census, ChangeResult } from './changes.ts';
import { countersAfterAccept } from './floor.ts';
import type { Estate } from './types.ts';

/** True if this estate refuses all grants to and from `member`, because it was force-forgotten. */
export function isShut({ shut }: Estate, member: MemberId): boolean {
  return shut?.includes(member) === true;
}

/** Bars all further grants to and from a force-forgotten member. Grants in flight to it count as accepted. */
export function applyBar(estate: Estate, { member }: Census & { kind: 'shut' }): ChangeResult {
  if (isShut(estate, member)) return refuse('nothing', `${member} is already fenced`);
  if (member === estate.member) return refuse('not-owner', 'a member cannot fence itself');
  const grantedRecords = estate.outbox
    .filter(({ to }) => to === member)
    .map(({ record }) => record);
  return ok({
    ...withUnpublishedRecords(estate, grantedRecords),
    outbox: estate.outbox.filter(({ to }) => to !== member),
    shut: [...(estate.shut ?? []), member].sort(),
  });
}

/** Adds a force-forgotten member's space to the heir's estate. Either all records apply, or none does. */
export function applyInherit(
  estate: Estate,
  { from, counter, records, rest }: Census & { kind: 'inherit' },
): ChangeResult {
  if (!isShut(estate, from)) return refuse('shut', `${from} was not force-forgotten`);
  const lastCounter = estate.in[from] ?? 0;
  if (counter !== lastCounter + 1 || records.length === 0) {
    return refuse('counter', `inheritance ${counter} from ${from} does not follow ${lastCounter}`);
  }
  let next = estate;
  for (const record of records) {
    if (record.body.kind !== 'reclaim') return refuse('record', 'only reclaims are inherited');
    const result = acceptRecord(next, record, rest);
    if (!result.ok) return result;
    next = result.value;
  }
  return ok({
    ...withUnpublishedRecords(next, records),
    ...countersAfterAccept(estate, from, lastCounter + records.length, {}),
  });
}

/** Adds records to `unpublished`, where they stay until the replicated set has them. */
export function withUnpublishedRecords(estate: Estate, records: readonly SignedRecord[]): Estate {
  if (records.length === 0) return estate;
  return { ...estate, unpublished: [...(estate.unpublished ?? []), ...records] };
}

/** Removes records from `unpublished` once the replicated set has them. */
export function applyRecordsPublished(
  estate: Estate,
  { records }: Census & { kind: 'published' },
): ChangeResult {
  const { unpublished = [], ...rest } = estate;
  const remaining = unpublished.filter(({ body }) => !records.includes(recordId(body)));
  if (remaining.length === unpublished.length)
    return refuse('nothing', 'none of these is waited for');
  return ok(remaining.length === 0 ? rest : { ...rest, unpublished: remaining });
}
