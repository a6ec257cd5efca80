/** The agent's event log. It reports each event once, and keeps the latest entries in memory. */

import type { MemberId } from '@hedgerow/core/internal/crypto';
import type { SignedRecord } from '@hedgerow/core/internal/entries';
import type { Pool } from '@hedgerow/core/internal/pool';
import { RateLimiter } from '@libp2p/utils';
import type { EntryCode, JournalEntry, JournalEvent } from '../../contract/journal.ts';
import type { PeerStatus, Status } from '../../contract/status.ts';
import {
  changesBetween,
  type MemberNameLookup,
  memberIdOf,
  poolEvent,
  transferEvent,
} from './changes.ts';
import { type Condition, conditionsOf } from './conditions.ts';

/** How long the journal waits for a member's name before it uses the id instead. */
const memberNameTimeoutMs = 10_000;

/**
 * Delays events about a member until its name is known, or for `memberNameTimeoutMs`. Other entries about a new member often
 * arrive just before the announcement with its name.
 */
class UnnamedMemberFilter {
  /** Members without a name, and since when. */
  readonly #unnamedSinceMs = new Map<MemberId, number>();

  /** The status without the members whose names are still awaited. `nowMs` is monotonic. */
  withoutUnnamed(status: Status, nowMs: number): Status {
    const unnamed = new Set(status.peers.filter(({ name }) => name === '').map(memberIdOf));
    for (const member of this.#unnamedSinceMs.keys())
      if (!unnamed.has(member)) this.#unnamedSinceMs.delete(member);
    for (const member of unnamed)
      if (!this.#unnamedSinceMs.has(member)) this.#unnamedSinceMs.set(member, nowMs);
    const peers = status.peers.filter(({ member }) => !this.#isAwaited(member, nowMs));
    return { ...status, peers };
  }

  #isAwaited(member: MemberId, nowMs: number): boolean {
    const sinceMs = this.#unnamedSinceMs.get(member);
    return sinceMs !== undefined && nowMs - sinceMs < memberNameTimeoutMs;
  }
}

/** The most entries that the journal keeps in memory. */
const maxEntries = 1000;
/**
 * The most entries of one code per minute. Bursts are common: a joining node receives the cluster's history, and half
 * of the members may become unreachable at once.
 */
const maxEntriesPerCode = 30;
const rateWindowSeconds = 60;

/** Turns changes of the status, new records and changed pools into numbered, rate-limited entries. */
export class Journal {
  readonly #onEntry: (entry: JournalEntry) => void;
  readonly #entries: JournalEntry[] = [];
  readonly #rateLimiter = new RateLimiter({
    points: maxEntriesPerCode,
    duration: rateWindowSeconds,
  });
  /** The current conditions, when each began, and whether it has been logged. */
  readonly #activeConditions = new Map<
    string,
    { condition: Condition; sinceMs: number; isLogged: boolean }
  >();
  readonly #unnamedFilter = new UnnamedMemberFilter();
  /** Records that are not logged yet. Each waits for a `logChanges` at which its owner's name is known. */
  #pendingRecords: readonly { readonly record: SignedRecord; readonly nameOf: MemberNameLookup }[] =
    [];
  readonly #peers = new Map<MemberId, PeerStatus>();
  #lastEntryNumber = 0;
  #previousStatus: Status | undefined;

  /** `onEntry` gets each entry as it is written. */
  constructor(onEntry: (entry: JournalEntry) => void) {
    this.#onEntry = onEntry;
  }

  /** Entries after this number, oldest first. */
  entriesAfter(number: number): readonly JournalEntry[] {
    return this.#entries.filter((entry) => entry.number > number);
  }

