/** The order in which `allocate` tries addresses. It is lazy, because a range may have 2^64 of them. */
import {
  type Address,
  compareAddress,
  contains,
  type Prefix,
  parseAddress,
} from '@hedgerow/core/address';
import { autoAllocatableSpans, bookPool } from '@hedgerow/core/internal/book';
import type { Pool } from '@hedgerow/core/internal/pool';
import { type Span, spanOf, withoutSpans } from '@hedgerow/core/internal/spans';

/** Yields the addresses after the cursor, and then all from the start, so that a released address is not reused at once. */
export function* addressesFromCursor(
  pool: Pool,
  ranges: readonly Prefix[],
  cursorText = '',
): Iterable<Address> {
  const sorted = ranges.toSorted(compareAddress);
  const cursor = parseAddress(cursorText);
  if (cursor.ok) {
    const { family, value } = cursor.value;
    const passed = [{ family, first: 0n, last: value }];
    for (const range of sorted)
      if (range.value > value || contains(range, cursor.value))
        yield* addressesIn(withoutSpans(spansOfRange(pool, range), passed));
  }
  for (const range of sorted) yield* addressesIn(spansOfRange(pool, range));
}

function* addressesIn(spans: readonly Span[]): Iterable<Address> {
  for (const { family, first, last } of spans)
    for (let value = first; value <= last; value++) yield { family, value };
}

/** The addresses that are allocated unasked. A `static` area that holds a whole range only keeps it from automatic choice. */
function spansOfRange(pool: Pool, range: Prefix): readonly Span[] {
  const layout = bookPool(pool);
  const { statics = [], ranges: _, ...unrestricted } = layout;
  const isStatic = withoutSpans([spanOf(range)], statics).length === 0;
  return autoAllocatableSpans(isStatic ? unrestricted : layout, range);
}
