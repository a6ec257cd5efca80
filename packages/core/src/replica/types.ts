import type { Checkpoint, Proposals } from '../checkpoint/index.ts';
import type { MemberId } from '../crypto/types.ts';
import type { MemberBody, RecordId, SignedEntry } from '../entries/types.ts';
import type { Fences } from '../fence/index.ts';
import type { Admissions } from '../membership/admissions.ts';
import type { FeatureLevels } from '../membership/levels.ts';
import type { Pins } from '../membership/pins.ts';
import type { Pools } from '../membership/pools.ts';
import type { Rulings } from '../membership/resolutions.ts';
import type { OwnershipView, ViewChange } from '../ownership/types.ts';
import type { RegisterBook } from '../register/types.ts';
import type { Refusal } from '../result.ts';

/**
 * An entry at one position of a publisher's log. Clocks count from 0 without gaps. The same entry can have several
 * positions, if other members publish it too or it is republished after a rollback.
 */
export interface Place {
  /** The log's id: `clientIdOf(member, store id)`, 53 bits. */
  readonly client: number;
  readonly publisher: MemberId;
  readonly clock: number;
  /** Entry id. */
  readonly id: RecordId;
  readonly entry: SignedEntry;
  /** The encoded size. Undefined in the plain replica, which encodes nothing. */
  readonly bytes?: number;
}

/** How much a member has published. */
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

/**
 * The first missing clock of each log of a peer, in the replica's own encoding: bytes (a Yjs state vector), or a plain
 * object.
 */
export type Vector = Uint8Array | PlainVector;

/** The peer that sent an update, which need not be its publisher. */
export interface Sender {
  readonly member: MemberId;
  /** Set if the peer presents this update as the proof of its own admission. */
  readonly introduces?: true;
}

/** The result of `Replica.receive`. */
export interface Received {
  /** Entries that were new here, in the order in which they were applied. */
  readonly added: readonly SignedEntry[];
  /** How the added entries changed the ownership view, in order. */
  readonly change: ViewChange;
  /**
   * The accepted part of the update, to store and relay. Undefined if nothing was new. It can be present while `added`
   * is empty: known entries at new log positions must be stored too.
   */
  readonly update: Update | undefined;
  /**
   * Why all or part of the update was rejected.
   * - `invalid`: it is forged or damaged. Nothing changed.
   * - `gap`: a publisher's earlier entries are missing here. Its part waits for anti-entropy.
   * - `taken`: a log position already has another entry, because its publisher was rolled back. The rest was accepted.
   * - `stranger`: a publisher has no proof of membership. All its entries were skipped.
   *
   * `taken` is reported in preference to `gap`. For both, compare hashes with the sender.
   */
  readonly refused?: Refusal<'gap' | 'taken' | 'stranger' | 'invalid'>;
}

/** The entries that a peer lacks, or as many of them as fit into one update. */
export interface Portion {
  readonly update: Update;
  readonly more: boolean;
}

/**
 * One node's copy of the grow-only replicated set, and the state derived from it. Merging is set union. Two
 * implementations behave alike: `PlainReplica` for simulations, and `YjsReplica` for real agents.
 *
 * To publish, call `prepare` or `republish`, store the update durably, and pass it to `receive`. Preparing reserves log
 * positions, so several updates can be pending; receive them in the order of preparation. If storing fails, store the
 * same update again (the same entries give the same update), or call `abandon` if no other is pending. If `receive`
 * reports `taken`, prepare the rejected entries again.
 */
