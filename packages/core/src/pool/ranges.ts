/**
 * The ranges and the static area of a pool: how they are parsed, edited and checked. Each is a list of disjoint items
 * that keep the form and the order in which they were written: `FIRST-LAST`, a prefix or one address.
 */
import { formatPrefix, type Prefix, parsePrefix } from '../address/index.ts';
import { must, ok, type Result, refuse } from '../result.ts';
import {
  formatSpan,
  parseSpan,
  type Span,
  spanOf,
  spansOverlap,
  splitList,
  withoutSpans,
} from '../spans/spans.ts';
import { wrongTypeMessage } from '../wrongType.ts';

/** Most items in `range`, and in `static`. The plugin reads them at every ADD. */
export const maxRanges = 32;

/** Parses a list of ranges, prefixes and addresses from the command line. Merges items that overlap. */
export function parseRanges(text: string): Result<readonly string[]> {
  let items: readonly string[] = [];
  for (const rawItem of splitList(text)) {
    const item = canonicalRange(rawItem);
    if (!item.ok) return item;
    items = withRangeMerged(items, item.value);
  }
  return ok(items);
}

function canonicalRange(text: string): Result<string> {
  const span = parseSpan(text);
  if (!span.ok) return span;
  return ok(text.includes('/') ? formatPrefix(must(parsePrefix(text))) : formatSpan(span.value));
}

/** True for a range, prefix or address in canonical form. */
export function isCanonicalRange(text: unknown): boolean {
  const item = typeof text === 'string' && text.length <= 79 ? canonicalRange(text) : undefined;
  return item?.ok === true && item.value === text;
}

const toSpan = (item: string): Span => must(parseSpan(item));

function withRangeMerged(items: readonly string[], item: string): readonly string[] {
  const added = toSpan(item);
  const overlapsAdded = (each: string): boolean => spansOverlap(toSpan(each), added);
  const at = items.findIndex(overlapsAdded);
  if (at < 0) return [...items, item];
  const parts = [...items.filter(overlapsAdded), item];
  const spanEndpoints = parts.map(toSpan).flatMap(({ first, last }) => [first, last]);
  const [first = 0n, ...later] = spanEndpoints.sort((a, b) => Number(a - b));
  const joined = formatSpan({ family: added.family, first, last: later.at(-1) ?? first });
  const canonicalItem = parts.find((each) => formatSpan(toSpan(each)) === joined) ?? joined;
  return [
    ...items.slice(0, at),
    canonicalItem,
    ...items.slice(at).filter((each) => !overlapsAdded(each)),
  ];
}

/** Applies `+=` or `-=` to a list of ranges. Returns null if no range is left. */
export function editRanges(
  current: readonly string[] = [],
  sign: '+' | '-',
  operand: readonly string[],
): Result<readonly string[] | null> {
  if (sign === '+') return ok(operand.reduce(withRangeMerged, current));
  const removed = operand.map(toSpan);
  const overlapsRemoved = (item: string): boolean =>
    removed.some((cut) => spansOverlap(toSpan(item), cut));
  if (!current.some(overlapsRemoved)) {
    const listText = current.join(' ') || 'empty';
    return refuse('bad-pool', `${operand.join(' ')} is not in the list, which is ${listText}`);
  }
  const remaining = current.flatMap((item) =>
    overlapsRemoved(item) ? withoutSpans([toSpan(item)], removed).map(formatSpan) : [item],
  );
  return ok(remaining.length === 0 ? null : remaining);
}

/**
 * Validates a list of address ranges for a pool with this prefix. Returns an error message that names the setting
 * `key`, or undefined if the list is valid.
 */
export function rangesProblem(
  key: string,
  items: readonly string[],
  prefix: Prefix,
): string | undefined {
  if (!Array.isArray(items)) return wrongTypeMessage(key, 'a list', items);
  if (items.length === 0 || items.length > maxRanges)
    return `${key} has ${items.length} items and must have 1 to ${maxRanges}; use fewer, larger ranges`;
  for (const [at, item] of items.entries()) {
    const canonicalItem = canonicalRange(item);
    if (!canonicalItem.ok) return `${key}: ${canonicalItem.error.message}`;
    if (canonicalItem.value !== item)
      return `${key} must be in canonical form: ${canonicalItem.value}`;
    if (withoutSpans([toSpan(item)], [spanOf(prefix)]).length > 0)
      return `${key}: ${item} is not inside the pool ${formatPrefix(prefix)}; correct it, or use a wider prefix`;
    const other = items.slice(0, at).find((each) => spansOverlap(toSpan(each), toSpan(item)));
    if (other !== undefined) return `${key}: ${other} and ${item} overlap; join them`;
  }
  return undefined;
}
