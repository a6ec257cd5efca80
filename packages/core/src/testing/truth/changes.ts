/** Computes the differences between two estates. */

import { lastGeneration } from '../../estate/index.ts';
import type { Estate, Holding, OutboxEntry } from '../../estate/types.ts';
import { epochOf, isRemnant } from '../../pool/epochs.ts';

/**
 * The holdings that `after` has gained and lost since `before`. Both estates are sorted, and share most of their objects.
 * Omits the remnants of removed pools: no block of them can open, and their addresses may belong to another pool.
 */
export function changedHoldings(
  before: Estate | undefined,
  after: Estate,
): { readonly gone: readonly Holding[]; readonly come: readonly Holding[] } {
  if (before === undefined) return { gone: [], come: withoutRemnants(after.holdings) };
  if (before.holdings === after.holdings) return { gone: [], come: [] };
  const old = before.holdings;
  const current = after.holdings;
  let start = 0;
  while (start < old.length && start < current.length && isSameHolding(old[start], current[start]))
    start += 1;
  let oldEnd = old.length;
  let currentEnd = current.length;
  while (
    oldEnd > start &&
    currentEnd > start &&
    isSameHolding(old[oldEnd - 1], current[currentEnd - 1])
  ) {
    oldEnd -= 1;
    currentEnd -= 1;
  }
  return {
    gone: withoutRemnants(old.slice(start, oldEnd)),
    come: withoutRemnants(current.slice(start, currentEnd)),
  };
}

function withoutRemnants(holdings: readonly Holding[]): readonly Holding[] {
  return holdings.filter((each) => !isRemnant(each));
}

/** The remnants of the pools that this write removes. */
export function removedPools(before: Estate | undefined, after: Estate): readonly Holding[] {
  if (before === undefined || before.holdings === after.holdings) return [];
  return after.holdings
    .filter(isRemnant)
    .filter((remnant) =>
      before.holdings.some(
        (each) => each.pool === remnant.pool && epochOf(each) < epochOf(remnant),
      ),
    );
}

function isSameHolding(one: Holding | undefined, other: Holding | undefined): boolean {
  if (one === other) return true;
  return (
    one?.prefix === other?.prefix &&
    one?.use === other?.use &&
    one?.pool === other?.pool &&
    one?.record === other?.record
  );
}

/** True if a donor's counter is gone because the floor replaced it, and not because a write was lost. */
export function isCounterDropped(
  before: Estate | undefined,
  after: Estate,
  donor: string,
): boolean {
  if (before?.in[donor] === undefined || after.in[donor] !== undefined) return false;
  return (after.floor ?? 0) > lastGeneration(before, donor);
}

/** Outbox entries of one estate that the other lacks, except the grants of remnants. */
export function newEntries(
  before: Estate | undefined,
  after: Estate | undefined,
): readonly OutboxEntry[] {
  if (after === undefined || before?.outbox === after.outbox) return [];
  return after.outbox.filter(
    (entry) =>
      !isRemnant(entry.record.body) &&
      !before?.outbox.some((other) => other.to === entry.to && other.counter === entry.counter),
  );
}
