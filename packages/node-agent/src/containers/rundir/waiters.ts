/**
 * Serves the ADDs that wait for a block. It tells the reducer their number, and wakes one for each free address, the
 * longest waiting first. While any ADD waits, the agent checks ten times a second, so that the plugins need not poll.
 * See core's `claims/messages/tickets.ts`.
 */
import { closeSync, constants, fstatSync, openSync, unlinkSync, writeSync } from 'node:fs';
import { prefixOf } from '@hedgerow/core/address';
import type { AgentFile, Files, RunPlace, SpaceRequest } from '@hedgerow/core/internal/claims';
import {
  countFreeForRequest,
  exclusionsHash,
  type ListedBlockRequest,
  parseTicketName,
  type TicketName,
  wakeupTicketsPath,
} from '@hedgerow/core/internal/claims';
import { takeWaitingVm } from './handover.ts';

/** What `WaitingAdds` needs. */
export interface WaitingAddsContext {
  readonly files: Files;
  readonly place: RunPlace;
  /** Reads a monotonic clock. */
  readonly nowMs: () => number;
  /** Reports the usage of all blocks to the reducer, which compares that usage with the next count of waiting ADDs. */
  readonly reportUsage: () => void;
  /** Passes on a request for space. `count` is the number of ADDs with a ticket for it, if any. */
  readonly onRequest: (request: SpaceRequest & { readonly count?: number }) => void;
}

/** A ticket that the agent has seen. */
interface TrackedTicket {
  readonly ticket: TicketName | undefined;
  /** When the agent first saw the ticket, or last renewed it. The ticket's expiry counts from this time. */
  leaseStartMs: number;
  wokenAtMs: number;
  /** When the agent last repeated this ticket's request for a specific address to the reducer. */
  repeatedAtMs?: number;
  /** The last kind of shortage for which the agent woke this ticket's ADD. */
  shortage?: string;
}

type QueuedTicket = TrackedTicket & { readonly ticket: TicketName };

const checkIntervalMs = 100;
/**
 * The shorter pause before the first check after a block opens. The reducer seeks more space only once it sees that
 * block in use.
 */
const delayAfterOpenMs = 20;
/** A waiter that found nothing when it was woken is woken again after this time, or when a block opens. */
const wakeIntervalMs = 250;
/**
 * The agent removes a ticket after this time, so that the tickets of killed processes stop counting. A pipe with a
 * reader is exempt. An ADD that is still waiting creates its ticket again.
 */
const ticketLifetimeMs = 5_000;

/** Counts and wakes the ADDs that wait for a block in one run directory. */
export class WaitingAdds {
  readonly #context: WaitingAddsContext;
  /** The requests for space that tickets refer to, by name. */
  readonly #requests = new Map<string, SpaceRequest>();
  #tickets = new Map<string, TrackedTicket>();
  #poolStatus: AgentFile['pools'] = {};
  #timer: NodeJS.Timeout | undefined;

  constructor(context: WaitingAddsContext) {
    this.#context = context;
  }

