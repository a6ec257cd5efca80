/** The excluded addresses of a pool: how they are parsed, edited and checked. */
import {
  formatPrefix,
  mergePrefixes,
  overlaps,
  type Prefix,
  parseCidr,
  prefixOf,
  subtract,
} from '../address/index.ts';
import type { Cidr } from '../address/types.ts';
import { ok, type Result, refuse } from '../result.ts';
import { parseSpan, prefixesOf, splitList } from '../spans/spans.ts';
import { wrongTypeMessage } from '../wrongType.ts';

/** Maximum excluded prefixes per pool. The plugin reads them all at every ADD. */
export const maxExcludedPrefixes = 64;

/** Prefixes, addresses and ranges (`FIRST-LAST`), separated by spaces or commas, as merged prefixes in order. */
export function parseExclusions(text: string): Result<readonly Cidr[]> {
  const prefixes: Prefix[] = [];
  for (const item of splitList(text)) {
    const span = parseSpan(item);
    if (!span.ok) return span;
    prefixes.push(...prefixesOf(span.value));
  }
  return ok(mergePrefixes(prefixes).map(formatPrefix));
}

/** The exclusions after `exclude+=` or `exclude-=`; null when none is left. */
export function editExclusions(
  current: readonly Cidr[] | undefined,
  sign: '+' | '-',
  operand: readonly Cidr[],
): Result<readonly Cidr[] | null> {
  const [before, operands] = [(current ?? []).map(prefixOf), operand.map(prefixOf)];
  if (sign === '+') return ok(mergePrefixes([...before, ...operands]).map(formatPrefix));
  if (!operands.some((prefix) => before.some((each) => overlaps(each, prefix)))) {
    return refuse('bad-pool', `${operand.join(' ')} is not excluded`);
  }
  const remainingExclusions = before.flatMap((each) => subtract(each, operands));
  return ok(remainingExclusions.length === 0 ? null : remainingExclusions.map(formatPrefix));
}

/** Why a pool with this prefix cannot have these exclusions, or undefined. */
export function exclusionsProblem(exclude: readonly Cidr[], prefix: Prefix): string | undefined {
  if (!Array.isArray(exclude)) return wrongTypeMessage('exclude', 'a list', exclude);
  if (exclude.length === 0 || exclude.length > maxExcludedPrefixes) {
    return `exclude has ${exclude.length} prefixes and must have 1 to ${maxExcludedPrefixes}; use fewer, larger prefixes`;
  }
  const excluded: Prefix[] = [];
  for (const text of exclude) {
    const parsed = parseCidr(text);
    if (!parsed.ok) return `exclude: ${parsed.error.message}`;
    if (!overlaps(prefix, parsed.value)) {
      return `exclude: ${text} is outside the pool ${formatPrefix(prefix)}; correct or remove it`;
    }
    excluded.push(parsed.value);
  }
  const merged = mergePrefixes(excluded).map(formatPrefix);
  if (merged.join() !== exclude.join()) {
    return `exclude must be merged and sorted: ${merged.join(', ')}`;
  }
  const excludesAll = subtract(prefix, excluded).length === 0;
  return excludesAll ? 'exclude leaves no address to allocate; exclude less' : undefined;
}
