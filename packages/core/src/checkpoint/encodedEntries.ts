/** The entries of a base stay encoded, and are decoded on each access. A node rarely reads them once its ledger is built. */

import { decodeEntry, encodeEntry, type RecordId, type SignedEntry } from '../entries/index.ts';
import { must } from '../result.ts';

type Entries = ReadonlyMap<RecordId, SignedEntry>;

/** A map of entries by id, which holds only their bytes. */
export class EncodedEntries implements Entries {
  readonly encoded: ReadonlyMap<RecordId, Uint8Array>;

  /** Each value of `encoded` must be a well-formed entry. */
  constructor(encoded: ReadonlyMap<RecordId, Uint8Array>) {
    this.encoded = encoded;
  }

  /** Encodes entries, unless they are encoded already. */
  static from(entries: Entries): EncodedEntries {
    if (entries instanceof EncodedEntries) return entries;
    return new EncodedEntries(
      new Map(Array.from(entries, ([id, entry]) => [id, encodeEntry(entry)])),
    );
  }

  get size(): number {
    return this.encoded.size;
  }

  has(id: RecordId): boolean {
    return this.encoded.has(id);
  }

  get(id: RecordId): SignedEntry | undefined {
    const bytes = this.encoded.get(id);
    return bytes && must(decodeEntry(bytes));
  }

  keys(): MapIterator<RecordId> {
    return this.encoded.keys();
  }

  *values(): MapIterator<SignedEntry> {
    for (const [, entry] of this) yield entry;
  }

  *entries(): MapIterator<[RecordId, SignedEntry]> {
    for (const [id, bytes] of this.encoded) yield [id, must(decodeEntry(bytes))];
  }

  [Symbol.iterator](): MapIterator<[RecordId, SignedEntry]> {
    return this.entries();
  }

  forEach(visit: (entry: SignedEntry, id: RecordId, all: Entries) => void, self?: unknown): void {
    for (const [id, entry] of this) visit.call(self, entry, id, this);
  }
}