  /**
   * Wakes the waiting ADDs that can get an address, and reports requests for space to the reducer. `newRequests` has the
   * requests that have just arrived. `hasOpened` is true if a block has just opened or closed.
   */
  check(newRequests: readonly ListedBlockRequest[] = [], hasOpened = false): void {
    const { reportUsage, onRequest } = this.#context;
    this.stop();
    for (const { name, ...request } of newRequests) this.#requests.set(name, request);
    // Report the blocks' usage before counting tickets. In the other order, an ADD that finishes in between would count
    // both as waiting and as allocated.
    const needsTicketCount = [...this.#requests.values()].some(({ requested }) => !requested);
    if (hasOpened || needsTicketCount) reportUsage();
    const queues = this.#queues();
    const freshNames = new Set(newRequests.map(({ name }) => name));
    for (const [name, request] of this.#requests) {
      const queue = queues.get(name) ?? [];
      if (queue.length === 0) this.#requests.delete(name);
      // Skip a known request for a specific address: it cannot succeed until a block opens.
      if (request.requested && newRequests.length > 0 && !hasOpened && !freshNames.has(name))
        continue;
      const isStarved = queue.length > 0 && this.#serve(request, queue, hasOpened);
      const shouldReportCount = request.requested === undefined && queue.length > 0;
      if (freshNames.has(name) || (isStarved && (shouldReportCount || this.#isRepeatDue(queue))))
        onRequest(
          shouldReportCount
            ? { ...request, count: queue.length }
            : { ...request, ...takeWaitingVm(this.#context, request) },
        );
    }
    const countDelayMs = hasOpened ? delayAfterOpenMs : checkIntervalMs;
    const pauseMs = needsTicketCount ? countDelayMs : checkIntervalMs * this.#requests.size;
    if (this.#requests.size > 0) this.#timer = setTimeout(() => this.check(), pauseMs).unref();
  }

  /**
   * True if a waiting ADD's request for a specific address should be passed to the reducer again. Repeating every
   * request at every check would take quadratic time.
   */
  #isRepeatDue([first]: readonly QueuedTicket[]): boolean {
    const nowMs = this.#context.nowMs();
    const pauseMs = 2 * checkIntervalMs * this.#requests.size;
    if (first === undefined || nowMs - (first.repeatedAtMs ?? first.leaseStartMs) < pauseMs)
      return false;
    first.repeatedAtMs = nowMs;
    return true;
  }

  /** Serves the waiting ADDs again. Call it after a block has opened or closed. */
  onBlockChange(): void {
    this.check([], true);
  }

  /**
   * Receives the pool entries that were just written to agent.json. If an entry reports that no address is available
   * for a waiting ADD, that ADD is woken, once for each change in the kind of shortage.
   */
  setPoolStatus(pools: AgentFile['pools']): void {
    this.#poolStatus = pools;
    if (!Object.values(pools).some(({ shortage }) => shortage !== undefined)) return;
    for (const [name, request] of this.#requests) {
      const queue = [...this.#tickets.values()].filter(
        (each): each is QueuedTicket => each.ticket?.requestName === name,
      );
      this.#notifyShortage(request, queue);
    }
  }

  /** Wakes every waiter, because pools have changed. */
  wakeAll(): void {
    for (const name of this.#tickets.keys()) this.#wake(name);
  }

  /** Stops the timer. */
  stop(): void {
    clearTimeout(this.#timer);
  }

  /** The tickets of each request, the longest waiting first. */
  #queues(): ReadonlyMap<string, readonly QueuedTicket[]> {
    const { files, place } = this.#context;
    const nowMs = this.#context.nowMs();
    const names = files.readdir(wakeupTicketsPath(place));
    const before = this.#tickets;
    this.#tickets = new Map();
    const queues = new Map<string, QueuedTicket[]>();
    for (const name of typeof names === 'string' ? [] : names) {
      const tracked = before.get(name) ?? {
        ticket: parseTicketName(name),
        leaseStartMs: nowMs,
        wokenAtMs: Number.NEGATIVE_INFINITY,
      };
      const isRequestKnown =
        tracked.ticket !== undefined && this.#requests.has(tracked.ticket.requestName);
      // Expire a ticket early if the agent does not know its request for space, as after a restart. The waiting plugin
      // then repeats the request.
      const isDue =
        nowMs - tracked.leaseStartMs >= (isRequestKnown ? ticketLifetimeMs : wakeIntervalMs);
      const isExpired =
        isDue && !(isRequestKnown && hasReader(`${wakeupTicketsPath(place)}/${name}`));
      if (isDue) tracked.leaseStartMs = nowMs;
      if (isExpired) this.#wake(name, true);
      else this.#tickets.set(name, tracked);
      if (isExpired || tracked.ticket === undefined) continue;
      const queue = queues.get(tracked.ticket.requestName) ?? [];
      queue.push(tracked as QueuedTicket);
      queues.set(tracked.ticket.requestName, queue);
    }
    for (const queue of queues.values()) queue.sort((a, b) => a.ticket.sinceMs - b.ticket.sinceMs);
    return queues;
  }

  /** Wakes one waiting ADD for each free address. Returns true if there are too few addresses for all of them. */
  #serve(request: SpaceRequest, queue: readonly QueuedTicket[], hasOpened: boolean): boolean {
    const { files, place } = this.#context;
    const nowMs = this.#context.nowMs();
    // Allow more time in a long queue, where most ADDs that were woken are still waiting for the CPU.
    const intervalMs = Math.max(wakeIntervalMs, 5 * queue.length);
    let free = countFreeForRequest(files, place, request);
    this.#notifyShortage(request, queue);
    for (const each of queue) {
      if (free <= 0) return true;
      const isDue = hasOpened || nowMs - each.wokenAtMs >= intervalMs;
      if (isDue) each.wokenAtMs = nowMs;
      if (!isDue || this.#wake(each.ticket.name)) free -= 1;
    }
    return false;
  }

  #notifyShortage(
    { pool, excluded = [], requested }: SpaceRequest,
    queue: readonly QueuedTicket[],
  ): void {
    const shortage = this.#poolStatus[pool]?.shortage;
    if (shortage === undefined || requested !== undefined) return;
    if (shortage.wish !== exclusionsHash(excluded.map(prefixOf))) return;
    for (const each of queue) {
      if (each.shortage === shortage.kind || shortage.checkedMs < each.ticket.sinceMs) continue;
      each.shortage = shortage.kind;
      this.#wake(each.ticket.name);
    }
  }

  #wake(name: string, shouldRemove = false): boolean {
    const { files, place } = this.#context;
    const path = `${wakeupTicketsPath(place)}/${name}`;
    const isWoken = wake(path, shouldRemove);
    if (!isWoken) files.unlink(path);
    return isWoken;
  }
}

/** True if the ticket is a pipe that a plugin has open. The check does not wake the plugin. */
function hasReader(path: string): boolean {
  try {
    const fd = openSync(path, constants.O_WRONLY | constants.O_NONBLOCK | constants.O_NOFOLLOW);
    const isPipe = fstatSync(fd).isFIFO();
    closeSync(fd);
    return isPipe;
  } catch {
    return false;
  }
}

/** Writes a byte to a ticket. Returns false if it is gone, or is a pipe whose reader was killed. */
function wake(path: string, shouldRemove: boolean): boolean {
  const { O_WRONLY, O_APPEND, O_NONBLOCK, O_NOFOLLOW } = constants;
  try {
    const fd = openSync(path, O_WRONLY | O_APPEND | O_NONBLOCK | O_NOFOLLOW);
    try {
      // Unlink before waking, so that the waiter finds its ticket gone.
      if (shouldRemove) unlinkSync(path);
      writeSync(fd, '.');
    } finally {
      closeSync(fd);
    }
    return true;
  } catch {
    return false;
  }
}
