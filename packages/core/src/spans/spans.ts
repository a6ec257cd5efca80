// Inclusive ranges of addresses that need not be aligned to a prefix, as in 192.0.2.200-192.0.2.250.

import { bitsOf, formatAddress, parseAddress } from '../address/address.ts';
import { quote } from '../address/explain.ts';
import { enclosingPrefix, lastAddress, parsePrefix } from '../address/prefix.ts';
import type { Address, Family, Prefix } from '../address/types.ts';
import { ok, type Result, refuse } from '../result.ts';

/** The addresses from `first` to `last`, both included. */
export interface Span {
  readonly family: Family;
  readonly first: bigint;
  readonly last: bigint;
}

/**
 * Parses `FIRST-LAST`, a prefix or one address. `192.0.2.10-50` names only the last byte of the end, and `fd00::10-50`
 * its last group.
 */
export function parseSpan(text: string): Result<Span> {
  if (typeof text !== 'string' || !text.includes('-')) return parsePrefixOrAddress(text);
  const [from = '', to = ''] = text.split(/-(.*)/s, 2).map((part) => part.trim());
  if (from === '' || to === '' || text.includes('/'))
    return refuseRange(text, 'write FIRST-LAST, as two addresses without a prefix length');
  const first = parseAddress(from);
  if (!first.ok) return first;
  const last = parseAddress(expandRangeEnd(from, to));
  if (!last.ok) return last;
  const { family, value } = first.value;
  if (family !== last.value.family || value > last.value.value)
    return refuseRange(text, 'write two addresses of one family, the lower one first');
  return ok({ family, first: value, last: last.value.value });
}

/** Expands the abbreviated end of a range, such as the `50` in `192.0.2.10-50`, to a whole address. */
function expandRangeEnd(from: string, to: string): string {
  const isDotted = from.includes('.');
  if (isDotted && /^\.?\d+$/.test(to)) return from.replace(/\d+$/, to.replace('.', ''));
  return !isDotted && /^[\da-f]{1,4}$/i.test(to) ? from.replace(/[\da-f]*$/i, to) : to;
}

function refuseRange(text: string, advice: string): Result<never> {
  return refuse('bad-range', `${quote(text)} is not a range: ${advice}`);
}

function parsePrefixOrAddress(text: string): Result<Span> {
  if (typeof text === 'string' && text.includes('/')) {
    const prefix = parsePrefix(text);
    return prefix.ok ? ok(spanOf(prefix.value)) : prefix;
  }
  const address = parseAddress(text);
  if (!address.ok) return address;
  const { family, value } = address.value;
  return ok({ family, first: value, last: value });
}

/** All addresses of a prefix. */
export function spanOf(prefix: Prefix): Span {
  return { family: prefix.family, first: prefix.value, last: lastAddress(prefix).value };
}

/** `FIRST-LAST`, or the address alone if the span has only one. */
export function formatSpan({ family, first, last }: Span): string {
  const from = formatAddress({ family, value: first });
  return first === last ? from : `${from}-${formatAddress({ family, value: last })}`;
}

/** True if one of the spans has the address. */
export function inSpans(spans: readonly Span[] | undefined, { family, value }: Address): boolean {
  return (
    spans?.some((span) => span.family === family && span.first <= value && value <= span.last) ??
    false
  );
}

/** True if some address lies in both. */
export function spansOverlap(a: Span, b: Span): boolean {
  return a.family === b.family && a.first <= b.last && b.first <= a.last;
}

/** Returns `spans` in the same order, without the addresses of `removed`. */
export function withoutSpans(spans: readonly Span[], removed: readonly Span[]): readonly Span[] {
  return removed.reduce(
    (remaining, cut) =>
      remaining.flatMap((span) =>
        spansOverlap(span, cut)
          ? [
              { ...span, last: cut.first - 1n },
              { ...span, first: cut.last + 1n },
            ].filter(({ first, last }) => first <= last)
          : [span],
      ),
    spans,
  );
}

/** The number of addresses in disjoint spans. */
export function countSpans(spans: readonly Span[]): bigint {
  return spans.reduce((sum, { first, last }) => sum + last - first + 1n, 0n);
}

/** The fewest prefixes that cover exactly this span, in address order. */
export function prefixesOf({ family, first, last }: Span): readonly Prefix[] {
  const prefixes: Prefix[] = [];
  for (let next = first; next <= last;) {
    let prefix: Prefix = { family, value: next, length: bitsOf(family) };
    while (prefix.length > 0) {
      const wider = enclosingPrefix(prefix, prefix.length - 1);
      if (wider.value !== next || lastAddress(wider).value > last) break;
      prefix = wider;
    }
    prefixes.push(prefix);
    next = lastAddress(prefix).value + 1n;
  }
  return prefixes;
}

/** Splits a list that a user wrote into its items, at spaces, commas and semicolons. */
export function splitList(text: string): readonly string[] {
  return text.replace(/\s*[-\u2013]\s*/g, '-').split(/[\s,;]+/);
}
