// Holds the encoded bytes of accepted entries. They take most of the replicated set's memory, and are rarely needed
// once the view is built. So they are evicted from the Yjs document once stored, and read from disk on demand.
//
// Eviction replaces an entry's Yjs item with a garbage-collected struct (`GC`), which has only a position. Adjacent
// ones merge. A fully evicted log leaves the document until it grows again, because each Yjs transaction visits all
// logs.
import { applyUpdate, createID, type Doc, findIndexSS, GC, type Map as YMap } from 'yjs';
import { equalBytes } from '../crypto/index.ts';
import type { MemberId } from '../crypto/types.ts';
import { decodeEntry, type RecordId, type SignedEntry } from '../entries/index.ts';
import type { Work } from '../work.ts';
import { positionKey, readEnvelope } from './envelope.ts';
import type { Place } from './types.ts';
import { decodeUpdate, encodeUpdate, rootMapName, type YjsItem } from './wire.ts';

// Entries stay encoded, in the document or on disk, and are decoded on each access. In a large set, decoded entries
// would take more memory than everything else that the replica keeps about them.

/** Supplies the bytes at a log position, from memory or from disk. */
interface EntryBytesSource {
  get(position: LazyLogPosition): Uint8Array;
}

/** The fields that all positions of one log share. Keeping them once per log saves memory. */
interface SharedLogFields {
  readonly client: number;
  readonly publisher: MemberId;
  readonly bodyStore: EntryBytesSource;
}

/** The value of `LazyLogPosition.updateNumber` while the entry's bytes are in the Yjs document. */
export const inMemoryUpdateNumber = -1;

/** A log position whose entry is looked up under `positionKey(position)`, and decoded on demand. */
export class LazyLogPosition implements Place {
  readonly id: RecordId;
  readonly clock: number;
  readonly bytes: number;
  /** The number of the stored update that contains this entry's bytes, or `inMemoryUpdateNumber`. */
  updateNumber: number = inMemoryUpdateNumber;
  readonly #source: SharedLogFields;

  /** `first` is the same log's first position, if any. The two share their `SharedLogFields`. */
  constructor(position: Place, bodyStore: EntryBytesSource, first: LazyLogPosition | undefined) {
    const { client, publisher, clock, id, bytes = 0 } = position;
    this.id = id;
    this.clock = clock;
    this.bytes = bytes;
    this.#source = first === undefined ? { client, publisher, bodyStore } : first.#source;
  }

  get client(): number {
    return this.#source.client;
  }

  get publisher(): MemberId {
    return this.#source.publisher;
  }

  /** The entry's encoded envelope. Throws if it cannot be read from disk: see `readOrFallback`. */
  get value(): Uint8Array {
    return this.#source.bodyStore.get(this);
  }

  get entry(): SignedEntry {
    const entry = decodeEntry(readEnvelope(this.value)?.payload);
    if (entry.ok) return entry.value;
    throw new Error(`the accepted entry ${this.id} cannot be read: ${entry.error.message}`);
  }
}

/** Reads a stored update again, by the number that it was stored under. Throws when it cannot. */
export type ReadAgain = (stored: number) => Uint8Array;

/** The disk failed, or its database was closed. */
class UnreadableDiskError extends Error {}

/**
 * How many stored updates the read cache holds. Consecutive entries are often read together, from several logs in turn.
 */
const maxCachedUpdates = 4;

/** The entries of a stored update, by key. */
interface CachedUpdate {
  readonly stored: number;
  readonly values: ReadonlyMap<string, Uint8Array>;
}

/** A run of consecutive Yjs items in one log. */
interface ItemRun {
  readonly client: number;
  readonly clock: number;
  readonly length: number;
}

/** The bytes of all accepted entries, whether in the Yjs document's root map or evicted to disk. */
export class EntryBytesStore implements EntryBytesSource {
  readonly #doc: Doc;
  readonly #root: YMap<Uint8Array>;
  readonly #readStored: ReadAgain | undefined;
  /**
   * Cache of recently read updates, most recently used first. It must not be a `Map`: V8 links each discarded hash table
   * to its successor, so every evicted update would stay in memory until a full garbage collection.
   */
  #recentUpdates: readonly CachedUpdate[] = [];

  /** `readStored` reads evicted entries from disk. Without it, all entries stay in memory. */
  constructor(doc: Doc, readStored: ReadAgain | undefined) {
    this.#doc = doc;
    this.#root = doc.getMap(rootMapName);
    this.#readStored = readStored;
  }

