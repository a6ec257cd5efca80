import type { Checkpoint, Proposals } from '../checkpoint/index.ts';
import type { MemberId } from '../crypto/types.ts';
import type { MemberBody, RecordId, SignedEntry } from '../entries/types.ts';
import type { Fences } from '../fence/index.ts';
import type { Admissions } from '../membership/admissions.ts';
import type { Levels } from '../membership/levels.ts';
import type { Pools } from '../membership/pools.ts';
import type { Rulings } from '../membership/rulings.ts';
import type { OwnershipView, ViewChange } from '../ownership/types.ts';
import type { RegisterBook } from '../register/types.ts';
import type { Refusal } from '../result.ts';

/**
 * One entry at its place in a publisher's log. A log has no holes: clocks count from 0.
 * The same entry may stand at several places: published again by others, or after a restored snapshot.
 */
export interface Place {
  /** Who published: `clientIdOf(member, store id)`, 53 bits. */
  readonly client: number;
  readonly publisher: MemberId;
  readonly clock: number;
  /** Entry id. */
  readonly id: RecordId;
  readonly entry: SignedEntry;
  /** What it takes on the wire; undefined where nothing is encoded. */
  readonly bytes?: number;
}

/** How much somebody published. */
export interface Volume {
  readonly entries: number;
  readonly bytes: number;
}

/** An update of the plain replica: objects, never encoded. */
export interface PlainUpdate {
  readonly places: readonly Place[];
}

/** A vector of the plain replica: for each client the first clock that is missing. */
export interface PlainVector {
  readonly next: ReadonlyMap<number, number>;
}

/**
 * Entries on their way between replicas, in the replica's own encoding: bytes (Yjs update V1) from the Yjs
 * replica, plain objects in simulations. A replica refuses the other kind. Shells use `bytesOf`.
 */
export type Update = Uint8Array | PlainUpdate;

/** What a peer has, in the replica's own encoding: bytes (a Yjs state vector), or a plain object. */
export type Vector = Uint8Array | PlainVector;

/** Whom an update comes from: a neighbour, not its author. */
export interface Sender {
  readonly member: MemberId;
  /** It introduces itself by this update. */
  readonly introduces?: true;
}

/** What became of an update. */
export interface Received {
  /** Entries that were new here, in the order in which they were applied. */
  readonly added: readonly SignedEntry[];
  /** What they did to the view, in the order in which it happened. */
  readonly change: ViewChange;
  /**
   * What to store and pass on: the accepted part of the update, or undefined when nothing was new. It can
   * be there with nothing `added`: known entries at new places, which must be stored all the same.
   */
  readonly update: Update | undefined;
  /**
   * Why something was left out. `invalid`: hostile or damaged, refused whole, nothing changed.
   * `gap`: a publisher's earlier entries are missing here, its part waits for anti-entropy.
   * `taken`: another entry already holds a place (its publisher was restored from a snapshot); what fits
   * was accepted. Both `gap` and `taken`: `taken` is told. The cure is the same: compare hashes with the sender.
   * `stranger`: a publisher does not show that it is a member; all that it published was left out.
   */
  readonly refused?: Refusal<'gap' | 'taken' | 'stranger' | 'invalid'>;
}

/** What a peer lacks, or as much of it as goes into one update. */
export interface Portion {
  readonly update: Update;
  readonly more: boolean;
}

/**
 * A container of the grow-only set of entries, and the view over it. Join is set union.
 * Two implementations agree entry for entry: `PlainReplica` for simulation and `YjsReplica` for the wire.
 *
 * Publishing: `prepare` or `republish`, make the update durable, then `receive` it, in the order in which
 * they were prepared. Places are reserved at once, so several may be under way, each following the one before.
 * When storing fails: store the same update again (the same entries asked for again give the same update), or,
 * with no other under way, `abandon`. Should `receive` answer `taken`, what did not get in is prepared anew.
 */
