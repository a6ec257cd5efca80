/** The agent's event log. It reports each event once, and keeps the latest entries in memory. */

import type { MemberId } from '@hedgerow/core/crypto';
import type { SignedRecord } from '@hedgerow/core/entries';
import type { Pool } from '@hedgerow/core/pool';
import { RateLimiter } from '@libp2p/utils';
import type { EntryCode, JournalEntry, News } from '../../contract/journal.ts';
import type { PeerStatus, Status } from '../../contract/status.ts';
import { changesBetween, memberOf, type NameOf, poolNews, spaceNews } from './changes.ts';
import { type Condition, conditionsOf } from './conditions.ts';

/** How long the journal waits for a member's name before it uses the id instead. */
const nameTimeoutMs = 10_000;

/**
 * Delays events about a member until its name is known, or for `patienceMs`. Other entries about a new member often
 * arrive just before the announcement with its name.
 */
class Introductions {
  /** Members without a name, and since when. */
  readonly #nameless = new Map<MemberId, number>();

  /** The status without the members whose names are still awaited. `nowMs` is monotonic. */
  introduced(status: Status, nowMs: number): Status {
    const unnamed = new Set(status.peers.filter(({ name }) => name === '').map(memberOf));
    for (const member of this.#nameless.keys())
      if (!unnamed.has(member)) this.#nameless.delete(member);
    for (const member of unnamed)
      if (!this.#nameless.has(member)) this.#nameless.set(member, nowMs);
    const peers = status.peers.filter(({ member }) => !this.#isAwaited(member, nowMs));
    return { ...status, peers };
  }

  #isAwaited(member: MemberId, nowMs: number): boolean {
    const sinceMs = this.#nameless.get(member);
    return sinceMs !== undefined && nowMs - sinceMs < nameTimeoutMs;
  }
}

/** The most entries that the journal keeps in memory. */
const maxEntries = 1000;
/**
 * The most entries of one code per minute. Bursts are common: a joining node receives the cluster's history, and half
 * of the members may become unreachable at once.
 */
const maxOfCode = 30;
const seconds = 60;

/** Turns changes of the status, new records and changed pools into numbered, rate-limited entries. */
export class Journal {
  readonly #onEntry: (entry: JournalEntry) => void;
  readonly #entries: JournalEntry[] = [];
  readonly #rateLimiter = new RateLimiter({ points: maxOfCode, duration: seconds });
  /** The current conditions, when each began, and whether it has been logged. */
  readonly #lasting = new Map<string, { is: Condition; sinceMs: number; isLogged: boolean }>();
  readonly #introductions = new Introductions();
  /** Records that are not logged yet. Each waits for a `logChanges` at which its owner's name is known. */
  #untold: readonly { readonly record: SignedRecord; readonly nameOf: NameOf }[] = [];
  readonly #peers = new Map<MemberId, PeerStatus>();
  #number = 0;
  #before: Status | undefined;

  /** `onEntry` gets each entry as it is written. */
  constructor(onEntry: (entry: JournalEntry) => void) {
    this.#onEntry = onEntry;
  }

  /** Entries after this number, oldest first. */
  after(number: number): readonly JournalEntry[] {
    return this.#entries.filter((entry) => entry.number > number);
  }

  /**
   * Logs what has changed since the last status. `nowMs` is monotonic. If `among` is given, `status` lists only those
   * peers, and the others count as unchanged.
   */
  logChanges(status: Status, nowMs: number, among?: ReadonlySet<MemberId>): void {
    const introduced = this.#introductions.introduced(status, nowMs);
    const peers = this.#swapPeers(introduced, among);
    const before = this.#before && { ...this.#before, peers };
    for (const news of changesBetween(before, introduced)) this.write(news);
    this.#before = introduced;
    this.#logRecords(status);
    const conditions = conditionsOf(status);
    for (const [name, is] of conditions) {
      const lasting = this.#lasting.get(name) ?? { is, sinceMs: nowMs, isLogged: false };
      this.#lasting.set(name, lasting);
      if (lasting.isLogged || nowMs - lasting.sinceMs < is.logDelayMs) continue;
      lasting.isLogged = true;
      this.write(is.begins);
    }
    for (const [name, { is, isLogged }] of this.#lasting) {
      if (conditions.has(name)) continue;
      this.#lasting.delete(name);
      if (isLogged && is.isEnded?.(status) !== false)
        this.write({ ...is.begins, level: 'info', message: is.ends, isOver: true });
    }
  }

  /** Queues new ownership records for the next `logChanges` to log. */
  records(records: readonly SignedRecord[], nameOf: NameOf): void {
    this.#untold = [...this.#untold, ...records.map((record) => ({ record, nameOf }))];
  }

  /** Logs the new properties of these changed pools. */
  pools(pools: readonly Pool[]): void {
    for (const pool of pools) this.write(poolNews(pool));
  }

  /** Stores the peers' new statuses, and returns their previous ones. */
  #swapPeers({ peers }: Status, among?: ReadonlySet<MemberId>): Status['peers'] {
    const were = [...(among ?? this.#peers.keys())].flatMap((each) => this.#peers.get(each) ?? []);
    for (const { member } of were) this.#peers.delete(member);
    for (const peer of peers) this.#peers.set(peer.member, peer);
    return were;
  }

  #logRecords({ peers }: Status): void {
    // Return early, because this method runs after every change of the status, and there is rarely a record to log.
    if (this.#untold.length === 0) return;
    const introduced = new Set(this.#before?.peers.map(({ member }) => member));
    const awaited = new Set(peers.map(({ member }) => member).filter((id) => !introduced.has(id)));
    const untold = this.#untold;
    this.#untold = untold.filter(({ record }) => awaited.has(record.body.owner));
    for (const { record, nameOf } of untold) {
      const news = awaited.has(record.body.owner) ? undefined : spaceNews(record, nameOf);
      if (news !== undefined) this.write(news);
    }
  }

  /** Adds an entry, within the rate limit of its code. */
  write(news: News): void {
    const more = this.#allowance(news.code);
    if (more === undefined) return;
    this.#number += 1;
    const time = new Date().toISOString();
    const entry = { number: this.#number, time, ...news, message: news.message + more };
    this.#entries.push(entry);
    if (this.#entries.length > maxEntries) this.#entries.shift();
    this.#onEntry(entry);
  }

  /**
   * Counts an entry against its code's rate limit. Returns a suffix for its message, or undefined if it must be
   * dropped. Alarms are rare, and have no limit.
   */
  #allowance(code: EntryCode): string | undefined {
    if (code === 'alarm') return '';
    const { consumedPoints } = this.#rateLimiter.penalty(code);
    if (consumedPoints > maxOfCode) return undefined;
    return consumedPoints < maxOfCode ? '' : '. Similar events are suppressed for a minute.';
  }
}
