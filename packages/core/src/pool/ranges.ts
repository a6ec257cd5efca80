/**
 * The ranges and the static area of a pool: how they are parsed, edited and checked. Each is a list of disjoint items
 * that keep the form and the order in which they were written: `FIRST-LAST`, a prefix or one address.
 */
import { formatPrefix, type Prefix, parsePrefix } from '../address/index.ts';
import {
  formatSpan,
  parseSpan,
  type Span,
  spanOf,
  spansOverlap,
  splitList,
  withoutSpans,
} from '../address/spans.ts';
import { wrongTypeMessage } from '../options.ts';
import { must, ok, type Result, refuse } from '../result.ts';

/** Most items in `range`, and in `static`. The plugin reads them at every ADD. */
export const maxRanges = 32;

/** Parses a list of ranges, prefixes and addresses from the command line. Merges items that overlap. */
export function parseRanges(text: string): Result<readonly string[]> {
  let items: readonly string[] = [];
  for (const typed of splitList(text)) {
    const item = canonical(typed);
    if (!item.ok) return item;
    items = withItem(items, item.value);
  }
  return ok(items);
}

function canonical(text: string): Result<string> {
  const span = parseSpan(text);
  if (!span.ok) return span;
  return ok(text.includes('/') ? formatPrefix(must(parsePrefix(text))) : formatSpan(span.value));
}

/** True for a range, prefix or address in canonical form. */
export function isCanonicalRange(text: unknown): boolean {
  const item = typeof text === 'string' && text.length <= 79 ? canonical(text) : undefined;
  return item?.ok === true && item.value === text;
}

const spanIn = (item: string): Span => must(parseSpan(item));

function withItem(items: readonly string[], item: string): readonly string[] {
  const added = spanIn(item);
  const touches = (each: string): boolean => spansOverlap(spanIn(each), added);
  const at = items.findIndex(touches);
  if (at < 0) return [...items, item];
  const parts = [...items.filter(touches), item];
  const ends = parts.map(spanIn).flatMap(({ first, last }) => [first, last]);
  const [first = 0n, ...later] = ends.sort((a, b) => Number(a - b));
  const joined = formatSpan({ family: added.family, first, last: later.at(-1) ?? first });
  const written = parts.find((each) => formatSpan(spanIn(each)) === joined) ?? joined;
  return [...items.slice(0, at), written, ...items.slice(at).filter((each) => !touches(each))];
}

/** Applies `+=` or `-=` to a list of ranges. Returns null if no range is left. */
export function editRanges(
  current: readonly string[] = [],
  sign: '+' | '-',
  operand: readonly string[],
): Result<readonly string[] | null> {
  if (sign === '+') return ok(operand.reduce(withItem, current));
  const removed = operand.map(spanIn);
  const isCut = (item: string): boolean => removed.some((cut) => spansOverlap(spanIn(item), cut));
  if (!current.some(isCut)) {
    const listed = current.join(' ') || 'empty';
    return refuse('bad-pool', `${operand.join(' ')} is not in the list, which is ${listed}`);
  }
  const left = current.flatMap((item) =>
    isCut(item) ? withoutSpans([spanIn(item)], removed).map(formatSpan) : [item],
  );
  return ok(left.length === 0 ? null : left);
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
    const written = canonical(item);
    if (!written.ok) return `${key}: ${written.error.message}`;
    if (written.value !== item) return `${key} must be in canonical form: ${written.value}`;
    if (withoutSpans([spanIn(item)], [spanOf(prefix)]).length > 0)
      return `${key}: ${item} is not inside the pool ${formatPrefix(prefix)}; correct it, or use a wider prefix`;
    const other = items.slice(0, at).find((each) => spansOverlap(spanIn(each), spanIn(item)));
    if (other !== undefined) return `${key}: ${other} and ${item} overlap; join them`;
  }
  return undefined;
}
