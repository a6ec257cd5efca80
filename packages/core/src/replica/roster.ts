// What members say of themselves, and which of them have not ended. Kept up entry by entry: members come and go all the
// time, and none of that makes anybody go through all that there ever were.
import type { MemberId } from '../crypto/types.ts';
import { memberEntryId } from '../entries/names.ts';
import type { MemberBody, RecordId, SignedEntry } from '../entries/types.ts';
import type { Ledger } from './ledger.ts';

/** See the fields of `Replica` with these names. */
interface Lists {
  readonly members: Map<MemberId, MemberBody>;
  readonly present: Map<MemberId, MemberBody>;
  readonly zones: Map<string, number>;
}

/** Of one set. Anybody can make keys and speak for them: those that nobody admitted do not count. */
export class Roster {
  readonly #ledger: Ledger;
  /** The latest word of everybody, members or not. */
  readonly #announced: Map<MemberId, MemberBody>;
  /** Undefined when they must be worked out. */
  #lists: Lists | undefined;
  #changes = 0;

  /** `from`: one whose entries `ledger` has as well. */
  constructor(ledger: Ledger, from?: Roster) {
    this.#ledger = ledger;
    this.#announced = new Map(from === undefined ? [] : from.#announced);
  }

  get lists(): Lists {
    if (this.#lists !== undefined) return this.#lists;
    this.#lists = { members: new Map(), present: new Map(), zones: new Map() };
    for (const member of this.#announced.keys()) this.#list(member);
    return this.#lists;
  }

  /** See `Replica.memberChanges`. */
  static changesOf(roster: Roster): number {
    return roster.#changes;
  }

  /** Takes a new entry, after the ledger has. */
  add(id: RecordId, entry: SignedEntry): void {
    if (['member', 'authorities', 'admission'].includes(entry.type)) this.#changes += 1;
    if (entry.type === 'member') this.#announce(id, entry.body);
    else if (entry.type === 'register') this.#list(entry.body.owner);
    else if (entry.type === 'authorities') this.#lists = undefined;
    else if (entry.type === 'admission') {
      const { member } = entry.body;
      // Who admitted nobody changes nobody's standing but its own.
      if (this.#ledger.admissions.hasAdmitted(member)) this.#lists = undefined;
      this.#list(member);
    }
  }

  /** The highest sequence wins. Two with one sequence mean a restored member: the lower id wins everywhere. */
  #announce(id: RecordId, body: MemberBody): void {
    const known = this.#announced.get(body.member);
    if (known !== undefined && known.sequence > body.sequence) return;
    if (known?.sequence === body.sequence && memberEntryId(known) < id) return;
    this.#announced.set(body.member, body);
    this.#list(body.member);
  }

  /** Puts one member into the lists that it belongs in now, and takes it out of the others. */
  #list(member: MemberId): void {
    const body = this.#announced.get(member);
    if (body === undefined || this.#lists === undefined) return;
    const { members, present, zones } = this.#lists;
    const { admissions, registers } = this.#ledger;
    if (admissions.wasAdmitted(member)) members.set(member, body);
    else members.delete(member);
    count(zones, present.get(member), -1);
    if (members.has(member) && !registers.isGone(member)) present.set(member, body);
    else present.delete(member);
    count(zones, present.get(member), 1);
  }
}

function count(zones: Map<string, number>, body: MemberBody | undefined, by: 1 | -1): void {
  if (body === undefined || body.zone === '') return;
  const now = (zones.get(body.zone) ?? 0) + by;
  if (now > 0) zones.set(body.zone, now);
  else zones.delete(body.zone);
}
