/** What follows from the records that are known, as plain data. */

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
  /** in force for the addresses that no later record covers */
  | 'active'
  /** a predecessor, or a valid signature of their owner (or certificate), is not known yet */
  | 'pending'
  /** the rule is broken: wrong version, uncovered prefix, predecessors of several owners or void */
  | 'void'
  /** it takes from what stands by a ruling, or follows from what does */
  | 'fallen'
  /** active once, now covered everywhere by higher versions */
  | 'dominated';

/** Who owns a prefix now: one maximal CIDR piece of the partition of a pool. */
export interface Ownership {
  readonly pool: string;
  readonly prefix: Cidr;
  readonly version: number;
  readonly owner: MemberId;
  readonly record: RecordId;
  /** Two active records consume one predecessor here; see `disputes()`. */
  readonly disputed: boolean;
}

/** Proof of equivocation: two records that give away the same addresses out of one predecessor. */
export interface Dispute {
  readonly pool: string;
  /** The addresses both claim. */
  readonly prefix: Cidr;
  readonly records: readonly [RecordId, RecordId];
  /** Who signed both. */
  readonly signer: MemberId;
}

/** A record in force that adds a pool, with the authority's wish for it. */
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

/** An undisputed view without its history. */
export interface ViewBase {
  readonly records: readonly BaseRecord[];
  readonly added: readonly Added[];
  /** Records that a dispute resolution voided. A member that was off may still hold space by one. */
  readonly fallen: readonly RecordId[];
}

/** A record by which somebody may have addresses that its giver gave away more than once. */
export interface Contender {
  readonly record: RecordId;
  readonly pool: string;
  readonly prefix: Cidr;
  readonly owner: MemberId;
  readonly kind: RecordKind;
  /** So many records that it came from belonged to members that are not trusted. */
  readonly byDistrusted: number;
}

/** What one more record did to the view. */
export interface ViewChange {
  /** Pieces whose owner, version or dispute changed, as they are now. */
  readonly changed: readonly Ownership[];
  readonly disputes: readonly Dispute[];
}

/**
 * The ownership map: a pure function of the set of records, kept incrementally.
 * It is information (routes, donors, pictures). A member never believes it about itself.
 */
export interface OwnershipView {
  /** Adds a record whose signature was verified. Costs what it touches, never the whole set. */
  add(record: SignedRecord): ViewChange;
  /**
   * What `add` would make of this record, without adding it. `disputed`: it would be active and equivocate
   * with a record that is known. A record that is already in the set answers for itself.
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
  /** How a record that is not void came about; undefined for one that is not known. */
  kindOf(id: RecordId): RecordKind | undefined;
  /** True when a pending record is known on the same word as this one has: to add it again changes nothing. */
  isVouched(record: SignedRecord): boolean;
  /** Looks again at records whose certificate could not be believed yet: more is known of guardians now, or only of those of `owner`. */
  recheck(owner?: MemberId): ViewChange;
  disputes(): readonly Dispute[];
  /**
   * These records stand by a ruling, the first ones before those after them: see `Standing`. The same list again changes
   * nothing; another one costs as much as adding all records again, once somebody looks.
   */
  uphold(stands: readonly RecordId[]): void;
  /** Who may have what the signers of disputes ever gave away, on whatever branch: to choose from for a ruling. */
  contenders(distrusted: ReadonlySet<MemberId>): readonly Contender[];
  /** Those of these records that can stand beside what stands, each before those after it. */
  compatible(records: readonly RecordId[]): readonly RecordId[];
  /**
   * The parts of what a record gave to its owner that are somebody else's where these stand. Undefined while nobody can tell: some of them
   * have the same addresses, and that record has not come, or not all that it came from.
   */
  lostTo(
    stands: readonly RecordId[],
    held: { readonly prefix: Cidr; readonly record: RecordId },
  ): readonly Cidr[] | undefined;
  /** Pools as roots of lineage declare them, by name. */
  readonly pools: readonly string[];
  /** Records that added pools, in the order in which they came into force here. It only grows. */
  readonly added: readonly Added[];
  /** True if it starts from a checkpoint. Not stable. */
  readonly hasBase?: boolean;
  /**
   * True if the last checkpoint has this version, or a higher one, at any of these addresses. Such a record is part of the checkpoint's
   * history or contradicts it; either way it changes nothing. Not stable.
   */
  isOld?(record: Pick<RecordBody, 'pool' | 'prefix' | 'version'>): boolean;
  /** The owner that `lookup` names, for a prefix that has been validated. Not stable. */
  ownerOf?(piece: Pick<RecordBody, 'pool' | 'prefix'>): MemberId | undefined;
  /** The view without its history; undefined while addresses are disputed. Not stable. */
  toBase?(): ViewBase | undefined;
  /** Canonical bytes of the whole view: equal sets of records give equal bytes, whatever the order. */
  canonicalBytes(): Uint8Array;
}
