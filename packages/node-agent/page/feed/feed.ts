/** The agent's event stream. Each connection begins with the whole history, so a reconnection misses nothing. */

import { covers, enclosingPrefix, formatPrefix, prefixOf } from '@hedgerow/core/address';
import type { MemberId } from '@hedgerow/core/internal/crypto';
import type { JournalEntry } from '../../src/contract/journal.ts';
import type { ReportedUsage } from '../../src/contract/status.ts';
import { History } from '../../src/map/history.ts';
import {
  type Change,
  type HistoryData,
  heartbeatMs,
  keyOf,
  type Snapshot,
  splitKey,
} from '../../src/map/snapshot.ts';
import type { UsageReport } from '../map/reportedUsage.ts';
import { parseReport } from './reports.ts';

/** A recent transfer, and the time until which the map highlights it. */
export type RecentTransfer = Transfer & { readonly untilMs: number };

/** The state of the event stream. `refused`: the agent answers, but does not accept the token in the page's address. */
export type Connection = 'open' | 'lost' | 'refused';

/** How long a transfer is highlighted. */
const highlightMs = 6000;
/** A hidden tab closes its stream after this time, to spare the agent. */
const hiddenTabTimeoutMs = 60_000;
/** A stream that stays open without an event for this long has stalled. */
const stallMs = 3 * heartbeatMs;

/** The cluster's state and history, kept current from the agent's event stream. */
export class Feed {
  #history = new History();
  #entries: JournalEntry[] = [];
  #recentTransfers: readonly RecentTransfer[] = [];
  #usageReports: ReadonlyMap<MemberId, UsageReport> = new Map();
  #clockOffsetMs = 0;
  #source: EventSource | undefined;
  #connection: Connection = 'lost';
  #receivedStartMs = 0;
  #lastEventMs = 0;
  #stallTimer: ReturnType<typeof setTimeout> | undefined;
  #isNotifyScheduled = false;
  readonly #onChange: () => void;

  /** `onChange` is called after something changed, at most once a frame. */
  constructor(onChange: () => void) {
    this.#onChange = onChange;
    this.#open();
    let timer: ReturnType<typeof setTimeout> | undefined;
    document.addEventListener('visibilitychange', () => {
      clearTimeout(timer);
      if (document.hidden) timer = setTimeout(() => this.#close(), hiddenTabTimeoutMs);
      else this.#open();
    });
  }

  get now(): Snapshot {
    return this.#history.now;
  }

  get past(): HistoryData {
    return this.#history.past;
  }

  at(timeMs: number): Snapshot {
    return this.#history.at(timeMs);
  }

  /** The entries of the agent's journal, oldest first. */
  get entries(): readonly JournalEntry[] {
    return this.#entries;
  }

  /** The recent transfers between members. */
  get recentTransfers(): readonly RecentTransfer[] {
    return this.#recentTransfers;
  }

  /** The latest block usage that each other member reported. Each report replaces the Map object. */
  get usageReports(): ReadonlyMap<MemberId, UsageReport> {
    return this.#usageReports;
  }

  get connection(): Connection {
    return this.#connection;
  }

  /** Where the history began when the agent last sent all of it. A restarted agent has none from before its start. */
  get receivedStartMs(): number {
    return this.#receivedStartMs;
  }

  /** The time of the last event on the agent's clock, if the agent has stopped answering since. */
  get staleSinceMs(): number | undefined {
    return this.#connection === 'open' || this.#lastEventMs === 0 ? undefined : this.#lastEventMs;
  }

  /** The current time on the agent's clock. */
  get nowMs(): number {
    return Date.now() + this.#clockOffsetMs;
  }

  #open(): void {
    if (this.#source !== undefined) return;
    const source = new EventSource('v1/history/stream');
    this.#source = source;
    this.#watchForStall();
    source.addEventListener('heartbeat', () => this.#noteEvent());
    const on = <T>(name: string, handle: (payload: T) => void): void => {
      source.addEventListener(name, ({ data }: MessageEvent<string>) => {
        handle(parseReport<T>(data));
        this.#noteEvent();
        this.#scheduleNotify();
      });
    };
    on<HistoryData & { readonly nowMs: number }>('past', (past) => {
      this.#history = new History(past);
      this.#entries = [];
      this.#usageReports = new Map();
      this.#clockOffsetMs = past.nowMs - Date.now();
      this.#receivedStartMs = past.startMs;
      this.#connection = 'open';
    });
    on<Change>('change', (change) => this.#applyChange(change));
    on<JournalEntry>('entry', (entry) => this.#entries.push(entry));
    on<ReportedUsage>('use', ({ member, ageMs, pools }) => {
      this.#usageReports = new Map(this.#usageReports).set(member, {
        atMs: Date.now() - ageMs,
        pools,
      });
    });
    source.addEventListener('error', () => {
      this.#noteLoss();
      // EventSource stops reconnecting after a response that is not a stream, such as a proxy's error page.
      if (source.readyState !== EventSource.CLOSED) return;
      void this.#checkToken();
      setTimeout(() => this.#reopen(), 3000);
    });
  }

  /** EventSource hides the status of a response, so this repeats the request for the page itself. */
  async #checkToken(): Promise<void> {
    const response = await fetch('./').catch(() => undefined);
    if (response?.status !== 403 || this.#connection === 'open') return;
    this.#connection = 'refused';
    this.#scheduleNotify();
  }

  #noteLoss(): void {
    if (this.#connection === 'open') this.#connection = 'lost';
    this.#scheduleNotify();
  }

  #noteEvent(): void {
    this.#lastEventMs = this.nowMs;
    this.#watchForStall();
  }

  /** A frozen agent or a lost network path leaves the stream open, so only its silence shows the fault. */
  #watchForStall(): void {
    clearTimeout(this.#stallTimer);
    this.#stallTimer = setTimeout(() => {
      this.#noteLoss();
      this.#reopen();
    }, stallMs);
  }

