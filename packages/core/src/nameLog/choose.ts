/** Automatic address selection: unused addresses round-robin, and then the address that was released longest ago. */
import { formatAddress, parseAddress } from '../address/index.ts';
import type { Address, AddressText, Prefix } from '../address/types.ts';
import { autoAllocatableSpans } from '../book/automatic.ts';
import { blockOf, reservedRoles } from '../book/subnet.ts';
import type { BookPool } from '../book/types.ts';
import { must } from '../result.ts';
import { inSpans, type Span } from '../spans/spans.ts';
import type { Draft } from './draft.ts';

const spansOfPools = new WeakMap<BookPool, readonly Span[]>();

/** Returns a free address that the pool's settings permit, or undefined if there is none. */
export function chooseAddress(
  draft: Draft,
  pool: BookPool,
  excluded: readonly Prefix[],
): AddressText | undefined {
  const spans = permittedSpans(pool, excluded);
  if (spans.length === 0) return undefined;
  return nextUnusedAddress(draft, pool, spans) ?? oldestReleasedAddress(draft, pool, spans);
}

function permittedSpans(pool: BookPool, excluded: readonly Prefix[]): readonly Span[] {
  if (excluded.length > 0) return autoAllocatableSpans(pool, pool.prefix, excluded);
  const spans = spansOfPools.get(pool) ?? autoAllocatableSpans(pool, pool.prefix);
  spansOfPools.set(pool, spans);
  return spans;
}

function nextUnusedAddress(
  draft: Draft,
  pool: BookPool,
  spans: readonly Span[],
): AddressText | undefined {
  const cursor = draft.cursors.get(pool.name) ?? draft.table.cursors.get(pool.name);
  const start = cursor === undefined ? 0n : must(parseAddress(cursor)).value + 1n;
  const spansAfterCursor = spans.map((span) =>
    span.first < start ? { ...span, first: start } : span,
  );
  for (const { family, first, last } of [...spansAfterCursor, ...spans]) {
    for (const value of draft.table.pool(pool.name).unused(first, last)) {
      if (isReservedInBlock(pool, { family, value })) continue;
      const address = formatAddress({ family, value });
      if (draft.hasChanged(pool.name, address)) continue;
      draft.cursors.set(pool.name, address);
      return address;
    }
  }
  return undefined;
}

function oldestReleasedAddress(
  draft: Draft,
  pool: BookPool,
  spans: readonly Span[],
): AddressText | undefined {
  for (const text of releasedInOrder(draft, pool.name)) {
    const address = must(parseAddress(text));
    if (inSpans(spans, address) && !isReservedInBlock(pool, address)) return text;
  }
  return undefined;
}

function* releasedInOrder(draft: Draft, pool: string): Generator<AddressText> {
  for (const address of draft.table.pool(pool).released.keys())
    if (!draft.hasChanged(pool, address)) yield address;
  for (const row of draft.changes)
    if (row.pool === pool && !draft.byAddress(pool, row.address)) yield row.address;
}

/**
 * True if the address is reserved within its block, such as the block's gateway. This needs a separate check with
 * `subnet=block`, because the allocatable ranges of the whole pool include such addresses.
 */
function isReservedInBlock(pool: BookPool, address: Address): boolean {
  return pool.subnet === 'block' && reservedRoles(pool, blockOf(pool, address)).has(address.value);
}
