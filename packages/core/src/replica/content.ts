// A replica's entries, and the logs that contain them. Only this module decides whether a position continues its log.
// Each replica has its own content, but simulated replicas may share one while they are equal.
import type { Digest } from '../crypto/index.ts';
import type { MemberId } from '../crypto/types.ts';
import type { SignedEntry } from '../entries/index.ts';
import type { ViewChange } from '../ownership/index.ts';
import { isRetiredIn, type Ledger } from './ledger.ts';
import { type AppendOutcome, findNonMemberLogs, Log } from './log.ts';
import type { UpdatePacker } from './outgoing.ts';
import { EntrySet } from './set.ts';
import type { Place } from './types.ts';

/** Why a log position was rejected: see `ReplicaContent.take`. */
export type PositionRejection = 'gap' | 'taken' | 'stranger';

/** The result of `ReplicaContent.take`. */
export interface TakenPositions {
  /** The newly accepted positions, in order. Their entries may already be known from other positions. */
  readonly places: readonly Place[];
  readonly added: readonly SignedEntry[];
  readonly change: ViewChange;
  /** The number of rejected positions, by reason. */
  readonly left: Readonly<Record<PositionRejection, number>>;
}

/** A replica's set of entries, and its logs. */
export interface ReplicaContent {
  readonly set: EntrySet;
  readonly log: Log;
  /**
   * Accepts each position that is next in its log. Skips one whose predecessors are missing (`gap`), that already has
   * another entry (`taken`), or whose publisher is not a member (`stranger`). Skipping one does not affect the others.
   * `onOffer` is called for each member's position, before its entry is added to the set.
   */
  take(
    positions: readonly Place[],
    keep: UpdatePacker['keep'],
    onOffer: (place: Place, offer: AppendOutcome) => void,
  ): TakenPositions;
}

/** The content of one replica. */
export class UnsharedContent implements ReplicaContent {
  set: EntrySet;
  log: Log;

  constructor({ set, log }: Pick<ReplicaContent, 'set' | 'log'>) {
    this.set = set;
    this.log = log;
  }

  /** Creates empty content. It takes ownership of `ledger`, which must be empty. */
  static empty(ledger: Ledger, digest?: Digest): UnsharedContent {
    return new UnsharedContent({ set: new EntrySet(ledger, digest), log: new Log() });
  }

  take(...[positions, keep, onOffer]: Parameters<ReplicaContent['take']>): TakenPositions {
    const { set, log } = this;
    const accepted: Place[] = [];
    const added: SignedEntry[] = [];
    const change = { changed: [], disputes: [] } as {
      [K in keyof ViewChange]: ViewChange[K][number][];
    };
    const rejected = { gap: 0, taken: 0, stranger: 0 };
    const nonMemberLogs = findNonMemberLogs(positions, log, set.ledger.admissions.roots);
    for (const position of positions) {
      if (nonMemberLogs.has(position.client) || isRetiredIn(set.ledger, position.publisher)) {
        rejected.stranger += 1;
        continue;
      }
      const retained = keep(position, log.at(position.client, log.firstClockOf(position.client)));
      const offerOutcome = log.offer(retained);
      if (offerOutcome === 'gap' || offerOutcome === 'taken') rejected[offerOutcome] += 1;
      onOffer(position, offerOutcome);
      if (offerOutcome !== 'new') continue;
      accepted.push(position);
      const effect = set.add(retained, position.entry);
      log.count(position, effect === undefined ? position.publisher : this.#authorOf(position));
      if (effect === undefined) continue;
      added.push(position.entry);
      change.changed.push(...effect.changed);
      change.disputes.push(...effect.disputes);
    }
    return { places: accepted, added, change, left: rejected };
  }

  /**
   * Copies an already accepted log position into `content`. Returns false if it is not the next position of its log
   * there.
   */
  static keep(content: UnsharedContent, position: Place): boolean {
    if (content.log.offer(position) !== 'new') return false;
    const { client, publisher, clock, id, entry } = position;
    const isNew = content.set.add(position, entry) !== undefined;
    content.log.count(
      position,
      isNew ? content.#authorOf({ client, publisher, clock, id, entry }) : publisher,
    );
    return true;
  }

  /**
   * Returns the member whose publishing limit a new entry counts against: the writer if it was ever admitted, and
   * otherwise the publisher. Honest members publish entries that others send them, so always charging the publisher
   * would let a Byzantine writer exhaust their limit.
   */
  #authorOf({ entry: { writer }, publisher }: Place): MemberId {
    return this.set.ledger.admissions.wasAdmitted(writer) ? writer : publisher;
  }
}
