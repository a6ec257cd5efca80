// Each publisher's log of entries. A position keeps the first entry that it gets, and a log has no gaps. Replicas with
// equal logs have equal sets, but equal sets can come from different logs.
import type { LogCut } from '../checkpoint/index.ts';
import type { MemberId } from '../crypto/types.ts';
import type { MembershipEntry, SignedEntry } from '../entries/index.ts';
import { provesAdmission, type TrustRoots } from '../membership/admissions.ts';
import { appendItem } from '../shortLists.ts';
import type { Place, Volume } from './types.ts';

/** One log. Copies may share `positions` and append to it, so only the clocks below `length` belong to this log. */
interface PublisherLog {
  positions: readonly Place[];
  length: number;
  /** The clock of `places[0]`. A checkpoint has replaced the positions before it. */
  readonly firstClock: number;
  readonly publisher: MemberId;
}

/** The result of `Log.offer`. `gap`: earlier positions are missing. `taken`: the position has another entry. */
export type AppendOutcome = 'new' | 'known' | 'gap' | 'taken';

/** The length of the checksum that `Log.mark` returns, in hex digits. */
export const logChecksumLength = 16;

/** The logs of all publishers. */
export class Log {
  readonly #logs = new Map<number, PublisherLog>();
  readonly #volumes = new Map<MemberId, Volume>();
  /** The number of logs of each publisher. */
  readonly #logCounts = new Map<MemberId, number>();
  /** Two order-independent checksums of all filled log positions, which the method `mark` combines. */
  #checksums: readonly [number, number] = [0, 0];
  #size = 0;
  /** Cache of `vector()`, cleared when a position is added. */
  #vector: ReadonlyMap<number, number> | undefined;

