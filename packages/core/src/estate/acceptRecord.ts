/** Turns an accepted or inherited record into a holding. */
import { overlaps, prefixOf } from '../address/index.ts';
import type { Prefix } from '../address/types.ts';
import { recordId } from '../entries/idsAndSignatures.ts';
import type { SignedRecord } from '../entries/types.ts';
import { ok, refuse } from '../result.ts';
import type { ChangeResult } from './changes.ts';
import { addHolding } from './durableTransfer.ts';
import { openIfEarmarked } from './earmarks.ts';
import { overlapping } from './holdings.ts';
import type { DurableFields, EarmarkFields, Estate, OutboxEntry } from './types.ts';

/**
 * Adds the record's prefix to the estate, in hold-down if `isHeldDown` is set. Refuses if it overlaps a holding or the
 * outbox.
 */
export function acceptRecord(
  estate: Estate,
  { body }: SignedRecord,
  isHeldDown: boolean | undefined,
  grantFields: EarmarkFields & DurableFields = {},
): ChangeResult {
  if (body.owner !== estate.member) {
    return refuse('not-owner', `the grant is for ${body.owner}, not for this member`);
  }
  const { pool, version } = body;
  const prefix = prefixOf(body.prefix);
  if (overlapping(estate.holdings, pool, prefix).length > 0) {
    return refuse('overlap', `${body.prefix} overlaps what this member holds already`);
  }
  if (estate.outbox.some((entry) => overlapsGrant(entry, pool, prefix))) {
    return refuse('overlap', `${body.prefix} overlaps what is on its way from here to others`);
  }
  const holding = openIfEarmarked(estate, {
    pool,
    prefix: body.prefix,
    version,
    record: recordId(body),
    use: isHeldDown ? 'resting' : 'reserve',
    ...grantFields,
  });
  return ok(addHolding(estate, holding));
}

function overlapsGrant({ record }: OutboxEntry, pool: string, prefix: Prefix): boolean {
  return record.body.pool === pool && overlaps(prefixOf(record.body.prefix), prefix);
}
