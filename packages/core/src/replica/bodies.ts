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
import { keyOf, readEnvelope } from './envelope.ts';
import type { Place } from './types.ts';
import { decodeUpdate, encodeUpdate, rootName, type Struct } from './wire.ts';

// Entries stay encoded, in the document or on disk, and are decoded on each access. In a large set, decoded entries
// would take more memory than everything else that the replica keeps about them.

/** Supplies the bytes at a log position, from memory or from disk. */
interface BodyStore {
  get(place: DocPlace): Uint8Array;
}

/** The fields that all positions of one log share. Keeping them once per log saves memory. */
interface Source {
  readonly client: number;
  readonly publisher: MemberId;
  readonly bodyStore: BodyStore;
}

/** The value of `DocPlace.stored` while the entry's bytes are in the Yjs document. */
export const inDoc = -1;

/** A log position whose entry is looked up under `keyOf(place)`, and decoded on demand. */
export class DocPlace implements Place {
  readonly id: RecordId;
  readonly clock: number;
  readonly bytes: number;
  /** The number of the stored update that contains this entry's bytes, or `inDoc`. */
  stored: number = inDoc;
  readonly #source: Source;

  /** `first` is the same log's first position, if any. The two share their `Source`. */
  constructor(place: Place, bodyStore: BodyStore, first: DocPlace | undefined) {
    const { client, publisher, clock, id, bytes = 0 } = place;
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

  /** The entry's encoded envelope. Throws if it cannot be read from disk: see `readOr`. */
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
class Unreadable extends Error {}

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
interface Run {
  readonly client: number;
  readonly clock: number;
  readonly length: number;
}

/** The bytes of all accepted entries, whether in the Yjs document's root map or evicted to disk. */
export class Bodies implements BodyStore {
  readonly #doc: Doc;
  readonly #root: YMap<Uint8Array>;
  readonly #readAgain: ReadAgain | undefined;
  /**
   * Cache of recently read updates, most recently used first. It must not be a `Map`: V8 links each discarded hash table
   * to its successor, so every evicted update would stay in memory until a full garbage collection.
   */
  #recent: readonly CachedUpdate[] = [];

  /** `readAgain` reads evicted entries from disk. Without it, all entries stay in memory. */
  constructor(doc: Doc, readAgain: ReadAgain | undefined) {
    this.#doc = doc;
    this.#root = doc.getMap(rootName);
    this.#readAgain = readAgain;
  }

  /** Adds accepted structs to the document, and returns them as an update. Pass `bytes` if they are already encoded. */
  add(structs: readonly Struct[], bytes: Uint8Array = encodeUpdate(structs)): Uint8Array {
    const { clients } = this.#doc.store;
    let before: number | undefined;
    for (const { client, clock } of structs) {
      if (client !== before && clock > 0 && !clients.has(client))
        clients.set(client, [new GC(createID(client, 0), clock)]);
      before = client;
    }
    applyUpdate(this.#doc, bytes, this);
    return bytes;
  }

  /** The encoded entry at an accepted log position. */
  get(place: DocPlace): Uint8Array {
    const key = keyOf(place);
    const value =
      place.stored === inDoc ? this.#root.get(key) : this.#valuesOf(place.stored).get(key);
    if (value !== undefined) return value;
    if (place.stored !== inDoc) throw new Unreadable(`update ${place.stored} lacks ${key}`);
    throw new Error(`the doc lacks ${key}: who else writes to it?`);
  }

  /**
   * Evicts an update's entries from memory, after the database has stored the update under the number `stored`. With
   * `isMoved`, entries that were evicted earlier are also read from this update from now on. `placeAt` looks up
   * accepted log positions.
   */
  shelve(
    update: Uint8Array,
    { stored, isMoved }: { readonly stored: number; readonly isMoved: boolean },
    placeAt: (client: number, clock: number) => DocPlace | undefined,
  ): void {
    const structs = this.#readAgain === undefined ? undefined : decodeUpdate(update);
    if (!structs?.ok) return;
    // Drop any cached update with this number, because the store reuses numbers after a compaction.
    this.#recent = this.#recent.filter((cached) => cached.stored !== stored);
    /** The consecutive structs of one log that were just removed from the map. */
    let run = { client: 0, clock: 0, length: 0 };
    for (const { client, clock, key, value } of structs.value) {
      const place = placeAt(client, clock);
      const held = this.#root.get(key);
      if (isMoved && place !== undefined && held === undefined) place.stored = stored;
      // Keep an entry in memory unless this update has exactly its bytes.
      if (place === undefined || held === undefined || !equalBytes(held, value)) continue;
      place.stored = stored;
      this.#root._map.delete(key);
      const follows = client === run.client && clock === run.clock + run.length;
      if (!follows) this.#collect(run);
      run = follows ? { ...run, length: run.length + 1 } : { client, clock, length: 1 };
    }
    this.#collect(run);
  }

  /** Removes positions that a checkpoint has replaced. */
  drop(places: readonly DocPlace[]): void {
    for (const place of places) {
      const { client, clock } = place;
      if (this.#root._map.delete(keyOf(place))) this.#collect({ client, clock, length: 1 });
    }
  }

  /** Replaces a run of structs with one `GC` struct, merged with any adjacent ones. */
  #collect({ client, clock, length }: Run): void {
    if (length === 0) return;
    const structs = this.#doc.store.clients.get(client) ?? [];
    let from = findIndexSS(structs, clock);
    let to = from + length;
    if (structs[from - 1] instanceof GC) from -= 1;
    if (structs[to] instanceof GC) to += 1;
    const all = structs.slice(from, to);
    const places = all.reduce((sum, struct) => sum + struct.length, 0);
    structs.splice(from, to - from, new GC(all[0]?.id ?? createID(client, clock), places));
    if (structs.length === 1) this.#doc.store.clients.delete(client);
  }

  #valuesOf(stored: number): ReadonlyMap<string, Uint8Array> {
    const cached = this.#recent.find((each) => each.stored === stored);
    const update = cached ?? { stored, values: this.#read(stored) };
    const others = this.#recent.filter((each) => each !== update);
    this.#recent = [update, ...others].slice(0, maxCachedUpdates);
    return update.values;
  }

  #read(stored: number): ReadonlyMap<string, Uint8Array> {
    try {
      const structs = decodeUpdate(this.#readAgain?.(stored) ?? new Uint8Array());
      if (structs.ok) return new Map(structs.value.map(({ key, value }) => [key, value]));
      throw new Error(structs.error.message);
    } catch (error) {
      throw new Unreadable((error as Error).message);
    }
  }
}

/** Calls `read`, and returns `otherwise` if stored entries cannot be read. Peers can get them from other members. */
export function readOr<T>(read: () => T, otherwise: T): T {
  try {
    return read();
  } catch (error) {
    if (error instanceof Unreadable) return otherwise;
    throw error;
  }
}

/** `readOr` for a computation with pauses. */
export function* readingOr<T>(work: Work<T>, otherwise: T): Work<T> {
  try {
    return yield* work;
  } catch (error) {
    if (error instanceof Unreadable) return otherwise;
    throw error;
  }
}
