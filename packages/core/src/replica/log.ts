// Who published what at which place. First come stays: a place never changes its entry, and a log has no
// holes. Two replicas whose logs agree on every place have the same set; the reverse need not hold.
import type { LogCut } from '../checkpoint/index.ts';
import type { MemberId } from '../crypto/types.ts';
import type { MembershipEntry, SignedEntry } from '../entries/index.ts';
import { provesAdmission, type TrustRoots } from '../membership/admissions.ts';
import { appended } from '../shortLists.ts';
import type { Place, Volume } from './types.ts';

/** A publisher's places. The list may be shared with copies that go on; only `length` of it are ours. */
interface Run {
  places: readonly Place[];
  length: number;
  /** The clock of `places[0]`. A checkpoint has replaced the positions before it. */
  readonly floor: number;
  readonly publisher: MemberId;
}

/** What offering a place came to. */
export type Offer = 'new' | 'known' | 'gap' | 'taken';

/** Hex digits of `Log.mark`. */
export const logMarkLength = 16;

/** The logs of all publishers. */
export class Log {
  readonly #runs = new Map<number, Run>();
  readonly #volumes = new Map<MemberId, Volume>();
  /** How many logs each has. */
  readonly #counts = new Map<MemberId, number>();
  /** Sums over all places, in whatever order they came. */
  #marks: readonly [number, number] = [0, 0];
  #size = 0;
  /** Made when asked for, dropped when a place is added. */
  #vector: ReadonlyMap<number, number> | undefined;

  /** An independent log with the same places. O(publishers): the places themselves are shared. */
  static copy(other: Log): Log {
    const log = new Log();
    for (const [client, run] of other.#runs) log.#runs.set(client, { ...run });
    for (const [publisher, volume] of other.#volumes) log.#volumes.set(publisher, volume);
    for (const [publisher, count] of other.#counts) log.#counts.set(publisher, count);
    log.#marks = other.#marks;
    log.#size = other.#size;
    return log;
  }

  /** Logs without positions, which continue after these cuts. */
  static startingAt(cuts: readonly LogCut[]): Log {
    const log = new Log();
    for (const { client, publisher, next } of cuts) {
      log.#runs.set(client, { places: [], length: next, floor: next, publisher });
      log.#counts.set(publisher, (log.#counts.get(publisher) ?? 0) + 1);
    }
    return log;
  }

  /** How many positions it holds. Static like the next two, because the type of an instance is released and must not grow. */
  static sizeOf(log: Log): number {
    return log.#size;
  }

  /** The first clock that no checkpoint has replaced. */
  static floorOf(log: Log, client: number): number {
    return log.#runs.get(client)?.floor ?? 0;
  }

  static publisherOf(log: Log, client: number): MemberId | undefined {
    return log.#runs.get(client)?.publisher;
  }

  /** The first clock of this publisher that is missing: 0 for an unknown one. */
  next(client: number): number {
    return this.#runs.get(client)?.length ?? 0;
  }

  /** Appends a place that follows, and says so ('new'); leaves everything as it is otherwise. */
  offer(place: Place): Offer {
    const { client, publisher } = place;
    const run = this.#runs.get(client) ?? { places: [], length: 0, floor: 0, publisher };
    if (place.clock < run.floor) return 'known';
    if (place.clock > run.length) return 'gap';
    if (place.clock < run.length) {
      return run.places[place.clock - run.floor]?.id === place.id ? 'known' : 'taken';
    }
    const held = run.length - run.floor;
    if (run.places.length > held) run.places = run.places.slice(0, held);
    this.#size += 1;
    this.#vector = undefined;
    run.places = appended(run.places, place);
    run.length += 1;
    this.#runs.set(place.client, run);
    const [one, other] = this.#marks;
    this.#marks = [
      (one + markOf(place, 0x9e3779b1)) >>> 0,
      (other + markOf(place, 0x85ebca77)) >>> 0,
    ];
    return 'new';
  }

  /** Counts a place that was new, on the account of `author`. */
  count({ publisher, clock, bytes = 0 }: Place, author: MemberId): void {
    if (clock === 0) this.#counts.set(publisher, (this.#counts.get(publisher) ?? 0) + 1);
    const before = this.published(author);
    this.#volumes.set(author, {
      entries: before.entries + 1,
      bytes: before.bytes + bytes,
    });
  }

  /** See `Replica.published`. */
  published(publisher: MemberId): Volume {
    return this.#volumes.get(publisher) ?? { entries: 0, bytes: 0 };
  }

