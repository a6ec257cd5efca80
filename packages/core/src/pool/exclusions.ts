/** The excluded addresses of a pool: how they are typed, edited and checked. */
import {
  type Address,
  bitsOf,
  enclosingPrefix,
  formatPrefix,
  lastAddress,
  mergePrefixes,
  overlaps,
  type Prefix,
  parseAddress,
  parseCidr,
  parsePrefix,
  prefixOf,
  quote,
  subtract,
} from '../address/index.ts';
import type { Cidr } from '../address/types.ts';
import { wrongKind } from '../options.ts';
import { ok, type Result, refuse } from '../result.ts';

/** The plugin reads them all at every ADD. */
export const maxExcluded = 64;

/** Prefixes, addresses and ranges (`FIRST-LAST`), separated by spaces or commas, as merged prefixes in order. */
export function parseExclusions(text: string): Result<readonly Cidr[]> {
  const prefixes: Prefix[] = [];
  for (const item of text.replace(/\s*-\s*/g, '-').split(/[\s,]+/)) {
    const parsed = parseExclusion(item);
    if (!parsed.ok) return parsed;
    prefixes.push(...parsed.value);
  }
  return ok(mergePrefixes(prefixes).map(formatPrefix));
}

function parseExclusion(text: string): Result<readonly Prefix[]> {
  if (text.includes('/')) {
    const prefix = parsePrefix(text);
    return prefix.ok ? ok([prefix.value]) : prefix;
  }
  const [from = '', to = from] = text.split(/-(.*)/s, 2);
  const first = parseAddress(from);
  if (!first.ok) return first;
  // 192.0.2.10-50 names only the last byte of the end.
  const isShort = first.value.family === 4 && /^\d+$/.test(to);
  const last = parseAddress(isShort ? from.replace(/\d+$/, to) : to);
  if (!last.ok) return last;
  if (first.value.family !== last.value.family || first.value.value > last.value.value) {
    return refuse(
      'bad-pool',
      `${quote(text)} is not a range: write two addresses of one family, the lower one first`,
    );
  }
  return ok(prefixesBetween(first.value, last.value));
}

/** The fewest prefixes that cover exactly this inclusive range. */
function prefixesBetween({ family, value }: Address, last: Address): readonly Prefix[] {
  const prefixes: Prefix[] = [];
  for (let next = value; next <= last.value; ) {
    let prefix: Prefix = { family, value: next, length: bitsOf(family) };
    while (prefix.length > 0) {
      const wider = enclosingPrefix(prefix, prefix.length - 1);
      if (wider.value !== next || lastAddress(wider).value > last.value) break;
      prefix = wider;
    }
    prefixes.push(prefix);
    next = lastAddress(prefix).value + 1n;
  }
  return prefixes;
}

/** The exclusions after `exclude+=` or `exclude-=`; null when none is left. */
export function editExclusions(
  current: readonly Cidr[] | undefined,
  sign: '+' | '-',
  operand: readonly Cidr[],
): Result<readonly Cidr[] | null> {
  const [before, named] = [(current ?? []).map(prefixOf), operand.map(prefixOf)];
  if (sign === '+') return ok(mergePrefixes([...before, ...named]).map(formatPrefix));
  if (!named.some((prefix) => before.some((each) => overlaps(each, prefix)))) {
    return refuse('bad-pool', `${operand.join(' ')} is not excluded`);
  }
  const after = before.flatMap((each) => subtract(each, named));
  return ok(after.length === 0 ? null : after.map(formatPrefix));
}

/** Why a pool with this prefix cannot have these exclusions, or undefined. */
export function exclusionsProblem(exclude: readonly Cidr[], prefix: Prefix): string | undefined {
  if (!Array.isArray(exclude)) return wrongKind('exclude', 'a list', exclude);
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
  if (exclude.length === 0 || exclude.length > maxExcluded) {
    return `exclude has ${exclude.length} prefixes and must have 1 to ${maxExcluded}; use fewer, larger prefixes`;
  }
  const isAll = subtract(prefix, excluded).length === 0;
  return isAll ? 'exclude leaves no address to allocate; exclude less' : undefined;
}
