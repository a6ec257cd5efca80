// A set of entries and the logs in which they stand. Clock continuity is decided here and only here. A replica has one of its own; simulated
// ones may read one together while they have the same.
import type { Digest } from '../crypto/index.ts';
import type { MemberId } from '../crypto/types.ts';
import type { SignedEntry } from '../entries/index.ts';
import type { ViewChange } from '../ownership/index.ts';
import { isRetiredIn, type Ledger } from './ledger.ts';
import { Log, type Offer, strangers } from './log.ts';
import type { Packer } from './outgoing.ts';
import { EntrySet } from './set.ts';
import type { Place } from './types.ts';

/** Why a place was left out. */
export type LeftOut = 'gap' | 'taken' | 'stranger';

/** What became of places that were offered. */
export interface Taken {
  /** Those that were new, in order: entries new or known. */
  readonly places: readonly Place[];
  readonly added: readonly SignedEntry[];
  readonly change: ViewChange;
  /** How many were left out, and why. */
  readonly left: Readonly<Record<LeftOut, number>>;
}

/** What a replica has. */
export interface Content {
  readonly set: EntrySet;
  readonly log: Log;
  /**
   * Takes what follows in its publisher's log. A place that does not follow ('gap'), whose place has another entry ('taken') or
   * whose log is not that of a member ('stranger') is left out, and the others are not harmed. `offered` hears of each place before its
   * entry is in the set.
   */
  take(
    places: readonly Place[],
    keep: Packer['keep'],
    offered: (place: Place, offer: Offer) => void,
  ): Taken;
}

/** The content of one replica. */
export class OwnContent implements Content {
  set: EntrySet;
  log: Log;

  constructor({ set, log }: Pick<Content, 'set' | 'log'>) {
    this.set = set;
    this.log = log;
  }

  /** Without entries; `ledger` is empty and belongs to it. */
  static empty(ledger: Ledger, digest?: Digest): OwnContent {
    return new OwnContent({ set: new EntrySet(ledger, digest), log: new Log() });
  }

  take(...[places, keep, offered]: Parameters<Content['take']>): Taken {
    const { set, log } = this;
    const fresh: Place[] = [];
    const added: SignedEntry[] = [];
    const change = { changed: [], disputes: [] } as {
      [K in keyof ViewChange]: ViewChange[K][number][];
    };
    const left = { gap: 0, taken: 0, stranger: 0 };
    const unknown = strangers(places, log, set.ledger.admissions.roots);
    for (const place of places) {
      if (unknown.has(place.client) || isRetiredIn(set.ledger, place.publisher)) {
        left.stranger += 1;
        continue;
      }
      const kept = keep(place, log.at(place.client, Log.floorOf(log, place.client)));
      const offer = log.offer(kept);
      if (offer === 'gap' || offer === 'taken') left[offer] += 1;
      offered(place, offer);
      if (offer !== 'new') continue;
      fresh.push(place);
      const effect = set.add(kept, place.entry);
      log.count(place, effect === undefined ? place.publisher : this.#authorOf(place));
      if (effect === undefined) continue;
      added.push(place.entry);
      change.changed.push(...effect.changed);
      change.disputes.push(...effect.disputes);
    }
    return { places: fresh, added, change, left };
  }

  /** Takes over a position that another content has accepted. False if it does not follow in its log here. */
  static keep(content: OwnContent, place: Place): boolean {
    if (content.log.offer(place) !== 'new') return false;
    const { client, publisher, clock, id, entry } = place;
    const isNew = content.set.add(place, entry) !== undefined;
    content.log.count(
      place,
      isNew ? content.#authorOf({ client, publisher, clock, id, entry }) : publisher,
    );
    return true;
  }

  /**
   * On whose account something new goes: on that of the member that wrote it. Honest members publish what others give them, and
   * one that lies could use up their share otherwise.
   */
  #authorOf({ entry: { writer }, publisher }: Place): MemberId {
    return this.set.ledger.admissions.wasAdmitted(writer) ? writer : publisher;
  }
}