  /** How many logs a publisher would have with these places of its own; 0 when they begin none. */
  countWith(publisher: MemberId, places: readonly Place[]): number {
    const fresh = new Set(
      places.map(({ client }) => client).filter((each) => this.next(each) === 0),
    );
    return fresh.size === 0 ? 0 : (this.#counts.get(publisher) ?? 0) + fresh.size;
  }

  /** The place at this clock; undefined for one that is missing. */
  at(client: number, clock: number): Place | undefined {
    const run = this.#runs.get(client);
    return run !== undefined && clock < run.length ? run.places[clock - run.floor] : undefined;
  }

  /** The places that it holds of one publisher, in order, before the clock `end`. */
  *of(client: number, end: number = Number.POSITIVE_INFINITY): Generator<Place> {
    const { places = [], length = 0, floor = 0 } = this.#runs.get(client) ?? {};
    for (let clock = floor; clock < Math.min(length, end); clock += 1)
      yield places[clock - floor] as Place;
  }

  /** Tells logs apart that have other places, whatever stands there. It is no secret how: who makes two look equal gains nothing. */
  mark(): string {
    return this.#marks.map((each) => each.toString(16).padStart(logMarkLength / 2, '0')).join('');
  }

  /** For each publisher the first missing clock, as it is now. */
  vector(): ReadonlyMap<number, number> {
    this.#vector ??= new Map(Array.from(this.#runs, ([client, run]) => [client, run.length]));
    return this.#vector;
  }

  /** Places at or after a vector: publishers from high to low as Yjs writes them, clocks in order. */
  *missing(vector: ReadonlyMap<number, number>): Generator<Place> {
    const behind: [number, Run][] = [];
    for (const each of this.#runs)
      if (each[1].length > (vector.get(each[0]) ?? 0)) behind.push(each);
    behind.sort(([one], [other]) => other - one);
    for (const [client, { places, length, floor }] of behind) {
      for (let clock = Math.max(floor, vector.get(client) ?? 0); clock < length; clock += 1) {
        yield places[clock - floor] as Place;
      }
    }
  }

  /** How many places are at or after a vector. */
  countMissing(vector: ReadonlyMap<number, number>): number {
    let count = 0;
    for (const [client, { length, floor }] of this.#runs) {
      count += Math.max(0, length - Math.max(floor, vector.get(client) ?? 0));
    }
    return count;
  }

  /** True when the vector names a place that is missing here. */
  lacks(vector: ReadonlyMap<number, number>): boolean {
    for (const [client, next] of vector) if (next > this.next(client)) return true;
    return false;
  }
}

/** 32 bits that hang on all bits of a place: the client has 53. */
function markOf({ client, clock }: Place, salt: number): number {
  let mark = salt;
  for (const part of [client, client / 2 ** 32, clock]) {
    mark = Math.imul(mark ^ (part >>> 0), 0x2c1b3c6d);
    mark ^= mark >>> 15;
  }
  return Math.imul(mark, 0x297a2d39) >>> 0;
}

// Whose logs are taken. The log of a founder always; of anybody else when it begins with what shows, to who has only the
// genesis, that its publisher was admitted. That depends on the log alone, and not on what a replica happens to
// know: so all replicas take the same logs, whatever came first.

/** Most entries that a proof is looked for in: votes for authorities, a sponsor's admission, the own one. */
const maxProof = 64;

/** True for entries that say who is a member. */
function isMembership(entry: SignedEntry): entry is MembershipEntry {
  const { type } = entry;
  return type === 'admission' || type === 'revocation' || type === 'authorities';
}

/** Clients whose logs would begin with these places, and do not show that their publishers are members. */
export function strangers(
  places: readonly Place[],
  log: Log,
  roots: TrustRoots,
): ReadonlySet<number> {
  const found = new Set<number>();
  for (const [at, { client, clock, publisher }] of places.entries()) {
    if (clock > 0 || log.next(client) > 0) continue;
    const head = headOf(places.slice(at, at + maxProof), client);
    const proof = head.map(({ entry }) => entry).filter(isMembership);
    if (!provesAdmission(roots, publisher, proof)) found.add(client);
  }
  return found;
}

/** The places that a part of an answer may hold: it does not end within the proof that a log begins with. */
export function withoutCutProof(part: readonly Place[]): readonly Place[] {
  const last = part.at(-1);
  if (last === undefined || last.clock >= maxProof || !isMembership(last.entry)) return part;
  const first = part.length - 1 - last.clock;
  return first > 0 && part[first]?.client === last.client ? part.slice(0, first) : part;
}

/** What a log begins with that says who is a member. */
export function headOf(places: Iterable<Place>, client: number): readonly Place[] {
  const head: Place[] = [];
  for (const place of places) {
    if (place.client !== client || !isMembership(place.entry)) break;
    head.push(place);
  }
  return head;
}
