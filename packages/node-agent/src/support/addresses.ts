// Conversions between addresses, their texts and prefixes.
import { must } from '@hedgerow/core';
import { type Address, bitsOf, type Prefix, parseAddress } from '@hedgerow/core/address';
import { formatSpan, parseSpan, withoutSpans } from '@hedgerow/core/internal/spans';

/** The prefix that contains only this address. */
export function hostPrefix({ family, value }: Address): Prefix {
  return { family, value, length: bitsOf(family) };
}

/** Parses the texts, and skips those that are not addresses. */
export function validAddresses(texts: readonly string[]): readonly Address[] {
  return texts.map((text) => parseAddress(text)).flatMap((each) => (each.ok ? [each.value] : []));
}

/** The addresses of `items` that are not in `removed`. Each item is a valid address, prefix or `FIRST-LAST`. */
export function subtractSpans(
  items: readonly string[] = [],
  removed: readonly string[] = [],
): readonly string[] {
  const spansOf = (list: readonly string[]) => list.map((item) => must(parseSpan(item)));
  return withoutSpans(spansOf(items), spansOf(removed)).map(formatSpan);
}

/** The family of a valid address or prefix. */
export function familyOf(text: string): 4 | 6 {
  return text.includes(':') ? 6 : 4;
}

/** Writes a bare address as a prefix, and leaves a prefix as it is. */
export function withPrefixLength(text: string): string {
  return text.includes('/') ? text : `${text}/${bitsOf(familyOf(text))}`;
}

/** True if an allocation's name, container, network or address contains the text, in any case. */
export function matchesName(
  row: Partial<Record<'pod' | 'container' | 'network' | 'address', string>>,
  text: string,
): boolean {
  const fields = [row.pod, row.container, row.network, row.address];
  return fields.some((each) => each?.toLowerCase().includes(text.toLowerCase()));
}
