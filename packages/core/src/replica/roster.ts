// The members' latest announcements, and which members have not left or been forgotten. The lists are updated per
// entry, so that frequent joins and departures do not each scan all past members.
import type { MemberId } from '../crypto/types.ts';
import { memberEntryId } from '../entries/idsAndSignatures.ts';
import type { MemberBody, RecordId, SignedEntry } from '../entries/types.ts';
import type { Ledger } from './ledger.ts';

/** The lists behind `Replica.members`, `Replica.present` and `Replica.zones`. */
interface MemberLists {
  readonly members: Map<MemberId, MemberBody>;
  readonly present: Map<MemberId, MemberBody>;
  readonly zones: Map<string, number>;
}

/** The announced members of one replicated set. Any key can sign an announcement, so only admitted keys are listed. */
export class Roster {
  readonly #ledger: Ledger;
  /** The latest announcement of every key, admitted or not. */
  readonly #announced: Map<MemberId, MemberBody>;
  /** The cached lists of members. Undefined when they must be rebuilt. */
  #lists: MemberLists | undefined;
  #changeCount = 0;

  /** `from` is a roster to copy. `ledger` must already have the same entries. */
  constructor(ledger: Ledger, from?: Roster) {
    this.#ledger = ledger;
    this.#announced = new Map(from === undefined ? [] : from.#announced);
  }

  get lists(): MemberLists {
    if (this.#lists !== undefined) return this.#lists;
    this.#lists = { members: new Map(), present: new Map(), zones: new Map() };
    for (const member of this.#announced.keys()) this.#updateLists(member);
    return this.#lists;
  }

  /** A counter that rises whenever the list of members may have changed. */
  changeCount(): number {
    return this.#changeCount;
  }

  /** Updates the lists for a new entry, which the ledger must already have. */
  add(id: RecordId, entry: SignedEntry): void {
    if (['member', 'authorities', 'admission'].includes(entry.type)) this.#changeCount += 1;
    if (entry.type === 'member') this.#addAnnouncement(id, entry.body);
    else if (entry.type === 'register') this.#updateLists(entry.body.owner);
    else if (entry.type === 'authorities') this.#lists = undefined;
    else if (entry.type === 'admission') {
      const { member } = entry.body;
      // If this member has admitted others, their membership may change too, so rebuild the lists.
      if (this.#ledger.admissions.hasAdmitted(member)) this.#lists = undefined;
      this.#updateLists(member);
    }
  }

  /** Keeps the announcement with the highest sequence. After a rollback two can share one; the lower id then wins. */
  #addAnnouncement(id: RecordId, body: MemberBody): void {
    const previous = this.#announced.get(body.member);
    if (previous !== undefined && previous.sequence > body.sequence) return;
    if (previous?.sequence === body.sequence && memberEntryId(previous) < id) return;
    this.#announced.set(body.member, body);
    this.#updateLists(body.member);
  }

  /** Puts one member into the lists that it belongs in now, and takes it out of the others. */
  #updateLists(member: MemberId): void {
    const body = this.#announced.get(member);
    if (body === undefined || this.#lists === undefined) return;
    const { members, present, zones } = this.#lists;
    const { admissions, registers } = this.#ledger;
    if (admissions.wasAdmitted(member)) members.set(member, body);
    else members.delete(member);
    adjustZoneCount(zones, present.get(member), -1);
    if (members.has(member) && !registers.isGone(member)) present.set(member, body);
    else present.delete(member);
    adjustZoneCount(zones, present.get(member), 1);
  }
}

function adjustZoneCount(
  zones: Map<string, number>,
  body: MemberBody | undefined,
  delta: 1 | -1,
): void {
  if (body === undefined || body.zone === '') return;
  const total = (zones.get(body.zone) ?? 0) + delta;
  if (total > 0) zones.set(body.zone, total);
  else zones.delete(body.zone);
}
