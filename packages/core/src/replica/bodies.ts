// The bytes of accepted entries. They are most of what a set takes in memory, and hardly anybody asks for them once the view has been
// made of them: so they leave the doc when they are stored, and are read again where somebody wants them.
//
// What Yjs itself keeps of an entry leaves with them: it calls that a collected struct, of which it knows the place alone. Those beside each
// other are one, and a log that is nothing else leaves the doc until it goes on: each transaction of Yjs goes through all logs of the doc.
import { applyUpdate, createID, type Doc, findIndexSS, GC, type Map as YMap } from 'yjs';
import { equalBytes } from '../crypto/index.ts';
import type { MemberId } from '../crypto/types.ts';
import type { RecordId, SignedEntry } from '../entries/index.ts';
import { keyOf } from './envelope.ts';
import { openTrusted } from './gate.ts';
import type { Place } from './types.ts';
import { decodeUpdate, encodeUpdate, rootName, type Struct } from './wire.ts';

// A place of the Yjs replica's log. Its entry stays as bytes, in the doc or on the disk, and is decoded when somebody asks: decoded
// entries of a large set would take more memory than everything else that the replica keeps of them.

/** Has the bytes of places, or gets them. */
interface Shelf {
  get(place: DocPlace): Uint8Array;
}

/** What all places of one log have in common. A set has many more places than logs. */
interface Source {
  readonly client: number;
  readonly publisher: MemberId;
  readonly shelf: Shelf;
}

/** Of a place whose bytes the doc has. */
export const inDoc = -1;

/** A place whose entry lies under `keyOf(place)`. */
export class DocPlace implements Place {
  readonly id: RecordId;
  readonly clock: number;
  readonly bytes: number;
  /** The number of the stored update that has its bytes, or `inDoc`. */
  stored: number = inDoc;
  readonly #source: Source;

  /** `first`: the first place of this log, where there is one. */
  constructor(place: Place, shelf: Shelf, first: DocPlace | undefined) {
    const { client, publisher, clock, id, bytes = 0 } = place;
    this.id = id;
    this.clock = clock;
    this.bytes = bytes;
    this.#source = first === undefined ? { client, publisher, shelf } : first.#source;
  }

  get client(): number {
    return this.#source.client;
  }

  get publisher(): MemberId {
    return this.#source.publisher;
  }

  /** The envelope. Throws where the disk does not give it: see `readOr`. */
  get value(): Uint8Array {
    return this.#source.shelf.get(this);
  }

  get entry(): SignedEntry {
    const { client, clock, value } = this;
    const place = openTrusted({ client, clock, key: keyOf(this), value });
    if (place.ok) return place.value.entry;
    throw new Error(place.error.message);
  }
}

/** Reads a stored update again, by the number that it was stored under. Throws when it cannot. */
export type ReadAgain = (stored: number) => Uint8Array;

/** The disk failed, or its database was closed. */
class Unreadable extends Error {}

/** Stored updates that are kept as they were read. Who wants one of their entries often wants the next one too; logs lie side by side. */
const mostRecent = 4;

/** Structs that follow each other in one log. */
interface Run {
  readonly client: number;
  readonly clock: number;
  readonly length: number;
}

/** What a doc has in its root map, be it there or on a disk. */
export class Bodies implements Shelf {
  readonly #doc: Doc;
  readonly #root: YMap<Uint8Array>;
  readonly #readAgain: ReadAgain | undefined;
  /** Those that were read last, the oldest first. */
  readonly #recent = new Map<number, ReadonlyMap<string, Uint8Array>>();

  /** Without `readAgain` everything stays in memory. */
  constructor(doc: Doc, readAgain: ReadAgain | undefined) {
    this.#doc = doc;
    this.#root = doc.getMap(rootName);
    this.#readAgain = readAgain;
  }

  /** Puts accepted structs into the doc, and returns their update: `bytes`, where the caller has it. */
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

  /** The bytes at an accepted place. */
  get(place: DocPlace): Uint8Array {
    const key = keyOf(place);
    const value =
      place.stored === inDoc ? this.#root.get(key) : this.#valuesOf(place.stored).get(key);
    if (value !== undefined) return value;
    if (place.stored !== inDoc) throw new Unreadable(`update ${place.stored} lacks ${key}`);
    throw new Error(`the doc lacks ${key}: who else writes to it?`);
  }

  /** This update was stored under a number: what the doc has of it leaves memory. `placeAt`: the places that were accepted. */
  shelve(
    update: Uint8Array,
    { stored, isMoved }: { readonly stored: number; readonly isMoved: boolean },
    placeAt: (client: number, clock: number) => DocPlace | undefined,
  ): void {
    const structs = this.#readAgain === undefined ? undefined : decodeUpdate(update);
    if (!structs?.ok) return;
    // After a compaction, the store uses numbers again.
    this.#recent.delete(stored);
    /** Structs of one log, one after the other, that are in the map no more. */
    let run = { client: 0, clock: 0, length: 0 };
    for (const { client, clock, key, value } of structs.value) {
      const place = placeAt(client, clock);
      const held = this.#root.get(key);
      if (isMoved && place !== undefined && held === undefined) place.stored = stored;
      // Whatever is not the same there is not what this update would give back.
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

  /** Puts one collected struct in the place of so many, and of those beside them that were collected before. */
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
    const values = this.#recent.get(stored) ?? this.#read(stored);
    this.#recent.delete(stored);
    this.#recent.set(stored, values);
    const [oldest] = this.#recent.keys();
    if (this.#recent.size > mostRecent && oldest !== undefined) this.#recent.delete(oldest);
    return values;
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

/** What `read` gives, or `otherwise` where the disk does not give it: others have it, too. */
export function readOr<T>(read: () => T, otherwise: T): T {
  try {
    return read();
  } catch (error) {
    if (error instanceof Unreadable) return otherwise;
    throw error;
  }
}
