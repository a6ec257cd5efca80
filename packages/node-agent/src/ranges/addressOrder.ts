/** The order in which `allocate` tries addresses. */
import { compareAddress, contains, type Prefix, parseAddress } from '@hedgerow/core/address';
import { autoAllocatableSpans, bookPool } from '@hedgerow/core/internal/book';
import type { Pool } from '@hedgerow/core/internal/pool';
import { type Span, spanOf, withoutSpans } from '@hedgerow/core/internal/spans';

/** Yields the spans after the cursor, and then all from the start, so that a released address is not reused at once. */
export function* spansFromCursor(
  pool: Pool,
  ranges: readonly Prefix[],
  cursorText = '',
): Iterable<Span> {
  const sorted = ranges.toSorted(compareAddress);
  const cursor = parseAddress(cursorText);
  if (cursor.ok) {
    const { family, value } = cursor.value;
    const passed = [{ family, first: 0n, last: value }];
    for (const range of sorted)
      if (range.value > value || contains(range, cursor.value))
        yield* withoutSpans(spansOfRange(pool, range), passed);
  }
  for (const range of sorted) yield* spansOfRange(pool, range);
}

/** By a range's first address. Each `allocate` beside full ranges looks at all of them. */
const spansByPool = new WeakMap<Pool, Map<bigint, readonly Span[]>>();

function spansOfRange(pool: Pool, range: Prefix): readonly Span[] {
  const byRange = spansByPool.get(pool) ?? new Map<bigint, readonly Span[]>();
  const spans = byRange.get(range.value) ?? findSpans(pool, range);
  spansByPool.set(pool, byRange.set(range.value, spans));
  return spans;
}

/** The addresses that are allocated unasked. A `static` area that holds a whole range only keeps it from automatic choice. */
function findSpans(pool: Pool, range: Prefix): readonly Span[] {
  const layout = bookPool(pool);
  const { statics = [], ranges: _, ...unrestricted } = layout;
  const isStatic = withoutSpans([spanOf(range)], statics).length === 0;
  return autoAllocatableSpans(isStatic ? unrestricted : layout, range);
}
