/**
 * Coalescing: one new record for adjacent holdings that came by different records. No address changes its owner or its
 * use.
 *
 * Blocks in hold-down keep their records. Hold-down reports identify blocks by their records, and a census infers from
 * a record of the kind `reclaim` that its space may still be in hold-down.
 */
import { covers, formatPrefix, halves, prefixOf } from '../address/index.ts';
import type { Prefix } from '../address/types.ts';
import type { NetworkId } from '../crypto/types.ts';
import { maxPredecessors } from '../entries/entryShape.ts';
import { recordId } from '../entries/idsAndSignatures.ts';
import type { RecordBody } from '../entries/types.ts';
import { ok, refuse } from '../result.ts';
import { withUnpublishedRecords } from './census.ts';
import type { ChangeResult, CoalesceChange } from './changes.ts';
import { mergedPrefixes, normalise, overlapping } from './holdings.ts';
import { grantBody } from './pick.ts';
import type { Estate, Holding } from './types.ts';

/**
 * A prefix with at most this many pieces is not coalesced. Coalescing two pieces would cost as many records as it can
 * save.
 */
const maxUncoalescedPieces = 2;

/**
 * Builds the records that would coalesce the estate's adjacent holdings. One record replaces at most 16 others
 * (`maxPredecessors`), so a prefix with more records is coalesced in several rounds.
 */
export function coalesceBodies(estate: Estate, network: NetworkId): readonly RecordBody[] {
  const usableHoldings = estate.holdings.filter(({ use }) => use !== 'resting');
  return [...Map.groupBy(usableHoldings, ({ pool }) => pool)].flatMap(([pool, holdings]) =>
    [...groupByMergedPrefix(holdings)]
      .flatMap(([prefix, parts]) => findCoalescablePrefixes(prefix, parts))
      .map(([prefix, parts]): RecordBody => {
        const subEstate = { ...estate, holdings: parts };
        const body = grantBody(subEstate, network, pool, formatPrefix(prefix), estate.member);
        return { ...body, kind: 'coalesce' };
      }),
  );
}

/** A prefix, and the holdings that fill it. */
type FilledPrefix = readonly [Prefix, readonly Holding[]];

/**
 * Yields the largest prefixes that the holdings of one pool fill, each with its holdings. Prefixes and holdings are
 * both in address order, so one pass suffices.
 */
function* groupByMergedPrefix(holdings: readonly Holding[]): Generator<FilledPrefix, void> {
  let end = 0;
  for (const prefix of mergedPrefixes(holdings)) {
    const start = end;
    while (end < holdings.length && isInside(holdings[end] as Holding, prefix)) end += 1;
    yield [prefix, holdings.slice(start, end)];
  }
}

/**
 * Returns the largest parts of a prefix that are worth coalescing, and whose records are few enough to be the
 * predecessors of one new record.
 */
function findCoalescablePrefixes(
  prefix: Prefix,
  parts: readonly Holding[],
): readonly FilledPrefix[] {
  if (parts.length <= maxUncoalescedPieces) return [];
  const byRecord = Map.groupBy(parts, ({ record }) => record);
  if (byRecord.size > maxPredecessors) {
    const partsWithin = (half: Prefix): Holding[] => parts.filter((part) => isInside(part, half));
    return (halves(prefix) ?? []).flatMap((half) =>
      findCoalescablePrefixes(half, partsWithin(half)),
    );
  }
  const pieces = byRecord.size === 1 ? 1 : [...byRecord.values()].flatMap(mergedPrefixes).length;
  return pieces > maxUncoalescedPieces ? [[prefix, parts]] : [];
}

/** Gives the holdings in a prefix their new record, which stays in the estate until it is published. */
export function applyCoalesce(estate: Estate, { record }: CoalesceChange): ChangeResult {
  const { body } = record;
  const { network, pool, prefix, version } = body;
  const parts = overlapping(estate.holdings, pool, prefixOf(prefix));
  const isFilled = mergedPrefixes(parts).map(formatPrefix).join() === prefix;
  if (!isFilled || parts.some(({ use }) => use === 'resting')) {
    return refuse('not-reserve', `${prefix} is not wholly in reserve or open here`);
  }
  const id = recordId(body);
  const expected = grantBody(estate, network, pool, prefix, estate.member);
  if (id !== recordId({ ...expected, kind: 'coalesce' })) {
    return refuse('record', `the record does not follow those by which the estate owns ${prefix}`);
  }
  const replaced = new Set(parts);
  const holdings = estate.holdings.map((each) =>
    replaced.has(each) ? { ...each, version, record: id } : each,
  );
  return ok({ ...withUnpublishedRecords(estate, [record]), holdings: normalise(holdings) });
}

function isInside({ prefix }: Holding, outer: Prefix): boolean {
  return covers(outer, prefixOf(prefix));
}
