/** The types of the ownership view. */

import type { Cidr } from '../address/types.ts';
import type { MemberId } from '../crypto/types.ts';
import type {
  RecordBody,
  RecordId,
  RecordKind,
  SignedAddition,
  SignedRecord,
} from '../entries/types.ts';

/** Where a record stands in the view. */
export type RecordStatus =
  /** The record determines the owner of those of its addresses that no later record covers. */
  | 'active'
  /** The record waits for a predecessor, for the previous owner's signature, or for a valid certificate. */
  | 'pending'
  /**
   * The record is invalid: its version is wrong, or its predecessors do not cover it, have different owners or are
   * themselves invalid.
   */
  | 'void'
  /** The record is overruled: it or one of its ancestors conflicts with a record that a dispute resolution upholds. */
  | 'fallen'
  /** The record was active, and later records now cover all its addresses. */
  | 'dominated';

/** The current owner of one piece of a pool. */
export interface Ownership {
  readonly pool: string;
  readonly prefix: Cidr;
  readonly version: number;
  readonly owner: MemberId;
  readonly record: RecordId;
  /** True if two active records grant these addresses from the same predecessor: see `disputes()`. */
  readonly disputed: boolean;
}

/** Proof of equivocation: two records that give away the same addresses out of one predecessor. */
export interface Dispute {
  readonly pool: string;
  /** The addresses that both records grant. */
  readonly prefix: Cidr;
  readonly records: readonly [RecordId, RecordId];
  /** The member that signed both records. */
  readonly signer: MemberId;
}

/** An active record that adds or grows a pool, with the authority's request. */
export interface Added {
  readonly record: RecordId;
  readonly version: number;
  readonly addition: SignedAddition;
}

/** A record that still owns addresses, without its predecessors. */
export interface BaseRecord {
  readonly id: RecordId;
  readonly pool: string;
  readonly prefix: Cidr;
  readonly version: number;
  readonly owner: MemberId;
  readonly kind: RecordKind;
  /** The parts of its prefix that no later record has taken. */
  readonly owns: readonly Cidr[];
}

/** The ownership view as a checkpoint stores it: without superseded records, and without disputes. */
export interface ViewBase {
  readonly records: readonly BaseRecord[];
  readonly added: readonly Added[];
  /**
   * The records that a dispute resolution overruled. A member that was offline may still hold space under one of them.
   */
  readonly fallen: readonly RecordId[];
}

/** A record whose addresses came from the signer of a dispute, and whose owner may still hold some of them. */
export interface Contender {
  readonly record: RecordId;
  readonly pool: string;
  readonly prefix: Cidr;
  readonly owner: MemberId;
  readonly kind: RecordKind;
  /**
   * How many of this record's ancestors belonged to the `distrusted` members passed to `contenders`. If there are
   * several chains of predecessors, the highest count applies.
   */
  readonly byDistrusted: number;
}

/** The changes to the ownership view that adding a record caused. */
export interface ViewChange {
  /** Pieces whose owner, version or dispute changed, as they are now. */
  readonly changed: readonly Ownership[];
  readonly disputes: readonly Dispute[];
}

/**
 * The ownership map: a pure function of the set of records, updated incrementally. It serves routes, the choice of
 * donors and display. For what a member itself owns, it relies only on its register.
 */
export interface OwnershipView {
  /** Adds a record whose signature was verified. The cost depends on the affected pieces, not on the size of the set. */
  add(record: SignedRecord): ViewChange;
  /**
   * The status that `add` would give this record, without adding it. `disputed` means that it would be active, and
   * conflict with a known record. A record that is already in the set does not conflict with itself.
   */
  assess(record: SignedRecord): 'active' | 'pending' | 'void' | 'disputed';
  /** The piece that contains this prefix or address (`a.b.c.d/32`), or undefined. O(prefix length). */
  lookup(pool: string, prefix: Cidr): Ownership | undefined;
  /** All pieces of an owner, in address order. */
  ownedBy(owner: MemberId): Iterable<Ownership>;
  /** All pieces of a pool in address order: the partition. */
  pieces(pool: string): Iterable<Ownership>;
  /** Owners with the number of addresses each has in a pool. */
  shares(pool: string): ReadonlyMap<MemberId, bigint>;
  status(id: RecordId): RecordStatus | undefined;
  /** Returns a record's kind, or undefined if the record is unknown or invalid (`void`). */
  kindOf(id: RecordId): RecordKind | undefined;
  /**
   * True if this record is already pending, and an earlier copy had the same signer or certifying register. Adding this
   * copy would then change nothing.
   */
  isVouched(record: SignedRecord): boolean;
  /**
   * Retries the records with unproven certificates. Call it when more guardian sets are known. With `owner`, only
   * certificates of that member's register are retried.
   */
  recheck(owner?: MemberId): ViewChange;
  disputes(): readonly Dispute[];
  /**
   * Sets the records that dispute resolutions uphold. In a conflict, the earlier one wins. Passing the same array again
   * changes nothing. Any other array makes the next query rebuild the view from all records.
   */
  uphold(stands: readonly RecordId[]): void;
  /**
   * Lists the records that a dispute resolution could uphold: those whose space came, directly or through other
   * members, from a member that granted addresses twice. Each result counts the transfers by `distrusted` members on
   * the way.
   */
  contenders(distrusted: ReadonlySet<MemberId>): readonly Contender[];
  /**
   * Selects the records that a dispute resolution can uphold in addition to those already upheld. If two of `records`
   * conflict, the earlier in the list wins.
   */
  compatible(records: readonly RecordId[]): readonly RecordId[];
  /**
   * Returns the parts of a holding that its owner loses if a dispute resolution upholds the records in `stands`.
   * Returns undefined if one of those records overlaps the holding while the holding's record is unknown or pending.
   */
  lostTo(
    stands: readonly RecordId[],
    held: { readonly prefix: Cidr; readonly record: RecordId },
  ): readonly Cidr[] | undefined;
  /** The sorted names of the pools that have root records. */
  readonly pools: readonly string[];
  /** The records that added pools, in the order in which they became active in this view. The list only grows. */
  readonly added: readonly Added[];
  /** True if the view starts from a checkpoint. */
  readonly hasBase?: boolean;
  /**
   * True if the last checkpoint has a record of at least this version for any address of the prefix. `record` is then
   * part of the checkpoint's history or contradicts it, and changes nothing.
   */
  isOld(record: Pick<RecordBody, 'pool' | 'prefix' | 'version'>): boolean;
  /** Returns the owner of the piece that contains this prefix, which must be valid. */
  ownerOf(piece: Pick<RecordBody, 'pool' | 'prefix'>): MemberId | undefined;
  /** The view without its history; undefined while addresses are disputed. */
  toBase(): ViewBase | undefined;
  /** Canonical bytes of the whole view: equal sets of records give equal bytes, whatever the order. */
  canonicalBytes(): Uint8Array;
}
