// Holds the encoded bytes of accepted entries. They take most of the replicated set's memory, and are rarely needed
// once the view is built. So they are evicted from the Yjs document once stored, and read from disk on demand.
//
// Yjs keeps a tombstone for each deleted key, and each of its transactions visits all logs. So a new document replaces
// one whose last entry was evicted, which happens after nearly every write to the database.
import { applyUpdate, Doc, type Map as YMap } from 'yjs';
import { equalBytes } from '../crypto/index.ts';
import type { MemberId } from '../crypto/types.ts';
import { decodeEntry, type RecordId, type SignedEntry } from '../entries/index.ts';
import type { Work } from '../work.ts';
import { positionKey, readEnvelope } from './envelope.ts';
import type { Place } from './types.ts';
import { decodeUpdate, encodeGap, encodeUpdate, rootMapName, type YjsItem } from './wire.ts';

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

/** The bytes of all accepted entries, whether in the Yjs document's root map or evicted to disk. */
export class EntryBytesStore implements EntryBytesSource {
  #doc = createDoc();
  /** The first clock of each log that the document lacks. */
  readonly #nextClocks = new Map<number, number>();
  /** The number of entries in the document, which Yjs could only count one by one. */
  #count = 0;
  readonly #readStored: ReadAgain | undefined;
  /**
   * Cache of recently read updates, most recently used first. It must not be a `Map`: V8 links each discarded hash table
   * to its successor, so every evicted update would stay in memory until a full garbage collection.
   */
  #recentUpdates: readonly CachedUpdate[] = [];

  /** `readStored` reads evicted entries from disk. Without it, all entries stay in memory. */
  constructor(readStored: ReadAgain | undefined) {
    this.#readStored = readStored;
  }

  /** The current document. */
  get doc(): Doc {
    return this.#doc;
  }

  /** True if no entry is in memory. */
  get isEmpty(): boolean {
    return this.#count === 0;
  }

  get #root(): YMap<Uint8Array> {
    return this.#doc.getMap(rootMapName);
  }

  /** Adds accepted structs to the document, and returns them as an update. Pass `bytes` if they are already encoded. */
  add(structs: readonly YjsItem[], bytes: Uint8Array = encodeUpdate(structs)): Uint8Array {
    for (const { client, clock } of structs) {
      // Yjs would wait for the earlier positions of the log, which are on disk.
      if (clock > (this.#nextClocks.get(client) ?? 0))
        applyUpdate(this.#doc, encodeGap(client, clock));
      this.#nextClocks.set(client, clock + 1);
    }
    this.#count += structs.length;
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
    const storedKeys: string[] = [];
    for (const { client, clock, key, value } of structs.value) {
      const position = positionAt(client, clock);
      const inMemory = this.#root.get(key);
      if (isMoved && position !== undefined && inMemory === undefined)
        position.updateNumber = stored;
      // Keep an entry in memory unless this update has exactly its bytes.
      if (position === undefined || inMemory === undefined || !equalBytes(inMemory, value))
        continue;
      position.updateNumber = stored;
      storedKeys.push(key);
    }
    this.#remove(storedKeys);
  }

  /** Removes positions that a checkpoint has replaced. */
  drop(positions: readonly LazyLogPosition[]): void {
    this.#remove(positions.map(positionKey).filter((key) => this.#root.has(key)));
  }

  #remove(keys: readonly string[]): void {
    if (keys.length === 0) return;
    this.#count -= keys.length;
    if (this.isEmpty) {
      this.#doc = createDoc();
      this.#nextClocks.clear();
      return;
    }
    this.#doc.transact(() => {
      for (const key of keys) this.#root.delete(key);
    });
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

function createDoc(): Doc {
  const doc = new Doc({ guid: rootMapName });
  // Do not use this node's client id. Its own entries also arrive as updates, and Yjs warns and picks a new id when an
  // update has the document's id. Yjs never writes under this id itself.
  doc.clientID = 0;
  return doc;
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
