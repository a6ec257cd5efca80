// The grow-only set of entries: join is union, nothing ever leaves. What is derived from it (hash,
// members, view, registers) depends only on which entries it has, never on who published them or in what order.
import type { Checkpoint } from '../checkpoint/index.ts';
import { type Digest, toHex } from '../crypto/index.ts';
import type { MemberId } from '../crypto/types.ts';
import type { RecordId, SignedEntry } from '../entries/types.ts';
import type { ViewChange } from '../ownership/types.ts';
import { addToLedger, type Ledger } from './ledger.ts';
import { Roster } from './roster.ts';
import {
  emptyTrie,
  type Trie,
  trieAdd,
  trieEntries,
  trieGet,
  trieHash,
  trieSliceHash,
} from './trie.ts';
import type { Place } from './types.ts';

/** The entry ids of one writer's records, the newest first. Copies of a set share these lists. */
interface RecordIdList {
  readonly id: RecordId;
  readonly previous: RecordIdList | undefined;
}

/** The verified entries of the replicated set by entry id, and the ledger that is derived from them. */
export class EntrySet {
  readonly ledger: Ledger;
  readonly roster: Roster;
  /** For each entry, the first log position at which it arrived. */
  #trie: Trie<Place> = emptyTrie();
  #size = 0;
  #recordsByWriter = new Map<MemberId, RecordIdList>();
  /** Cache of `hash()`, which is read far more often than the set changes. */
  #hash: string | undefined;
  #ids: readonly RecordId[] | undefined;
  readonly #digest: Digest | undefined;

  /** Creates an empty set. It takes ownership of `ledger`, which must be empty. */
  constructor(ledger: Ledger, digest?: Digest, roster: Roster = new Roster(ledger)) {
    this.roster = roster;
    this.ledger = ledger;
    this.#digest = digest;
  }

  /** Copies a set, and adds every entry to the empty `ledger`. This costs as much as building the set again. */
  static copy(other: EntrySet, ledger: Ledger): EntrySet {
    for (const position of trieEntries(other.#trie)) addToLedger(ledger, position.entry, position);
    return EntrySet.withLedger(other, ledger);
  }

  /** Copies a set whose entries `ledger` already has. O(members). */
  static withLedger(other: EntrySet, ledger: Ledger): EntrySet {
    const set = new EntrySet(ledger, other.#digest, new Roster(ledger, other.roster));
    set.#trie = other.#trie;
    set.#size = other.#size;
    set.#recordsByWriter = new Map(other.#recordsByWriter);
    set.#hash = other.#hash;
    return set;
  }

  /** An empty set of the same cluster, whose ledger starts from a checkpoint or the genesis. The caller adds the base's entries. */
  static emptyFrom(other: EntrySet, checkpoint: Checkpoint | undefined): EntrySet {
    const ledger = other.ledger.restart(checkpoint);
    if (ledger === undefined) throw new Error('checkpoints need a ledger from createLedger');
    return new EntrySet(ledger, other.#digest);
  }

  get size(): number {
    return this.#size;
  }

  has(id: RecordId): boolean {
    return trieGet(this.#trie, id) !== undefined;
  }

  get(id: RecordId): SignedEntry | undefined {
    return trieGet(this.#trie, id)?.entry;
  }

  /**
   * The known entries among `ids`, in the given order. They are read in log order, because neighbours share a disk
   * read.
   */
  some(ids: readonly RecordId[]): ReadonlyMap<RecordId, SignedEntry> {
    const positions = ids.flatMap((id) => trieGet(this.#trie, id) ?? []);
    const inLogOrder = positions.toSorted((one, other) => {
      return other.client - one.client || one.clock - other.clock;
    });
    const entries = new Map(inLogOrder.map((position) => [position.id, position.entry]));
    return new Map(positions.map(({ id }) => [id, entries.get(id) as SignedEntry]));
  }

  /**
   * Adds a verified entry. Returns the change of the view, or undefined if the entry was known. The set retains only
   * `place`, and reads the entry from it when needed.
   */
  add(place: Place, entry: SignedEntry): ViewChange | undefined {
    const { id } = place;
    if (this.has(id)) return undefined;
    this.#trie = trieAdd(this.#trie, place);
    this.#size += 1;
    this.#hash = undefined;
    this.#ids = undefined;
    if (entry.type === 'ownership')
      this.#recordsByWriter.set(entry.writer, {
        id,
        previous: this.#recordsByWriter.get(entry.writer),
      });
    const change = addToLedger(this.ledger, entry, place);
    this.roster.add(id, entry);
    return change;
  }

  /** The entry ids of the ownership records that a member signed, in order of arrival. */
  recordsBy(writer: MemberId): readonly RecordId[] {
    const ids: RecordId[] = [];
    for (let each = this.#recordsByWriter.get(writer); each !== undefined; each = each.previous)
      ids.push(each.id);
    return ids.reverse();
  }

  /**
   * Hash of the set of entry ids, 64 hex digits. Only the trie paths of entries added since the last call are rehashed.
   */
  hash(): string {
    this.#hash ??= toHex(trieHash(this.#trie, this.#digest));
    return this.#hash;
  }

  /** A hash of the entry ids that begin with `prefix`, or '' if there are none. */
  sliceHash(prefix: string): string {
    return trieSliceHash(this.#trie, prefix, this.#digest);
  }

  /** Entry ids that begin with `prefix`, in order. */
  ids(prefix: string): readonly RecordId[] {
    if (prefix !== '') return this.#idsUnder(prefix);
    this.#ids ??= this.#idsUnder('');
    return this.#ids;
  }

  #idsUnder(prefix: string): readonly RecordId[] {
    return Array.from(trieEntries(this.#trie, prefix), ({ id }) => id);
  }

  /** All entries in the order of ids. */
  *entries(): Generator<SignedEntry> {
    for (const position of trieEntries(this.#trie)) yield position.entry;
  }
}