  #reopen(): void {
    this.#close();
    if (!document.hidden) this.#open();
  }

  #close(): void {
    clearTimeout(this.#stallTimer);
    this.#source?.close();
    this.#source = undefined;
  }

  #applyChange(change: Change): void {
    const nowMs = Date.now();
    const moves = findTransfers(this.#history.now, change);
    const newTransfers = moves.map((move) => ({ ...move, untilMs: nowMs + highlightMs }));
    this.#recentTransfers = [
      ...this.#recentTransfers.filter(({ untilMs }) => untilMs > nowMs),
      ...newTransfers,
    ];
    this.#history.add(change);
  }

  #scheduleNotify(): void {
    if (this.#isNotifyScheduled) return;
    this.#isNotifyScheduled = true;
    requestAnimationFrame(() => {
      this.#isNotifyScheduled = false;
      this.#onChange();
    });
  }
}

/** Addresses that have another owner now. */
interface Transfer {
  readonly pool: string;
  readonly prefix: string;
  readonly to: MemberId;
}

/** What a change moves from one member to another, starting at `before`. Splitting or merging a prefix is no move. */
export function findTransfers(before: Snapshot, { set, gone }: Change): readonly Transfer[] {
  const removedPieces = (gone.pieces ?? []).map((key) => ({
    ...splitKey(key),
    owner: before.pieces[key]?.owner,
  }));
  return Object.entries(set.pieces ?? {}).flatMap(([key, { owner }]) => {
    const { pool, prefix } = splitKey(key);
    const previousOwner = enclosingOwner(before, pool, prefix);
    const whole = prefixOf(prefix);
    const parts = removedPieces.filter(
      (each) => each.pool === pool && covers(whole, prefixOf(each.prefix)),
    );
    const isSame =
      previousOwner === owner ||
      (previousOwner === undefined && parts.every((part) => part.owner === owner));
    return isSame ? [] : [{ pool, prefix, to: owner }];
  });
}

/** Returns the owner of the piece that contains the whole prefix, if the snapshot has such a piece. */
function enclosingOwner(
  { pieces, pools }: Snapshot,
  pool: string,
  cidr: string,
): MemberId | undefined {
  const prefix = prefixOf(cidr);
  const minLength = prefixOf(pools[pool]?.prefix ?? cidr).length;
  for (let length = prefix.length; length >= minLength; length--) {
    const piece = pieces[keyOf(pool, formatPrefix(enclosingPrefix(prefix, length)))];
    if (piece !== undefined) return piece.owner;
  }
  return undefined;
}