  /** Adds accepted structs to the document, and returns them as an update. Pass `bytes` if they are already encoded. */
  add(structs: readonly YjsItem[], bytes: Uint8Array = encodeUpdate(structs)): Uint8Array {
    const { clients } = this.#doc.store;
    let previousClient: number | undefined;
    for (const { client, clock } of structs) {
      if (client !== previousClient && clock > 0 && !clients.has(client))
        clients.set(client, [new GC(createID(client, 0), clock)]);
      previousClient = client;
    }
    applyUpdate(this.#doc, bytes, this);
    return bytes;
  }

  /** The encoded entry at an accepted log position. */
  get(position: LazyLogPosition): Uint8Array {
    const key = positionKey(position);
    const value =
      position.updateNumber === inMemoryUpdateNumber
        ? this.#root.get(key)
        : this.#valuesOf(position.updateNumber).get(key);
    if (value !== undefined) return value;
    if (position.updateNumber !== inMemoryUpdateNumber)
      throw new UnreadableDiskError(`update ${position.updateNumber} lacks ${key}`);
    throw new Error(`the doc lacks ${key}: who else writes to it?`);
  }

  /**
   * Evicts an update's entries from memory, after the database has stored the update under the number `stored`. With
   * `isMoved`, entries that were evicted earlier are also read from this update from now on. `positionAt` looks up
   * accepted log positions.
   */
  evict(
    update: Uint8Array,
    { stored, isMoved }: { readonly stored: number; readonly isMoved: boolean },
    positionAt: (client: number, clock: number) => LazyLogPosition | undefined,
  ): void {
    const structs = this.#readStored === undefined ? undefined : decodeUpdate(update);
    if (!structs?.ok) return;
    // Drop any cached update with this number, because the store reuses numbers after a compaction.
    this.#recentUpdates = this.#recentUpdates.filter((cached) => cached.stored !== stored);
    /** The consecutive structs of one log that were just removed from the map. */
    let run = { client: 0, clock: 0, length: 0 };
    for (const { client, clock, key, value } of structs.value) {
      const position = positionAt(client, clock);
      const inMemory = this.#root.get(key);
      if (isMoved && position !== undefined && inMemory === undefined)
        position.updateNumber = stored;
      // Keep an entry in memory unless this update has exactly its bytes.
      if (position === undefined || inMemory === undefined || !equalBytes(inMemory, value))
        continue;
      position.updateNumber = stored;
      this.#root._map.delete(key);
      const extendsRun = client === run.client && clock === run.clock + run.length;
      if (!extendsRun) this.#garbageCollect(run);
      run = extendsRun ? { ...run, length: run.length + 1 } : { client, clock, length: 1 };
    }
    this.#garbageCollect(run);
  }

  /** Removes positions that a checkpoint has replaced. */
  drop(positions: readonly LazyLogPosition[]): void {
    for (const position of positions) {
      const { client, clock } = position;
      if (this.#root._map.delete(positionKey(position)))
        this.#garbageCollect({ client, clock, length: 1 });
    }
  }

  /** Replaces a run of structs with one `GC` struct, merged with any adjacent ones. */
  #garbageCollect({ client, clock, length }: ItemRun): void {
    if (length === 0) return;
    const structs = this.#doc.store.clients.get(client) ?? [];
    let from = findIndexSS(structs, clock);
    let to = from + length;
    if (structs[from - 1] instanceof GC) from -= 1;
    if (structs[to] instanceof GC) to += 1;
    const replacedStructs = structs.slice(from, to);
    const positionCount = replacedStructs.reduce((sum, struct) => sum + struct.length, 0);
    structs.splice(
      from,
      to - from,
      new GC(replacedStructs[0]?.id ?? createID(client, clock), positionCount),
    );
    if (structs.length === 1) this.#doc.store.clients.delete(client);
  }

  #valuesOf(stored: number): ReadonlyMap<string, Uint8Array> {
    const cached = this.#recentUpdates.find((each) => each.stored === stored);
    const update = cached ?? { stored, values: this.#read(stored) };
    const others = this.#recentUpdates.filter((each) => each !== update);
    this.#recentUpdates = [update, ...others].slice(0, maxCachedUpdates);
    return update.values;
  }

  #read(stored: number): ReadonlyMap<string, Uint8Array> {
    try {
      const structs = decodeUpdate(this.#readStored?.(stored) ?? new Uint8Array());
      if (structs.ok) return new Map(structs.value.map(({ key, value }) => [key, value]));
      throw new Error(structs.error.message);
    } catch (error) {
      throw new UnreadableDiskError((error as Error).message);
    }
  }
}

/** Calls `read`, and returns `fallback` if stored entries cannot be read. Peers can get them from other members. */
export function readOrFallback<T>(read: () => T, fallback: T): T {
  try {
    return read();
  } catch (error) {
    if (error instanceof UnreadableDiskError) return fallback;
    throw error;
  }
}

/** `readOrFallback` for a computation with pauses. */
export function* workOrFallback<T>(work: Work<T>, fallback: T): Work<T> {
  try {
    return yield* work;
  } catch (error) {
    if (error instanceof UnreadableDiskError) return fallback;
    throw error;
  }
}
