// The half of a replica that does not depend on its encoding.

import type { Checkpoint, Proposals } from '../checkpoint/index.ts';
import type { MemberId } from '../crypto/types.ts';
import { type RecordId, recordId, type SignedEntry } from '../entries/index.ts';
import type { MemberBody } from '../entries/types.ts';
import type { Fences } from '../fence/index.ts';
import type { Admissions } from '../membership/admissions.ts';
import type { FeatureLevels } from '../membership/levels.ts';
import type { Pins } from '../membership/pins.ts';
import type { Pools } from '../membership/pools.ts';
import type { Rulings } from '../membership/resolutions.ts';
import type { OwnershipView } from '../ownership/index.ts';
import type { RegisterBook } from '../register/types.ts';
import { type Refusal, refuse } from '../result.ts';
import { runToEnd } from '../work.ts';
import { SuccessorContent } from './adopt.ts';
import { type Accepted, ReplicaCore } from './core.ts';
import { defaultDiffBytes, maxLogsPerMember, maxUpdateBytes, maxUpdateEntries } from './limits.ts';
import { logChecksumLength, withoutPartialProof } from './log.ts';
import type { Place, Portion, Received, Replica, Sender, Update, Vector, Volume } from './types.ts';

/** Maximum number of this node's earlier log positions that are resent with an update. Anti-entropy fills larger gaps. */
const maxResentPositions = 64;

/** The base class of both replicas. Subclasses validate updates, and encode updates and vectors. */
export abstract class CoreReplica implements Replica {
  protected readonly core: ReplicaCore;

  protected constructor(core: ReplicaCore) {
    this.core = core;
  }

  static coreOf(replica: Replica): ReplicaCore {
    if (replica instanceof CoreReplica) return replica.core;
    throw new Error('checkpoints need a plain or a Yjs replica');
  }

  /** Makes a replica continue from a checkpoint: see `adoptCheckpoint`. */
  static adopt(
    replica: Replica,
    checkpoint: Checkpoint,
    prepared?: SuccessorContent,
  ): readonly SignedEntry[] {
    const core = CoreReplica.coreOf(replica);
    const successor = prepared ?? runToEnd(SuccessorContent.build(core, checkpoint));
    const { dropped, lost } = ReplicaCore.adopt(core, successor);
    (replica as CoreReplica).dropBodies?.(dropped);
    return lost;
  }

  get checkpoint(): Checkpoint | undefined {
    return this.core.set.ledger.checkpoint;
  }

  get proposals(): Proposals {
    return this.core.set.ledger.proposals;
  }

  get view(): OwnershipView {
    return this.core.set.ledger.view;
  }

  get registers(): RegisterBook {
    return this.core.set.ledger.registers;
  }

  get admissions(): Admissions {
    return this.core.set.ledger.admissions;
  }

  get pools(): Pools {
    return this.core.set.ledger.pools;
  }

  get rulings(): Rulings {
    return this.core.set.ledger.rulings;
  }

  get fences(): Fences {
    return this.core.set.ledger.fences;
  }

  get levels(): FeatureLevels {
    return this.core.set.ledger.levels;
  }

  get pins(): Pins {
    return this.core.set.ledger.pins;
  }

  get members(): ReadonlyMap<MemberId, MemberBody> {
    return this.core.set.roster.lists.members;
  }

  get memberChanges(): number {
    return this.core.set.roster.changeCount();
  }

  get present(): ReadonlyMap<MemberId, MemberBody> {
    return this.core.set.roster.lists.present;
  }

  get zones(): ReadonlyMap<string, number> {
    return this.core.set.roster.lists.zones;
  }

  get size(): number {
    return this.core.set.size;
  }

  has(id: RecordId): boolean {
    return this.core.set.has(id);
  }

  get(id: RecordId): SignedEntry | undefined {
    return this.core.set.get(id);
  }

  recordsBy(writer: MemberId): readonly RecordId[] {
    return this.core.set.recordsBy(writer);
  }

  prepare(entries: readonly SignedEntry[]): Update | undefined {
    return this.core.prepare(entries);
  }

  republish(ids: Iterable<RecordId>): Update | undefined {
    return this.core.republish(ids);
  }

  get isFromPast(): boolean {
    return this.core.isFromPast;
  }

  get ownPlaces(): number {
    return this.core.log.next(this.core.client);
  }

  doubt(ids: Iterable<RecordId>, places: number): void {
    this.core.doubt(ids, places);
  }

  abandon(): void {
    this.core.outgoing.abandon();
  }

  abstract receive(update: Update, sender?: Sender): Received;

  abstract sent(update: Update, since?: number): Update;

  published(member: MemberId): Volume {
    return this.core.log.published(member);
  }

  taken(): ReadonlySet<RecordId> {
    const acceptedIds = new Set<RecordId>();
    for (const { publisher, entry } of this.core.log.missing(new Map())) {
      if (entry.type === 'ownership' && entry.body.owner === publisher)
        acceptedIds.add(recordId(entry.body));
    }
    return acceptedIds;
  }

