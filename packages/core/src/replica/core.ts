// The state that both kinds of replica share: the set of entries, each publisher's log, and this node's prepared
// updates. It accepts only validated positions, and is independent of the encoding.
import type { Digest } from '../crypto/index.ts';
import type { RecordId, SignedEntry } from '../entries/index.ts';
import { type Refusal, refuse } from '../result.ts';
import { runToEnd } from '../work.ts';
import type { SuccessorContent } from './adopt.ts';
import {
  type PositionRejection,
  type ReplicaContent,
  type TakenPositions,
  UnsharedContent,
} from './content.ts';
import type { Ledger } from './ledger.ts';
import { hasUsedHalfOfLimit } from './limits.ts';
import { type AppendOutcome, findNonMemberLogs, Log, leadingMembershipEntries } from './log.ts';
import { PreparedUpdateQueue, type UpdatePacker } from './outgoing.ts';
import { EntrySet } from './set.ts';
import type { Place, Update } from './types.ts';

/** The result of `ReplicaCore.accept`: the new positions, and the reason if some were rejected. */
export interface Accepted extends Omit<TakenPositions, 'left'> {
  readonly refused?: Refusal<PositionRejection>;
}

/** The part of a replica that survives a restart. */
export type StoredContent = Pick<ReplicaContent, 'set' | 'log'>;

/** The state of a replica. */
export class ReplicaCore {
  readonly outgoing: PreparedUpdateQueue;
  readonly #content: ReplicaContent;
  readonly #packer: UpdatePacker;
  #isRolledBack = false;
  /**
   * The entries that this node has republished, each with its clock in this node's log. An entry is removed when peers
   * may have a different entry at that clock, so that it can be republished again.
   */
  readonly #republished: Map<RecordId, number>;
  /**
   * Republished entries that a peer still reported missing. Each is republished only once more, because a Byzantine
   * peer could otherwise make this node republish forever.
   */
  readonly #republishedTwice: Set<RecordId>;

  constructor(packer: UpdatePacker, content: ReplicaContent, from?: ReplicaCore) {
    this.#packer = packer;
    this.#content = content;
    this.outgoing =
      from === undefined
        ? new PreparedUpdateQueue(packer, content)
        : PreparedUpdateQueue.copy(from.outgoing, content);
    this.#republished = new Map(from === undefined ? [] : from.#republished);
    this.#republishedTwice = new Set(from === undefined ? [] : from.#republishedTwice);
  }

  /** Creates an empty replica state. It takes ownership of `ledger`, which must be empty. */
  static empty(packer: UpdatePacker, ledger: Ledger, digest?: Digest): ReplicaCore {
    return new ReplicaCore(packer, UnsharedContent.empty(ledger, digest));
  }

  get set(): EntrySet {
    return this.#content.set;
  }

  get log(): Log {
    return this.#content.log;
  }

