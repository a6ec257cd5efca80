/** Checks the ranges that a host's options name, so that a range which it could never get stops its start. */
import { ok, type Result, refuse } from '@hedgerow/core';
import {
  type Cidr,
  enclosingPrefix,
  formatPrefix,
  overlaps,
  type Prefix,
  parsePrefix,
  prefixOf,
} from '@hedgerow/core/address';
import { hasHostRanges, namedRangesIn, type Pool } from '@hedgerow/core/internal/pool';

/**
 * Returns the ranges in canonical notation. A range outside all `pools` passes, because the host may not have learned
 * of its pool yet. Code: `bad-option`.
 */
export function parseNamedRanges(
  texts: readonly string[] = [],
  pools: ReadonlyMap<string, Pool>,
): Result<readonly Cidr[]> {
  const ranges = new Set<Cidr>();
  for (const text of texts) {
    const parsed = parsePrefix(text);
    if (!parsed.ok)
      return refuse('bad-option', `The option "range" is wrong: ${parsed.error.message}`);
    const pool = [...pools.values()].find(({ prefix }) => overlaps(prefixOf(prefix), parsed.value));
    const problem = pool && whyNotRange(pool, parsed.value);
    if (problem) return refuse('bad-option', `The option "range" names ${text}, but ${problem}.`);
    ranges.add(formatPrefix(parsed.value));
  }
  return ok([...ranges]);
}

function whyNotRange(pool: Pool, range: Prefix): string | undefined {
  if (!hasHostRanges(pool))
    return `pool ${pool.name} gives hosts no ranges: only a pool with subnet=block does. Remove the option`;
  if (namedRangesIn(pool, [formatPrefix(range)]).length > 0) return undefined;
  const start = range.length < prefixOf(pool.prefix).length ? prefixOf(pool.prefix) : range;
  const example = formatPrefix(enclosingPrefix(start, pool.blockLength));
  return `the ranges of pool ${pool.name} are /${pool.blockLength}. Name one such as ${example}`;
}
