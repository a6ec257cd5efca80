/**
 * The addresses that a peer has allocated in its ranges. No other peer can use a range, so the local database decides.
 *
 * Guarantee: a change is on disk before its call returns.
 */
import { ok, type Result, refuse } from '@hedgerow/core';
import {
  type Address,
  compareAddress,
  contains,
  formatAddress,
  formatPrefix,
  type Prefix,
  parseAddress,
} from '@hedgerow/core/address';
import { blockOf, bookPool, candidates, ipEntry } from '@hedgerow/core/book';
import type { Pool } from '@hedgerow/core/pool';
import * as z from 'zod';
import type { RangeAllocation } from '../../contract/ranges.ts';
import type { Store } from '../../store/index.ts';

type Notes = Pick<Store, 'note' | 'notes' | 'putNotes'>;

/** A pool, and those of its ranges that a call may allocate from. */
export interface PoolRanges {
  readonly pool: Pool;
  readonly ranges: readonly Prefix[];
}

/** With an address appended, this names the note of an allocation. */
const addressNotePrefix = 'range address ';
/** With a pool's name appended, this names the note of the address that was allocated last. */
const cursorNotePrefix = 'range cursor ';

const allocationShape = z.object({
  name: z.string(),
  address: z.string(),
  cidr: z.string(),
  gateway: z.string().optional(),
  pool: z.string(),
  range: z.string(),
});

/** The allocations of one peer. */
export class Allocations {
  readonly #notes: Notes;
  readonly #byAddress = new Map<string, RangeAllocation>();

  private constructor(notes: Notes) {
    this.#notes = notes;
  }

  /** Loads the allocations. Codes: `state-damaged`, `storage-...`. */
  static open(notes: Notes): Result<Allocations> {
    const stored = notes.notes(addressNotePrefix);
    if (!stored.ok) return stored;
    const allocations = new Allocations(notes);
    try {
      for (const text of stored.value.values()) {
        const parsed = allocationShape.parse(JSON.parse(text));
        allocations.#remember({ ...parsed, gateway: parsed.gateway });
      }
    } catch {
      return refuse(
        'state-damaged',
        'A stored allocation is damaged. Stop what uses the ranges of this peer, and remove it from another one.',
      );
    }
    return ok(allocations);
  }

  list(): readonly RangeAllocation[] {
    return [...this.#byAddress.values()];
  }

  /** Returns the name's address in each source, and allocates all that it lacks or none. Codes: `held`, `no-space`, `storage-...`. */
  allocate(name: string, sources: readonly PoolRanges[]): Result<readonly RangeAllocation[]> {
    const all: RangeAllocation[] = [];
    for (const source of sources) {
      const chosenAllocation = this.#choose(name, source);
      if (!chosenAllocation.ok) return chosenAllocation;
      all.push(chosenAllocation.value);
    }
    const added = all.filter(({ address }) => !this.#byAddress.has(address));
    if (added.length === 0) return ok(all);
    const notes = added.flatMap((each) => [
      [addressNotePrefix + each.address, JSON.stringify(each)],
      [cursorNotePrefix + each.pool, each.address],
    ]);
    const stored = this.#notes.putNotes(Object.fromEntries(notes));
    if (!stored.ok) return stored;
    for (const each of added) this.#remember(each);
    return ok(all);
  }

  /** Releases the name's addresses, and returns them. Codes: `storage-...`. */
  release(name: string): Result<readonly RangeAllocation[]> {
    const existing = this.list().filter((each) => each.name === name);
    if (existing.length === 0) return ok(existing);
    const notes = existing.map(({ address }) => [addressNotePrefix + address, undefined]);
    const stored = this.#notes.putNotes(Object.fromEntries(notes));
    if (!stored.ok) return stored;
    for (const { address } of existing) this.#byAddress.delete(address);
    return ok(existing);
  }

  /** Freezes the allocation, because callers get the same object. */
  #remember(allocation: RangeAllocation): void {
    this.#byAddress.set(allocation.address, Object.freeze(allocation));
  }

  #choose(name: string, source: PoolRanges): Result<RangeAllocation> {
    const { pool, ranges } = source;
    const existing = this.list().find((each) => each.name === name && each.pool === pool.name);
    if (existing !== undefined) {
      if (ranges.map(formatPrefix).includes(existing.range)) return ok(existing);
      return refuse(
        'held',
        `"${name}" has ${existing.address}, which is outside \`ranges\`. Call release() first.`,
      );
    }
    const cursor = this.#notes.note(cursorNotePrefix + pool.name);
    if (!cursor.ok) return cursor;
    for (const address of addressesFromCursor(source, cursor.value))
      if (!this.#byAddress.has(formatAddress(address)))
        return ok(toAllocation(name, pool, address));
    return refuse(
      'no-space',
      `This peer has no free address in its ranges of pool ${pool.name}. Call requestRange() for another range.`,
    );
  }
}

/** Yields the addresses after the cursor, and then all from the start, so that a released address is not reused at once. */
function* addressesFromCursor({ pool, ranges }: PoolRanges, cursorText = ''): Iterable<Address> {
  const parsedPool = bookPool(pool);
  const sorted = ranges.toSorted(compareAddress);
  const cursor = parseAddress(cursorText);
  if (cursor.ok) {
    const isAfterCursor = (address: Address): boolean => compareAddress(address, cursor.value) > 0;
    for (const range of sorted.filter(
      (each) => isAfterCursor(each) || contains(each, cursor.value),
    ))
      yield* [...candidates(parsedPool, range)].filter(isAfterCursor);
  }
  for (const range of sorted) yield* candidates(parsedPool, range);
}

function toAllocation(name: string, pool: Pool, address: Address): RangeAllocation {
  const parsedPool = bookPool(pool);
  const { address: cidr, gateway } = ipEntry(parsedPool, address);
  const range = formatPrefix(blockOf(parsedPool, address));
  return { name, address: formatAddress(address), cidr, gateway, pool: pool.name, range };
}