  /**
   * Logs what has changed since the last status. `nowMs` is monotonic. If `listedMembers` is given, `status` lists only those
   * peers, and the others count as unchanged.
   */
  logChanges(status: Status, nowMs: number, listedMembers?: ReadonlySet<MemberId>): void {
    const statusWithoutUnnamed = this.#unnamedFilter.withoutUnnamed(status, nowMs);
    const peers = this.#swapPeers(statusWithoutUnnamed, listedMembers);
    const before = this.#previousStatus && { ...this.#previousStatus, peers };
    for (const event of changesBetween(before, statusWithoutUnnamed)) this.write(event);
    this.#previousStatus = statusWithoutUnnamed;
    this.#logRecords(status);
    const conditions = conditionsOf(status);
    for (const [name, condition] of conditions) {
      const activeCondition = this.#activeConditions.get(name) ?? {
        condition,
        sinceMs: nowMs,
        isLogged: false,
      };
      this.#activeConditions.set(name, activeCondition);
      if (activeCondition.isLogged || nowMs - activeCondition.sinceMs < condition.logDelayMs)
        continue;
      activeCondition.isLogged = true;
      this.write(condition.startEvent);
    }
    for (const [name, { condition, isLogged }] of this.#activeConditions) {
      if (conditions.has(name)) continue;
      this.#activeConditions.delete(name);
      if (isLogged && condition.isEnded?.(status) !== false)
        this.write({
          ...condition.startEvent,
          level: 'info',
          message: condition.endMessage,
          isOver: true,
        });
    }
  }

  /** Queues new ownership records for the next `logChanges` to log. */
  queueRecords(records: readonly SignedRecord[], nameOf: MemberNameLookup): void {
    this.#pendingRecords = [
      ...this.#pendingRecords,
      ...records.map((record) => ({ record, nameOf })),
    ];
  }

  /** Logs the new properties of these changed pools. */
  logPools(pools: readonly Pool[]): void {
    for (const pool of pools) this.write(poolEvent(pool));
  }

  /** Stores the peers' new statuses, and returns their previous ones. */
  #swapPeers({ peers }: Status, listedMembers?: ReadonlySet<MemberId>): Status['peers'] {
    const previousPeers = [...(listedMembers ?? this.#peers.keys())].flatMap(
      (each) => this.#peers.get(each) ?? [],
    );
    for (const { member } of previousPeers) this.#peers.delete(member);
    for (const peer of peers) this.#peers.set(peer.member, peer);
    return previousPeers;
  }

  #logRecords({ peers }: Status): void {
    // Return early, because this method runs after every change of the status, and there is rarely a record to log.
    if (this.#pendingRecords.length === 0) return;
    const namedMembers = new Set(this.#previousStatus?.peers.map(({ member }) => member));
    const unnamedMembers = new Set(
      peers.map(({ member }) => member).filter((id) => !namedMembers.has(id)),
    );
    const pending = this.#pendingRecords;
    this.#pendingRecords = pending.filter(({ record }) => unnamedMembers.has(record.body.owner));
    for (const { record, nameOf } of pending) {
      const event = unnamedMembers.has(record.body.owner)
        ? undefined
        : transferEvent(record, nameOf);
      if (event !== undefined) this.write(event);
    }
  }

  /** Adds an entry, within the rate limit of its code. */
  write(event: JournalEvent): void {
    const rateLimitSuffix = this.#applyRateLimit(event.code);
    if (rateLimitSuffix === undefined) return;
    this.#lastEntryNumber += 1;
    const time = new Date().toISOString();
    const entry = {
      number: this.#lastEntryNumber,
      time,
      ...event,
      message: event.message + rateLimitSuffix,
    };
    this.#entries.push(entry);
    if (this.#entries.length > maxEntries) this.#entries.shift();
    this.#onEntry(entry);
  }

  /**
   * Counts an entry against its code's rate limit. Returns a suffix for its message, or undefined if it must be
   * dropped. Alarms are rare, and have no limit.
   */
  #applyRateLimit(code: EntryCode): string | undefined {
    if (code === 'alarm') return '';
    const { consumedPoints } = this.#rateLimiter.penalty(code);
    if (consumedPoints > maxEntriesPerCode) return undefined;
    return consumedPoints < maxEntriesPerCode
      ? ''
      : '. Similar events are suppressed for a minute.';
  }
}