export interface Replica {
  readonly view: OwnershipView;
  /** Latest announcement of each member. */
  readonly members: ReadonlyMap<MemberId, MemberBody>;
  /** Like `members`, without those that left or were forgotten. */
  readonly present: ReadonlyMap<MemberId, MemberBody>;
  /** A counter that rises whenever `members` may have changed. */
  readonly memberChanges: number;
  /** The number of `present` members in each named zone. */
  readonly zones: ReadonlyMap<string, number>;
  /** Each register's guardians and whether it has ended, according to the proofs in the replicated set. */
  readonly registers: RegisterBook;
  /** The admitted members, their roles and the authorities. */
  readonly admissions: Admissions;
  /** The pools and their current properties. */
  readonly pools: Pools;
  /** The dispute resolutions, both effective and waiting. */
  readonly rulings: Rulings;
  /**
   * The members' fence statements for migrations from other allocators.
   */
  readonly fences: Fences;
  /** The feature levels that the members' agents have announced. */
  readonly levels: FeatureLevels;
  /** The blocks that members have pinned. */
  readonly pins: Pins;
  /** The checkpoint that the set continues from; undefined before the first. */
  readonly checkpoint?: Checkpoint | undefined;
  /** The proposals for the next checkpoint. */
  readonly proposals: Proposals;
  /** Number of distinct entries (by entry id). */
  readonly size: number;
  has(id: RecordId): boolean;
  get(id: RecordId): SignedEntry | undefined;
  /**
   * Entry ids of the ownership records that a member signed, regardless of publisher, in order of arrival.
   */
  recordsBy(writer: MemberId): readonly RecordId[];
  /**
   * Builds the update that appends these entries to this node's log, without applying it. Skips entries that the set
   * already has, and returns undefined if none remains. Entries beyond one update's limits are also skipped: after
   * `receive`, call again until it returns undefined.
   */
  prepare(entries: readonly SignedEntry[]): Update | undefined;
  /**
   * Like `prepare`, for known entries that a peer lacks although its vector is equal. They get new positions in this
   * node's log. Skips unknown ids. Also skips entries that this replica has already republished, unless a rollback was
   * detected since, so one copy serves all peers. Returns undefined once half of the publishing limit is used.
   */
  republish(ids: Iterable<RecordId>): Update | undefined;
  /** True once a peer has shown entries of this node's own log that this node lacked, which proves a rollback. */
  readonly isFromPast: boolean;
  /** The length of this node's own log. */
  readonly ownPlaces: number;
  /**
   * Reports that a peer lacks these entries, although it has the first `places` positions of this node's log. If this
   * node republished an entry at one of those positions, the peer must have a different entry there, from before a
   * rollback. `republish` may then publish the missing entry once more.
   */
  doubt(ids: Iterable<RecordId>, places: number): void;
  /** Frees the log positions of all prepared updates that were not received. Call it only if none of them was stored. */
  abandon(): void;
  /**
   * Validates an update and merges it into the set. Invalid input changes nothing. An introduction
   * (`sender.introduces`) is rejected whole if the sender is revoked or did not publish all of it. So is an update that
   * takes its sender beyond `maxLogsPerMember` logs.
   */
  receive(update: Update, sender?: Sender): Received;
  /**
   * Converts an update to the form sent to peers, which omits the keys that they can compute. With `since`, an update
   * of this node also includes its earlier positions from that clock on, if they are few.
   */
  sent(update: Update, since?: number): Update;
  /**
   * Returns the volume that counts against a member's publishing limit: the entries that it wrote, regardless of
   * publisher, plus those that it republished or published for non-members.
   */
  published(member: MemberId): Volume;
  /** The records that their new owners published, which shows that they accepted the space. Reads the whole set. */
  taken(): ReadonlySet<RecordId>;
  /**
   * The start of this node's log, which proves its admission. Undefined if the genesis or a checkpoint proves it
   * instead.
   */
  proof(): Update | undefined;
  /**
   * The hash of the set of entry ids, in hex. Equal sets have equal hashes, regardless of which members published them.
   */
  hash(): string;
  /**
   * A fingerprint of both the entries and the filled log positions, 64 hex digits. Replicas compare it to see whether
   * they are in sync. `hash` is not enough: if two members published one entry, a replica may lack one of its
   * positions, and could then accept nothing further from that log.
   */
  mark(): string;
  vector(): Vector;
  /**
   * Builds an update of at most `maxBytes` with the entries that a peer with this vector lacks. Returns undefined if it
   * lacks none, or if the vector is malformed.
   */
  diff(vector: Vector, maxBytes?: number): Update | undefined;
  /** Like `diff`, but also tells whether the peer will still lack entries after this update. */
  portion(vector: Vector, maxBytes?: number): Portion | undefined;
  /** True when a peer with this vector has entries that this replica lacks; false when the vector is malformed. */
  lacks(vector: Vector): boolean;
  /**
   * A hash of the entry ids that begin with these hex digits, or '' if there are none. It locates the difference in the
   * rare case of equal vectors and different hashes: compare 16 slices, then descend into one that differs.
   */
  sliceHash(prefix: string): string;
  /** The sorted entry ids, optionally only those that begin with these hex digits. Takes time linear in the result. */
  ids(prefix?: string): readonly RecordId[];
}

/** Narrows an encoded update or vector to bytes. Throws on a plain one, which only simulations may use. */
export function bytesOf(encoded: Update | Vector): Uint8Array {
  if (encoded instanceof Uint8Array) return encoded;
  throw new Error('a plain update or vector has no bytes; use the Yjs replica on a wire');
}