  proof(): Update | undefined {
    const positions = this.core.proof();
    return positions.length === 0 ? undefined : this.write(positions);
  }

  /** The positions of this node's log from `since` to just before `first`. Empty if there are more than `maxResentPositions`. */
  protected before(first: Pick<Place, 'client' | 'clock'> | undefined, since: number): Place[] {
    const { client, log } = this.core;
    if (first?.client !== client || first.clock - since > maxResentPositions) return [];
    // Return nothing if the log ends before `first`. That happens once a checkpoint has retired this node and removed
    // its log.
    if (log.next(client) < first.clock) return [];
    const positions: Place[] = [];
    for (let clock = Math.max(since, log.firstClockOf(client)); clock < first.clock; clock += 1)
      positions.push(log.at(client, clock) as Place);
    return positions;
  }

  hash(): string {
    return this.core.set.hash();
  }

  mark(): string {
    return this.core.log.mark() + this.hash().slice(logChecksumLength);
  }

  vector(): Vector {
    return this.writeVector(this.core.log.vector());
  }

  diff(vector: Vector, maxBytes?: number): Update | undefined {
    return this.portion(vector, maxBytes)?.update;
  }

  portion(vector: Vector, maxBytes: number = defaultDiffBytes): Portion | undefined {
    const nextClockByLog = this.readVector(vector);
    if (nextClockByLog === undefined) return undefined;
    const { log } = this.core;
    const positionsToSend = this.firstWithin(log.missing(nextClockByLog), maxBytes);
    if (positionsToSend.length === 0) return undefined;
    const more = positionsToSend.length < log.countMissing(nextClockByLog);
    return {
      update: this.write(more ? withoutPartialProof(positionsToSend) : positionsToSend),
      more,
    };
  }

  lacks(vector: Vector): boolean {
    const next = this.readVector(vector);
    return next !== undefined && this.core.log.lacks(next);
  }

  sliceHash(prefix: string): string {
    return this.core.set.sliceHash(prefix);
  }

  ids(prefix: string = ''): readonly RecordId[] {
    return this.core.set.ids(prefix);
  }

  /**
   * The reason to reject a sender's whole update, if any. Only the sender's proof of admission and its own logs are
   * checked. Relayed entries must always be accepted, or replicas would never converge.
   */
  protected faultOf(
    sender: Sender | undefined,
    positions: readonly Place[],
  ): Refusal<'invalid'> | undefined {
    if (sender === undefined) return undefined;
    const { member, introduces } = sender;
    const senderPositions = positions.filter(({ publisher }) => publisher === member);
    if (introduces && this.admissions.isRevoked(member)) {
      return refuse('invalid', 'this member was revoked; nothing was changed').error;
    }
    if (introduces && senderPositions.length < positions.length) {
      const message =
        'a publisher presents entries of other members as its own; nothing was changed';
      return refuse('invalid', message).error;
    }
    if (this.core.log.countWith(member, senderPositions) <= maxLogsPerMember) return undefined;
    const message = `a member started more than ${maxLogsPerMember} logs, but needs only one per state directory; nothing was changed`;
    return refuse('invalid', message).error;
  }

  /** The leading positions that fit into one update. Always at least one, or a large entry could never be sent. */
  protected firstWithin(positions: Iterable<Place>, maxBytes: number): Place[] {
    const byteLimit = Math.min(maxBytes, maxUpdateBytes);
    const first: Place[] = [];
    let bytes = 0;
    for (const position of positions) {
      bytes += this.sizeOf(position);
      if (first.length > 0 && (bytes > byteLimit || first.length === maxUpdateEntries)) break;
      first.push(position);
    }
    return first;
  }

  /** Frees the entry bytes of the log positions that a checkpoint has replaced. */
  protected dropBodies?(positions: readonly Place[]): void;

  /** The most bytes that an accepted log position adds to an update. */
  protected abstract sizeOf(position: Place): number;
  /** Encodes accepted positions as an update for peers. They must be in the order of `Log.missing`. */
  protected abstract write(positions: readonly Place[]): Update;
  protected abstract writeVector(next: ReadonlyMap<number, number>): Vector;
  /** Decodes a peer's vector. Undefined if it is malformed or comes from another kind of replica. */
  protected abstract readVector(vector: Vector): ReadonlyMap<number, number> | undefined;
}

/** The answer when an update was refused whole. */
export function rejectedResult(refused: Refusal<'invalid'>): Received {
  return { added: [], change: { changed: [], disputes: [] }, update: undefined, refused };
}

/** The result of `receive` for a valid update. `update` contains the positions that were new. */
export function acceptedResult(accepted: Accepted, update: Update | undefined): Received {
  const { places: _, ...rest } = accepted;
  return { ...rest, update };
}
