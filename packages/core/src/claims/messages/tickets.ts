/**
 * Tickets: one file in `waiting/` for each ADD that waits for a block. The agent counts them to see the demand, and writes a byte to
 * a ticket to wake its owner. The owner removes its ticket once it has an address, so a woken ADD still counts.
 *
 * Tickets are hints. A waiter also wakes by itself, and one that cannot create a ticket polls.
 */
import { overlaps } from '../../address/index.ts';
import type { RunPlace } from '../layout/paths.ts';
import type { Files } from '../types.ts';
import {
  askForBlock,
  type PoolRequest,
  renewIntervalMs,
  renewRequestMs,
  requestFileName,
} from './blockRequests.ts';

/** The directory of the tickets. Only agents that wake waiters create it. */
export function wakeupTicketsPath(place: RunPlace): string {
  return `${place.boot}/waiting`;
}

/** The fields that a ticket's file name encodes. */
export interface TicketName {
  readonly name: string;
  /** The file name, in `wanted/`, of the block request that the ticket refers to. */
  readonly requestName: string;
  /** When the ADD began to wait, in wall-clock milliseconds. */
  readonly sinceMs: number;
}

const ticketPattern = /^([^@]+)@(\d+)-[0-9a-f]+$/;

/** Parses `<request>@<since>-<id>`. Returns undefined for other names, such as that of a ticket under construction. */
export function parseTicketName(name: string): TicketName | undefined {
  const [, requestName, since] = ticketPattern.exec(name) ?? [];
  return requestName === undefined ? undefined : { name, requestName, sinceMs: Number(since) };
}

/** An open ticket. How to sleep on it depends on the runtime. */
export interface WakeupTicket {
  /** Releases the ticket's descriptor or watch. The ticket's file stays. */
  close(): void;
}

/** The functions that a waiting ADD needs from its JavaScript runtime. */
interface WakeupTicketHost<T extends WakeupTicket> {
  readonly files: Files;
  /** A monotonic clock in milliseconds. */
  nowMs(): number;
  /** Fresh random hex digits. */
  randomId(): string;
  /** Creates and opens a ticket. Returns undefined if that fails. */
  openTicket?(path: string): T | undefined;
}

/** How to sleep after asking for a block. */
interface PendingRequest<T> {
  /** The ticket to sleep on. If it is undefined, nothing will wake the caller, which must poll. */
  readonly ticket: T | undefined;
  /** Milliseconds until the request for a block must be repeated. */
  readonly dueInMs: number;
}

/** Manages the block requests and the ticket of one waiting ADD. */
export class BlockRequester<T extends WakeupTicket> {
  readonly #host: WakeupTicketHost<T>;
  readonly #dueAtMs = new Map<string, number>();
  #id: string | undefined;
  #current: { readonly path: string; readonly ticket: T | undefined } | undefined;

  constructor(host: WakeupTicketHost<T>) {
    this.#host = host;
  }

  /**
   * Asks for a block if that is due. `sinceMs`: when the wait began, by the wall clock; undefined if the caller will not sleep, and
   * so needs no ticket.
   */
  request(place: RunPlace, request: PoolRequest, sinceMs?: number): PendingRequest<T> {
    const { pool, excluded, requested, isFreeOnly } = request;
    const host = this.#host;
    const exclusions = excluded.filter((prefix) => overlaps(prefix, pool.prefix));
    const constraints = { excluded: exclusions, requested, isFreeOnly };
    const name = requestFileName(pool.name, constraints);
    // Create the ticket first, because the request makes the agent count tickets.
    const isNew =
      sinceMs !== undefined && this.#ensureTicket(`${wakeupTicketsPath(place)}/${name}@${sinceMs}`);
    const ticket = this.#current?.ticket;
    const nowMs = host.nowMs();
    let dueAtMs = this.#dueAtMs.get(name) ?? nowMs;
    if (isNew || nowMs >= dueAtMs) {
      askForBlock(host.files, place, pool.name, constraints);
      // The ADD can repeat its block request less often if the agent retries the request itself. The agent can do that
      // only for an ADD that has a ticket.
      const isRetriedByAgent = ticket && (!requested || request.isMoving);
      dueAtMs = nowMs + (isRetriedByAgent ? renewRequestMs : renewIntervalMs(pool));
      this.#dueAtMs.set(name, dueAtMs);
    }
    return { ticket, dueInMs: dueAtMs - nowMs };
  }

  /** Removes the ticket, if there is one. */
  end(): void {
    const current = this.#current;
    this.#current = undefined;
    if (current?.ticket === undefined) return;
    current.ticket.close();
    this.#host.files.unlink(current.path);
  }

  /** Ensures that this request has a ticket. Returns true if it had to create one. */
  #ensureTicket(stem: string): boolean {
    const host = this.#host;
    if (host.openTicket === undefined) return false;
    this.#id ??= host.randomId().slice(0, 12);
    const path = `${stem}-${this.#id}`;
    const current = this.#current;
    if (
      current?.path === path &&
      (current.ticket === undefined || host.files.lstat(path) !== 'ENOENT')
    )
      return false;
    this.end();
    this.#current = { path, ticket: host.openTicket(path) };
    return this.#current.ticket !== undefined;
  }
}
