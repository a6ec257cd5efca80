/**
 * The addresses that a peer has allocated in its ranges. No other peer can use a range, so the local database decides.
 *
 * Guarantee: a change is on disk before its call returns.
 */
import { must, ok, type Result, refuse } from '@hedgerow/core';
import {
  type Address,
  contains,
  formatAddress,
  formatPrefix,
  type Prefix,
  parseAddress,
} from '@hedgerow/core/address';
import { blockOf, bookPool, ipEntry, reservedReason } from '@hedgerow/core/internal/book';
import type { Piece } from '@hedgerow/core/internal/cluster';
import type { Pool } from '@hedgerow/core/internal/pool';
import * as z from 'zod';
import type { RangeAllocation } from '../contract/ranges.ts';
import type { Store } from '../member/store/index.ts';
import { spansFromCursor } from './addressOrder.ts';
import { TakenAddresses } from './takenAddresses.ts';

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

/** This note exists from a restore until the program confirms that it has recorded the missing allocations. */
const unverifiedNoteName = 'range unverified';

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
  readonly #byName = new Map<string, readonly RangeAllocation[]>();
  readonly #taken = new TakenAddresses();
  #isUnverified = false;
  #hasRefusedName = false;

  private constructor(notes: Notes) {
    this.#notes = notes;
  }

  /** Loads the allocations. Codes: `state-damaged`, `storage-...`. */
  static open(notes: Notes): Result<Allocations> {
    const stored = notes.notes(addressNotePrefix);
    if (!stored.ok) return stored;
    const unverifiedNote = notes.note(unverifiedNoteName);
    if (!unverifiedNote.ok) return unverifiedNote;
    const allocations = new Allocations(notes);
    allocations.#isUnverified = unverifiedNote.value !== undefined;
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

  /** Stops choosing addresses until `resume`, also across restarts. Codes: `storage-...`. */
  suspend(): Result<void> {
    this.#isUnverified = true;
    return this.#notes.putNotes({ [unverifiedNoteName]: 'true' });
  }

  /** True from `suspend` until `resume`, across restarts. */
  get isSuspended(): boolean {
    return this.#isUnverified;
  }

  /** True if this start has refused a name, and is still suspended. */
  get hasRefusedName(): boolean {
    return this.#hasRefusedName;
  }

  /** Ends `suspend`. Codes: `storage-...`. */
  resume(): Result<void> {
    const stored = this.#notes.putNotes({ [unverifiedNoteName]: undefined });
    if (!stored.ok) return stored;
    this.#isUnverified = false;
    this.#hasRefusedName = false;
    return stored;
  }

  at(address: string): RangeAllocation | undefined {
    return this.#byAddress.get(address);
  }

  find(name: string, pool: Pool): RangeAllocation | undefined {
    return this.#ofName(name).find((each) => each.pool === pool.name);
  }

  list(): readonly RangeAllocation[] {
    return [...this.#byAddress.values()];
  }

  /**
   * Returns the name's address in each source, and allocates all that it lacks or none. `requested` is the address in one
   * of them. Codes: `held`, `no-space`, `outside`, `reserved`, `restored`, `taken`, `storage-...`.
   */
  allocate(
    name: string,
    sources: readonly PoolRanges[],
    requested?: Address,
  ): Result<readonly RangeAllocation[]> {
    const requestedSource =
      requested && sources.find(({ ranges }) => ranges.some((range) => contains(range, requested)));
    if (requested !== undefined && requestedSource === undefined)
      return refuse(
        'outside',
        `${formatAddress(requested)} is in none of the ranges that this call may use. own() lists this peer's ranges.`,
      );
    const all: RangeAllocation[] = [];
    for (const source of sources) {
      const chosenAllocation =
        requested && source === requestedSource
          ? this.#chooseExactly(name, source.pool, requested)
          : this.#choose(name, source);
      // Recording one address after a restore must not depend on a choice in another pool.
      const isUnverified = !chosenAllocation.ok && chosenAllocation.error.code === 'restored';
      if (requested && isUnverified) continue;
      this.#hasRefusedName ||= isUnverified;
      if (!chosenAllocation.ok) return chosenAllocation;
      all.push(chosenAllocation.value);
    }
    const added = all.filter(({ address }) => !this.#byAddress.has(address));
    if (added.length === 0) return ok(all);
    const notes = added.flatMap((each) => [
      [addressNotePrefix + each.address, JSON.stringify(each)],
      ...(each.pool === requestedSource?.pool.name
        ? []
        : [[cursorNotePrefix + each.pool, each.address]]),
    ]);
    const stored = this.#notes.putNotes(Object.fromEntries(notes));
    if (!stored.ok) return stored;
    for (const each of added) this.#remember(each);
    return ok(all);
  }

  /**
   * Selects the sources for `allocate` from a pool and its fallbacks. These are the ones in which the name has an address, or
   * else the first enabled one with room. The source of `requested` is always among them. There are none if all are disabled.
   */
  selectSources(
    name: string,
    chain: readonly PoolRanges[],
    requested?: Address,
  ): readonly PoolRanges[] {
    const used = chain.filter(
      ({ pool, ranges }) =>
        this.find(name, pool) !== undefined ||
        ranges.some((range) => requested !== undefined && contains(range, requested)),
    );
    if (used.length > 0) return used;
    const enabled = chain.filter(({ pool }) => !pool.disabled);
    if (enabled.length <= 1) return enabled;
    const withRoom = enabled.find((source) => this.#choose(name, source).ok);
    return withRoom === undefined ? enabled : [withRoom];
  }

  /** Releases the name's addresses, and returns them. Codes: `storage-...`. */
  release(name: string): Result<readonly RangeAllocation[]> {
    const existing = this.#ofName(name);
    const erased = this.#erase(existing);
    if (!erased.ok) return erased;
    for (const each of existing) this.#forget(each);
    return ok(existing);
  }

  /** Drops the allocations outside these ranges, as a restored disk may have them. */
  keepWithin(ranges: readonly Piece[]): void {
    const outside = this.list().filter(
      ({ range }) => !ranges.some(({ prefix }) => prefix === range),
    );
    for (const each of outside) this.#forget(each);
    // If this write fails, the next start drops them again.
    this.#erase(outside);
  }

  #erase(allocations: readonly RangeAllocation[]): Result<void> {
    if (allocations.length === 0) return ok(undefined);
    const notes = allocations.map(({ address }) => [addressNotePrefix + address, undefined]);
    return this.#notes.putNotes(Object.fromEntries(notes));
  }

  /** Freezes the allocation, because callers get the same object. */
  #remember(allocation: RangeAllocation): void {
    this.#byAddress.set(allocation.address, Object.freeze(allocation));
    this.#taken.add(must(parseAddress(allocation.address)));
    this.#byName.set(allocation.name, [...this.#ofName(allocation.name), allocation]);
  }

  #forget({ name, address }: RangeAllocation): void {
    this.#byAddress.delete(address);
    this.#taken.delete(must(parseAddress(address)));
    const remaining = this.#ofName(name).filter((each) => each.address !== address);
    if (remaining.length === 0) this.#byName.delete(name);
    else this.#byName.set(name, remaining);
  }

  #ofName(name: string): readonly RangeAllocation[] {
    return this.#byName.get(name) ?? [];
  }

  #choose(name: string, source: PoolRanges): Result<RangeAllocation> {
    const { pool, ranges } = source;
    const existing = this.find(name, pool);
    if (existing !== undefined) {
      if (ranges.map(formatPrefix).includes(existing.range)) return ok(existing);
      return refuse(
        'held',
        `"${name}" has ${existing.address}, which is outside \`ranges\`. Call release() first.`,
      );
    }
    if (pool.disabled)
      return refuse(
        'no-space',
        `Pool ${pool.name} is disabled, so it has no address for a new name. Use another pool, or call setPool('${pool.name}=${pool.prefix},disabled=false').`,
      );
    if (this.#isUnverified)
      return refuse(
        'restored',
        'The state directory was copied, moved, restored or replaced, so addresses that seem free may be in use. Record each one that allocations() lacks with allocate(name, { address }), then call confirmRestore().',
      );
    const cursor = this.#notes.note(cursorNotePrefix + pool.name);
    if (!cursor.ok) return cursor;
    const free = this.#taken.firstFree(spansFromCursor(pool, ranges, cursor.value));
    if (free !== undefined) return ok(toAllocation(name, pool, free));
    return refuse(
      'no-space',
      `This peer has no free address in its ranges of pool ${pool.name}. Call requestRange() for another range.`,
    );
  }

  #chooseExactly(name: string, pool: Pool, address: Address): Result<RangeAllocation> {
    const text = formatAddress(address);
    const existing = this.find(name, pool);
    if (existing?.address === text) return ok(existing);
    if (existing !== undefined)
      return refuse('held', `"${name}" already has ${existing.address}. Call release() first.`);
    const holder = this.#byAddress.get(text);
    if (holder !== undefined)
      return refuse('taken', `"${holder.name}" has ${text}. Release that name first.`);
    const layout = bookPool(pool);
    const reason = reservedReason(layout, blockOf(layout, address), address);
    if (reason === undefined) return ok(toAllocation(name, pool, address));
    return refuse('reserved', `${text} is reserved (${reason}). Choose another address.`);
  }
}

function toAllocation(name: string, pool: Pool, address: Address): RangeAllocation {
  const parsedPool = bookPool(pool);
  const { address: cidr, gateway } = ipEntry(parsedPool, address);
  const range = formatPrefix(blockOf(parsedPool, address));
  return { name, address: formatAddress(address), cidr, gateway, pool: pool.name, range };
}
