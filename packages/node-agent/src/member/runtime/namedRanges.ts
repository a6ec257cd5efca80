/**
 * The ranges that a host wants: those that its options name, and those that an import has stored. In a pool with both,
 * the options alone count.
 */
import { ok, type Result, refuse } from '@hedgerow/core';
import {
  type Cidr,
  enclosingPrefix,
  formatPrefix,
  overlaps,
  parsePrefix,
  prefixOf,
} from '@hedgerow/core/address';
import { hasHostRanges, namedRangesIn, type Pool } from '@hedgerow/core/internal/pool';
import type { StoredNode } from './parts.ts';

/** The note with the imported ranges, separated by spaces. */
export const importedRangesNote = 'imported ranges';

/** Loads the ranges that imports have stored. Codes: those of the store. */
export function loadImportedRanges({ store }: StoredNode['state']): Result<readonly Cidr[]> {
  const note = store.note(importedRangesNote);
  return note.ok ? ok(note.value?.split(' ') ?? []) : note;
}

/** Returns the ranges that a member wants in these pools. */
export type LoadNamedRanges = typeof loadNamedRanges;

/** Returns the ranges that this host wants. Codes: `bad-option`, and those of the store. */
export function loadNamedRanges(
  { options, state }: Pick<StoredNode, 'options' | 'state'>,
  pools: readonly Pool[],
): Result<readonly Cidr[]> {
  const configured = parseRangeOption(options.ranges, pools);
  if (!configured.ok) return configured;
  const imported = loadImportedRanges(state);
  if (!imported.ok) return imported;
  const otherPools = pools.filter((pool) => namedRangesIn(pool, configured.value).length === 0);
  return ok([
    ...configured.value,
    ...otherPools.flatMap((pool) => namedRangesIn(pool, imported.value)),
  ]);
}

/**
 * Returns the ranges in canonical notation. A range outside all `pools` passes, because the host may not have learned
 * of its pool yet. Code: `bad-option`.
 */
export function parseRangeOption(
  texts: readonly string[] = [],
  pools: readonly Pool[] = [],
): Result<readonly Cidr[]> {
  const ranges = new Set<Cidr>();
  for (const text of texts) {
    const parsed = parsePrefix(text);
    if (!parsed.ok)
      return refuse('bad-option', `The option "range" is wrong: ${parsed.error.message}`);
    const range = formatPrefix(parsed.value);
    const pool = poolAround(pools, range);
    const problem = pool && whyNotRange(pool, range);
    if (problem)
      return refuse(
        'bad-option',
        `The option "range" names ${text}, but ${problem}. Correct the option.`,
      );
    ranges.add(range);
  }
  return ok([...ranges]);
}

/** The pool that shares addresses with a range. */
export function poolAround(pools: readonly Pool[], range: Cidr): Pool | undefined {
  return pools.find(({ prefix }) => overlaps(prefixOf(prefix), prefixOf(range)));
}

/** Why a prefix that overlaps the pool is none of its ranges, or undefined if it is one. */
export function whyNotRange(pool: Pool, range: Cidr): string | undefined {
  if (!hasHostRanges(pool))
    return `pool ${pool.name} gives hosts no ranges, as only a pool with subnet=block does`;
  if (namedRangesIn(pool, [range]).length > 0) return undefined;
  const inner = prefixOf(
    prefixOf(range).length < prefixOf(pool.prefix).length ? pool.prefix : range,
  );
  const example = formatPrefix(enclosingPrefix(inner, pool.blockLength));
  return `each range of pool ${pool.name} is a /${pool.blockLength}, such as ${example}`;
}
