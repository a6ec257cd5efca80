// What both replicas are: a set of entries, a log of places for each publisher, and what we publish ourselves.
// It takes places that passed a gate and knows no encoding.
import type { Checkpoint } from '../checkpoint/index.ts';
import type { Digest } from '../crypto/index.ts';
import type { RecordId, SignedEntry } from '../entries/index.ts';
import { type Refusal, refuse } from '../result.ts';
import { cutAt, lostEntries } from './adopt.ts';
import { type Content, type LeftOut, OwnContent, type Taken } from './content.ts';
import type { Ledger } from './ledger.ts';
import { isHalfFull } from './limits.ts';
import { headOf, Log, type Offer, strangers } from './log.ts';
import { Outgoing, type Packer } from './outgoing.ts';
import { EntrySet } from './set.ts';
import type { Place, Update } from './types.ts';

/** What became of places. */
export interface Accepted extends Omit<Taken, 'left'> {
  readonly refused?: Refusal<LeftOut>;
}

/** What a restart reads. */
export type Stored = Pick<Content, 'set' | 'log'>;

/** The state of a replica. */
export class ReplicaCore {
  readonly outgoing: Outgoing;
  readonly #content: Content;
  readonly #packer: Packer;
  #isFromPast = false;
  /** Published again by us and, as far as we know, at places that hold: at which clock. */
  readonly #again: Map<RecordId, number>;
  /** Those that a peer lacked all the same. Each is believed once: one that lies could else have all entries published without end. */
  readonly #doubted: Set<RecordId>;

  constructor(packer: Packer, content: Content, from?: ReplicaCore) {
    this.#packer = packer;
    this.#content = content;
    this.outgoing =
      from === undefined ? new Outgoing(packer, content) : Outgoing.copy(from.outgoing, content);
    this.#again = new Map(from === undefined ? [] : from.#again);
    this.#doubted = new Set(from === undefined ? [] : from.#doubted);
  }

  /** One without entries; `ledger` is empty and belongs to it. */
  static empty(packer: Packer, ledger: Ledger, digest?: Digest): ReplicaCore {
    return new ReplicaCore(packer, OwnContent.empty(ledger, digest));
  }

  get set(): EntrySet {
    return this.#content.set;
  }

  get log(): Log {
    return this.#content.log;
  }

  /** An independent copy; `ledger` is new and gets all entries. */
  copy(ledger: Ledger): ReplicaCore {
    const stored = { set: EntrySet.copy(this.set, ledger), log: Log.copy(this.log) };
    return new ReplicaCore(this.#packer, new OwnContent(stored), this);
  }

  /** What it has now, without its ledger, which goes on changing. O(members and publishers). */
  stored(): Stored {
    return { set: EntrySet.sharing(this.set, this.set.ledger), log: Log.copy(this.log) };
  }

  /** What a restart makes of this: nothing is under way. `ledger` has its entries. */
  reopened({ set, log }: Stored, ledger: Ledger): ReplicaCore {
    const stored = { set: EntrySet.sharing(set, ledger), log: Log.copy(log) };
    return new ReplicaCore(this.#packer, new OwnContent(stored));
  }

  /** Continues from a checkpoint: see `adoptCheckpoint`. */
  static adopt(
    core: ReplicaCore,
    checkpoint: Checkpoint,
  ): { dropped: readonly Place[]; lost: readonly SignedEntry[] } {
    const content = core.#content;
    if (!(content instanceof OwnContent)) throw new Error('shared replicas take no checkpoints');
    const after = cutAt(content, checkpoint);
    const lost = lostEntries(content, after);
    const published = content.log.next(core.client);
    core.#isFromPast ||= published > 0 && after.content.log.next(core.client) > published;
    content.set = after.content.set;
    content.log = after.content.log;
    core.#again.clear();
    core.#doubted.clear();
    return { dropped: after.dropped, lost };
  }

  /** The client of our own log. */
  get client(): number {
    return this.#packer.client;
  }

  prepare(entries: readonly SignedEntry[]): Update | undefined {
    const fresh = new Map<RecordId, SignedEntry>();
    for (const entry of entries) {
      const id = this.#packer.idOf(entry);
      if (!this.set.has(id)) fresh.set(id, entry);
    }
    return this.#placed(fresh);
  }

  republish(ids: Iterable<RecordId>): Update | undefined {
    if (isHalfFull(this.log.published(this.#packer.publisher))) return undefined;
    return this.#placed(this.set.some([...ids].filter((id) => !this.#again.has(id))));
  }

  /** See `Replica.doubt`. */
  doubt(ids: Iterable<RecordId>, places: number): void {
    for (const id of ids) {
      if ((this.#again.get(id) ?? places) >= places || this.#doubted.has(id)) continue;
      this.#again.delete(id);
      this.#doubted.add(id);
    }
  }

  /** Nobody takes a log that does not begin with the proof of its publisher: to begin it otherwise is our own bug. */
  #placed(entries: ReadonlyMap<RecordId, SignedEntry>): Update | undefined {
    const update = this.outgoing.prepare(entries);
    const places = update === undefined ? [] : (this.outgoing.placesOf(update) ?? []);
    if (strangers(places, this.log, this.set.ledger.admissions.roots).size === 0) return update;
    throw new Error('a member that is no founder publishes the proof of its admission first');
  }

  /** See `Replica.isFromPast`. */
  get isFromPast(): boolean {
    return this.#isFromPast;
  }

  /** See `Replica.proof`. */
  proof(): readonly Place[] {
    const { client } = this.#packer;
    // After the cut, the checkpoint proves the membership.
    return Log.floorOf(this.log, client) > 0 ? [] : headOf(this.log.of(client), client);
  }

  /** See `Content.take`. `own`: prepared here. `isTold`: by a peer, and not by our own disk. */
  accept(places: readonly Place[], own: boolean, isTold: boolean): Accepted {
    const { keep } = this.#packer;
    const { left, ...taken } = this.#content.take(places, keep, (place, offer) => {
      this.#watchOwn(place, offer, own, isTold);
    });
    if (taken.places.length > 0) this.outgoing.settle();
    const refused = refusal(left);
    return { ...taken, ...(refused && { refused }) };
  }

  /**
   * Our own client in what others send, new or contradicting, proves that our log was rolled back: then what was
   * published again may stand at places that others know otherwise, and may be published once more.
   */
  #watchOwn(place: Place, offer: Offer, own: boolean, isTold: boolean): void {
    if (place.client !== this.#packer.client || offer === 'known' || offer === 'gap') return;
    if (!own || offer === 'taken') {
      this.#isFromPast ||= isTold && !own;
      this.#again.clear();
      this.#doubted.clear();
    } else if (this.set.has(place.id)) this.#again.set(place.id, place.clock);
  }
}

function refusal(left: Readonly<Record<LeftOut, number>>): Refusal<LeftOut> | undefined {
  const { gap, taken, stranger } = left;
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