export interface Replica {
  readonly view: OwnershipView;
  /** Latest announcement of each member. */
  readonly members: ReadonlyMap<MemberId, MemberBody>;
  /** The same without those that left or were forgotten. */
  readonly present: ReadonlyMap<MemberId, MemberBody>;
  /** Grows whenever `members` may have changed. Not stable, and absent like `fences`. */
  readonly memberChanges?: number;
  /** How many of these stand in each zone that has a name. */
  readonly zones: ReadonlyMap<string, number>;
  /** What the proofs in the set say about registers. */
  readonly registers: RegisterBook;
  /** Who is a member. */
  readonly admissions: Admissions;
  /** What pools are like. */
  readonly pools: Pools;
  /** How disputes ended, or will. */
  readonly rulings: Rulings;
  /** What members state about migrations from other allocators. Not stable. Absent in one that a program built for release 45f18412 supplies. */
  readonly fences?: Fences | undefined;
  /** Which entries the members' agents can read. Not stable, and absent like `fences`. */
  readonly levels?: Levels | undefined;
  /** The checkpoint that the set continues from; undefined before the first. Not stable. */
  readonly checkpoint?: Checkpoint | undefined;
  /** The proposals for the next checkpoint. Not stable, and absent like `fences`. */
  readonly proposals?: Proposals | undefined;
  /** Number of distinct entries (by entry id). */
  readonly size: number;
  has(id: RecordId): boolean;
  get(id: RecordId): SignedEntry | undefined;
  /** Entry ids of the ownership records that a member signed, regardless of publisher, in order of arrival. Not stable, and absent like `fences`. */
  recordsBy?(writer: MemberId): readonly RecordId[];
  /**
   * The update that publishes these entries under our own client, without applying it. Entries already in
   * the set are left out; undefined when none is left. What exceeds one update's bounds is left out too:
   * after `receive`, call again until undefined.
   */
  prepare(entries: readonly SignedEntry[]): Update | undefined;
  /**
   * Like `prepare`, for entries in the set that a peer with an equal vector lacks: gives them a new place under
   * our own client. Leaves out unknown ids and what was published again already since this replica was
   * made (unless our own log turned out to have been rolled back), so rounds with many peers cost one copy. Undefined
   * also when half of what a member may publish is used up.
   */
  republish(ids: Iterable<RecordId>): Update | undefined;
  /** True once others had what we published and do not know of: our own store went back in time. */
  readonly isFromPast: boolean;
  /** How many places our own log has. */
  readonly ownPlaces: number;
  /**
   * A peer that has so many places of our own log lacks these entries. So where we published one of them again it has something else, which we
   * had published in an earlier life: `republish` gives it another
   * place, once.
   */
  doubt(ids: Iterable<RecordId>, places: number): void;
  /** Gives back the places of everything prepared and not received: only when none of it was stored. */
  abandon(): void;
  /**
   * The gate, then set union. Hostile input changes nothing. Who introduces itself by it is refused whole when another one
   * published any of it, or when an authority took that one out. So is a sender that begins more logs than a member may.
   */
  receive(update: Update, sender?: Sender): Received;
  /**
   * An update of ours, or one that was received, as it goes to others: without what follows from the rest. `since`: one of ours goes with what
   * we published before it from this clock on, where that is not much.
   */
  sent(update: Update, since?: number): Update;
  /** What this member wrote, whoever published it, and what it published again or for those who are no members. */
  published(member: MemberId): Volume;
  /** Records that their new owners published themselves: they took what those give. Looks at the whole set. */
  taken(): ReadonlySet<RecordId>;
  /** What our own log begins with: it shows to anybody that we are a member. Undefined for a founder. */
  proof(): Update | undefined;
  /** Hash of the set of entry ids, hex, kept incrementally: equal sets, equal hash, whoever published. */
  hash(): string;
  /**
   * What two replicas tell each other to see whether they are equal, 64 hex digits: they have the same entries, at the same places. Of an
   * entry that two published one of them may lack a place; then it could not take what that publisher says next.
   */
  mark(): string;
  vector(): Vector;
  /** What a peer with this vector lacks, at most `maxBytes` at once; undefined when nothing or when the vector is malformed. */
  diff(vector: Vector, maxBytes?: number): Update | undefined;
  /** As `diff`, with whether that peer will lack more once it has the update. */
  portion(vector: Vector, maxBytes?: number): Portion | undefined;
  /** True when a peer with this vector has entries that we lack; false when the vector is malformed. */
  lacks(vector: Vector): boolean;
  /**
   * For the rare case of equal vectors and different hashes: where do two sets differ? Equal for equal sets of entry ids
   * that begin with these hex digits, '' where there are none. Compare 16 slices, then those of one that differs.
   */
  sliceHash(prefix: string): string;
  /** All entry ids, sorted, or those that begin with these hex digits: costs what it returns. */
  ids(prefix?: string): readonly RecordId[];
}

/** The bytes of an encoded update or vector. A plain one here is our own bug: it belongs to simulations. */
export function bytesOf(encoded: Update | Vector): Uint8Array {
  if (encoded instanceof Uint8Array) return encoded;
  throw new Error('a plain update or vector has no bytes; use the Yjs replica on a wire');
}