  /** Creates an independent copy in O(publishers) time. The copy shares the position objects with the original. */
  static copy(other: Log): Log {
    const log = new Log();
    for (const [client, run] of other.#logs) log.#logs.set(client, { ...run });
    for (const [publisher, volume] of other.#volumes) log.#volumes.set(publisher, volume);
    for (const [publisher, count] of other.#logCounts) log.#logCounts.set(publisher, count);
    log.#checksums = other.#checksums;
    log.#size = other.#size;
    return log;
  }

  /** Creates empty logs, each of which starts at the first clock that a checkpoint does not cover. */
  static startingAt(cuts: readonly LogCut[]): Log {
    const log = new Log();
    for (const { client, publisher, next } of cuts) {
      log.#logs.set(client, { positions: [], length: next, firstClock: next, publisher });
      log.#logCounts.set(publisher, (log.#logCounts.get(publisher) ?? 0) + 1);
    }
    return log;
  }

  /** The number of positions in a `Log`, which holds the logs of all publishers. */
  size(): number {
    return this.#size;
  }

  /** The first clock that no checkpoint has replaced. */
  firstClockOf(client: number): number {
    return this.#logs.get(client)?.firstClock ?? 0;
  }

  publisherOf(client: number): MemberId | undefined {
    return this.#logs.get(client)?.publisher;
  }

  /** Returns the first missing clock of the log `client`, or 0 if that log is unknown. */
  next(client: number): number {
    return this.#logs.get(client)?.length ?? 0;
  }

  /** Appends a position if it is next in its log, and returns `new`. Any other result changes nothing. */
  offer(place: Place): AppendOutcome {
    const { client, publisher } = place;
    const publisherLog = this.#logs.get(client) ?? {
      positions: [],
      length: 0,
      firstClock: 0,
      publisher,
    };
    if (place.clock < publisherLog.firstClock) return 'known';
    if (place.clock > publisherLog.length) return 'gap';
    if (place.clock < publisherLog.length) {
      return publisherLog.positions[place.clock - publisherLog.firstClock]?.id === place.id
        ? 'known'
        : 'taken';
    }
    const storedCount = publisherLog.length - publisherLog.firstClock;
    if (publisherLog.positions.length > storedCount)
      publisherLog.positions = publisherLog.positions.slice(0, storedCount);
    this.#size += 1;
    this.#vector = undefined;
    publisherLog.positions = appendItem(publisherLog.positions, place);
    publisherLog.length += 1;
    this.#logs.set(place.client, publisherLog);
    const [one, other] = this.#checksums;
    this.#checksums = [
      (one + positionHash(place, 0x9e3779b1)) >>> 0,
      (other + positionHash(place, 0x85ebca77)) >>> 0,
    ];
    return 'new';
  }

  /**
   * Counts a new position against the publishing limit of `author`. If the position starts a log, also increments its
   * publisher's number of logs.
   */
  count({ publisher, clock, bytes = 0 }: Place, author: MemberId): void {
    if (clock === 0) this.#logCounts.set(publisher, (this.#logCounts.get(publisher) ?? 0) + 1);
    const previousVolume = this.published(author);
    this.#volumes.set(author, {
      entries: previousVolume.entries + 1,
      bytes: previousVolume.bytes + bytes,
    });
  }

  /** The entries and bytes that count against a member's publishing limit. */
  published(publisher: MemberId): Volume {
    return this.#volumes.get(publisher) ?? { entries: 0, bytes: 0 };
  }

  /** How many logs a publisher would have after adding these positions of its own. Returns 0 if they start no new log. */
  countWith(publisher: MemberId, places: readonly Place[]): number {
    const newClients = new Set(
      places.map(({ client }) => client).filter((each) => this.next(each) === 0),
    );
    return newClients.size === 0 ? 0 : (this.#logCounts.get(publisher) ?? 0) + newClients.size;
  }

  /** The position of a log at this clock, or undefined if it is missing. */
  at(client: number, clock: number): Place | undefined {
    const run = this.#logs.get(client);
    return run !== undefined && clock < run.length
      ? run.positions[clock - run.firstClock]
      : undefined;
  }

  /** Yields the stored positions of one log in order, up to but excluding the clock `end`. */
  *of(client: number, end: number = Number.POSITIVE_INFINITY): Generator<Place> {
    const { positions = [], length = 0, firstClock = 0 } = this.#logs.get(client) ?? {};
    for (let clock = firstClock; clock < Math.min(length, end); clock += 1)
      yield positions[clock - firstClock] as Place;
  }

  /**
   * A checksum of which positions are filled, regardless of their entries. Not cryptographic: a collision gains
   * nothing.
   */
  mark(): string {
    return this.#checksums
      .map((each) => each.toString(16).padStart(logChecksumLength / 2, '0'))
      .join('');
  }

  /** For each publisher the first missing clock, as it is now. */
  vector(): ReadonlyMap<number, number> {
    this.#vector ??= new Map(Array.from(this.#logs, ([client, run]) => [client, run.length]));
    return this.#vector;
  }

  /**
   * Yields the positions that a peer with this vector lacks. They are in Yjs order: by descending client id, then by
   * clock.
   */
  *missing(vector: ReadonlyMap<number, number>): Generator<Place> {
    const longerLogs: [number, PublisherLog][] = [];
    for (const each of this.#logs)
      if (each[1].length > (vector.get(each[0]) ?? 0)) longerLogs.push(each);
    longerLogs.sort(([one], [other]) => other - one);
    for (const [client, { positions, length, firstClock }] of longerLogs) {
      for (let clock = Math.max(firstClock, vector.get(client) ?? 0); clock < length; clock += 1) {
        yield positions[clock - firstClock] as Place;
      }
    }
  }

  /** The number of positions that a peer with this vector lacks. */
  countMissing(vector: ReadonlyMap<number, number>): number {
    let count = 0;
    for (const [client, { length, firstClock }] of this.#logs) {
      count += Math.max(0, length - Math.max(firstClock, vector.get(client) ?? 0));
    }
    return count;
  }

  /** True if a peer with this vector has a position that these logs lack. */
  lacks(vector: ReadonlyMap<number, number>): boolean {
    for (const [client, next] of vector) if (next > this.next(client)) return true;
    return false;
  }
}

/** A 32-bit hash of a position's clock and all 53 bits of its client id. */
function positionHash({ client, clock }: Place, salt: number): number {
  let hash = salt;
  for (const part of [client, client / 2 ** 32, clock]) {
    hash = Math.imul(hash ^ (part >>> 0), 0x2c1b3c6d);
    hash ^= hash >>> 15;
  }
  return Math.imul(hash, 0x297a2d39) >>> 0;
}

// A founder's log is always accepted. Any other log must begin with entries that prove its publisher's admission from
// the genesis alone. The check uses nothing else that a replica knows, so all replicas accept the same logs, in any
// order of arrival.

/** Maximum entries in a proof of admission: votes for authorities, the sponsor's admission and the publisher's own. */
const maxProofEntries = 64;

/** True for entries that say who is a member. */
function isMembershipEntry(entry: SignedEntry): entry is MembershipEntry {
  const { type } = entry;
  return type === 'admission' || type === 'revocation' || type === 'authorities';
}

/** The client ids of the logs that these positions would start without a proof of the publisher's admission. */
export function findNonMemberLogs(
  positions: readonly Place[],
  log: Log,
  roots: TrustRoots,
): ReadonlySet<number> {
  const nonMemberLogs = new Set<number>();
  for (const [at, { client, clock, publisher }] of positions.entries()) {
    if (clock > 0 || log.next(client) > 0) continue;
    const leadingPositions = leadingMembershipEntries(
      positions.slice(at, at + maxProofEntries),
      client,
    );
    const proof = leadingPositions.map(({ entry }) => entry).filter(isMembershipEntry);
    if (!provesAdmission(roots, publisher, proof)) nonMemberLogs.add(client);
  }
  return nonMemberLogs;
}

/** Trims a partial update so that it does not end inside a log's proof of admission, which must arrive whole. */
export function withoutPartialProof(part: readonly Place[]): readonly Place[] {
  const last = part.at(-1);
  if (last === undefined || last.clock >= maxProofEntries || !isMembershipEntry(last.entry))
    return part;
  const first = part.length - 1 - last.clock;
  return first > 0 && part[first]?.client === last.client ? part.slice(0, first) : part;
}

/** The membership entries at the start of a log. */
export function leadingMembershipEntries(
  positions: Iterable<Place>,
  client: number,
): readonly Place[] {
  const head: Place[] = [];
  for (const position of positions) {
    if (position.client !== client || !isMembershipEntry(position.entry)) break;
    head.push(position);
  }
  return head;
}