  /** Creates an independent copy of this state. `ledger` must be empty, and receives all entries. */
  copy(ledger: Ledger): ReplicaCore {
    const stored = { set: EntrySet.copy(this.set, ledger), log: Log.copy(this.log) };
    return new ReplicaCore(this.#packer, new UnsharedContent(stored), this);
  }

  /** A snapshot of the set and the logs. The ledger is not copied, and keeps changing. O(members and publishers). */
  stored(): StoredContent {
    return { set: EntrySet.withLedger(this.set, this.set.ledger), log: Log.copy(this.log) };
  }

  /**
   * Returns the state after a restart from a snapshot, with no prepared updates. `ledger` must already have the
   * snapshot's entries.
   */
  reopened({ set, log }: StoredContent, ledger: Ledger): ReplicaCore {
    const stored = { set: EntrySet.withLedger(set, ledger), log: Log.copy(log) };
    return new ReplicaCore(this.#packer, new UnsharedContent(stored));
  }

  /** Makes a replica's state continue from a checkpoint: see `adoptCheckpoint`. */
  static adopt(
    core: ReplicaCore,
    after: SuccessorContent,
  ): { dropped: readonly Place[]; lost: readonly SignedEntry[] } {
    const content = core.#content;
    if (!(content instanceof UnsharedContent))
      throw new Error('shared replicas take no checkpoints');
    const droppedEntries = runToEnd(after.lostEntries());
    const publishedCount = content.log.next(core.client);
    core.#isRolledBack ||=
      publishedCount > 0 && after.content.log.next(core.client) > publishedCount;
    content.set = after.content.set;
    content.log = after.content.log;
    core.#republished.clear();
    core.#republishedTwice.clear();
    return { dropped: after.dropped, lost: droppedEntries };
  }

  /** Packs entries into this node's log from `clock` on, without reserving those positions. */
  static packAt(core: ReplicaCore, clock: number, entries: readonly SignedEntry[]): Update {
    const byId = new Map(entries.map((entry) => [core.#packer.idOf(entry), entry]));
    return core.#packer.pack(clock, byId).update;
  }

  /** The Yjs client id of this node's own log. */
  get client(): number {
    return this.#packer.client;
  }

  prepare(entries: readonly SignedEntry[]): Update | undefined {
    const newEntries = new Map<RecordId, SignedEntry>();
    for (const entry of entries) {
      const id = this.#packer.idOf(entry);
      if (!this.set.has(id)) newEntries.set(id, entry);
    }
    return this.#prepareUpdate(newEntries);
  }

  republish(ids: Iterable<RecordId>): Update | undefined {
    if (hasUsedHalfOfLimit(this.log.published(this.#packer.publisher))) return undefined;
    return this.#prepareUpdate(this.set.some([...ids].filter((id) => !this.#republished.has(id))));
  }

  /** Notes that a peer still lacks these entries, so that they may be republished once more: see `Replica.doubt`. */
  doubt(ids: Iterable<RecordId>, places: number): void {
    for (const id of ids) {
      if ((this.#republished.get(id) ?? places) >= places || this.#republishedTwice.has(id))
        continue;
      this.#republished.delete(id);
      this.#republishedTwice.add(id);
    }
  }

  /**
   * Prepares an update of these entries. Throws if this node's log would not begin with the proof of its admission:
   * that is a bug, and every peer would reject the log.
   */
  #prepareUpdate(entries: ReadonlyMap<RecordId, SignedEntry>): Update | undefined {
    const update = this.outgoing.prepare(entries);
    const positions = update === undefined ? [] : (this.outgoing.placesOf(update) ?? []);
    if (findNonMemberLogs(positions, this.log, this.set.ledger.admissions.roots).size === 0)
      return update;
    throw new Error('a member that is no founder publishes the proof of its admission first');
  }

  /** True once a peer has shown entries of this node's own log that this node lacked, which proves a rollback. */
  get isFromPast(): boolean {
    return this.#isRolledBack;
  }

  /** The positions at the start of this node's log that prove its admission. */
  proof(): readonly Place[] {
    const { client } = this.#packer;
    // If a checkpoint has replaced the start of this log, that checkpoint proves the membership instead.
    return this.log.firstClockOf(client) > 0
      ? []
      : leadingMembershipEntries(this.log.of(client), client);
  }

  /**
   * Accepts each position that is next in its log: see `ReplicaContent.take`. `own`: this node prepared the positions.
   * `isTold`: they come from a peer, not from disk.
   */
  accept(places: readonly Place[], own: boolean, isTold: boolean): Accepted {
    const { keep } = this.#packer;
    const { left, ...result } = this.#content.take(places, keep, (position, offer) => {
      this.#trackOwnLog(position, offer, own, isTold);
    });
    if (result.places.length > 0) this.outgoing.settle();
    const refused = refusalForRejected(left);
    return { ...result, ...(refused && { refused }) };
  }

  /**
   * Tracks the positions of this node's own log. If a peer sends a new or conflicting one, this node was rolled back.
   * Its republished entries may then be at positions where peers have other entries, so they may be republished again.
   */
  #trackOwnLog(position: Place, offer: AppendOutcome, isOwn: boolean, isFromPeer: boolean): void {
    if (position.client !== this.#packer.client || offer === 'known' || offer === 'gap') return;
    if (!isOwn || offer === 'taken') {
      this.#isRolledBack ||= isFromPeer && !isOwn;
      this.#republished.clear();
      this.#republishedTwice.clear();
    } else if (this.set.has(position.id)) this.#republished.set(position.id, position.clock);
  }
}

function refusalForRejected(
  rejected: Readonly<Record<PositionRejection, number>>,
): Refusal<PositionRejection> | undefined {
  const { gap, taken, stranger } = rejected;
  if (taken > 0) {
    return refuse(
      'taken',
      `${taken} log positions already hold different entries: their publisher was rolled back. The other entries were accepted; the next sync with the sender fetches the rest.`,
    ).error;
  }
  if (gap > 0) {
    return refuse(
      'gap',
      `${gap} entries depend on earlier ones that have not arrived yet. The other entries were accepted; the next sync with the sender fetches the rest.`,
    ).error;
  }
  if (stranger > 0) {
    return refuse(
      'stranger',
      `${stranger} entries were ignored because their publishers have no proof of membership. The peer that sent them is faulty or compromised.`,
    ).error;
  }
  return undefined;
}
