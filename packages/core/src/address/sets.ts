// Sets of addresses as lists of prefixes. Results are minimal (no shorter list has the same addresses),
// disjoint and in address order.

import { bitsOf } from './address.ts';
import { covers, halves, overlaps, supernet } from './nesting.ts';
import { comparePrefix, enclosingPrefix, sizeNumber } from './prefix.ts';
import type { Prefix } from './types.ts';

/**
 * The parts of `prefix` that no prefix of `inner` covers. The prefixes of `inner` may overlap and extend beyond
 * `prefix`.
 */
export function subtract(prefix: Prefix, inner: readonly Prefix[]): Prefix[] {
  const uncovered: Prefix[] = [];
  collectUncovered(prefix, inner, uncovered);
  return uncovered;
}

function collectUncovered(prefix: Prefix, inner: readonly Prefix[], uncovered: Prefix[]): void {
  const overlapping = inner.filter((piece) => overlaps(piece, prefix));
  if (overlapping.length === 0) {
    uncovered.push(prefix);
    return;
  }
  if (overlapping.some((piece) => covers(piece, prefix))) return;
  // The prefix is only partly covered, so it has more than one address and can be halved.
  for (const half of halves(prefix) ?? []) collectUncovered(half, overlapping, uncovered);
}

/** The union of the prefixes: nested prefixes are dropped and siblings are merged. IPv4 and IPv6 may be mixed. */
export function mergePrefixes(prefixes: readonly Prefix[]): Prefix[] {
  const merged: Prefix[] = [];
  for (const prefix of [...prefixes].sort(comparePrefix)) {
    const last = merged.at(-1);
    if (last && covers(last, prefix)) continue;
    appendAndMergePrefix(merged, prefix);
  }
  return merged;
}

/** Appends a prefix that lies after all others, and joins upper halves with their lower halves. */
function appendAndMergePrefix(merged: Prefix[], prefix: Prefix): void {
  let joined = prefix;
  for (let last = merged.at(-1); last !== undefined; last = merged.at(-1)) {
    const parent = supernet(joined);
    if (!parent || last.length !== joined.length || !covers(parent, last)) break;
    merged.pop();
    joined = parent;
  }
  merged.push(joined);
}

/** Selects prefixes in list order, skipping each that would bring the total above `most` addresses. */
export function noMoreThan(prefixes: readonly Prefix[], most: number): readonly Prefix[] {
  let remaining = most;
  return prefixes.filter((prefix) => {
    const size = sizeNumber(prefix);
    if (size > remaining) return false;
    remaining -= size;
    return true;
  });
}

/**
 * Shortens a list of prefixes by widening the longest ones and merging them. Stops when `isShortEnough` accepts the list, or
 * when only `whole` is left.
 */
export function coarsenPrefixes(
  whole: Prefix,
  prefixes: readonly Prefix[],
  isShortEnough: (list: readonly Prefix[]) => boolean,
): readonly Prefix[] {
  let list = prefixes;
  for (
    let length = bitsOf(whole.family) - 1;
    length >= whole.length && !isShortEnough(list);
    length--
  )
    list = mergePrefixes(list.map((each) => enclosingPrefix(each, Math.min(each.length, length))));
  return list;
}
