/**
 * On-demand connections to members that this node does not stay connected to. A message opens one, and it
 * closes when idle.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import type { Message } from '@hedgerow/core/cluster';
import type { MemberId } from '@hedgerow/core/crypto';
import type { Libp2p } from 'libp2p';
import { detach } from '../support/bugs.ts';
import { addressesOf } from './multiaddrs.ts';
import { allowedMs } from './protocols.ts';
import type { Redialer } from './redial.ts';
import type { Traffic } from './traffic.ts';
import type { TransportOptions } from './types.ts';

/** How long a message waits for its connection: enough to dial and to open a session. */
const connectTimeoutMs = allowedMs(9);
/** The limits on queued messages per member, and on members with queued messages. */
const maxMessages = 32;
const maxMembers = 256;

interface Call {
  readonly messages: Message[];
  readonly untilMs: number;
}

/**
 * Queues messages to unconnected members of a large cluster while they are dialled. If the member does not connect in
 * time, its messages are dropped; the reducer resends what matters.
 */
export class Calls {
  readonly #calls = new Map<MemberId, Call>();
  readonly #nowMs: () => number;

  constructor(nowMs: () => number = () => performance.now()) {
    this.#nowMs = nowMs;
  }

  /** Queues a message for a member that is being dialled. False if a limit is reached. */
  hold(to: MemberId, message: Message): boolean {
    const nowMs = this.#nowMs();
    for (const [member, { untilMs }] of this.#calls) {
      if (untilMs > nowMs) break;
      this.#calls.delete(member);
    }
    const known = this.#calls.get(to);
    if (known === undefined && this.#calls.size >= maxMembers) return false;
    const messages = known?.messages ?? [];
    if (messages.length >= maxMessages) return false;
    messages.push(message);
    // Reinsert the member, so that the map stays in order of expiry.
    this.#calls.delete(to);
    this.#calls.set(to, { messages, untilMs: nowMs + connectTimeoutMs });
    return true;
  }

  /** Removes and returns the queued messages of a member that has connected, in order. */
  take(member: MemberId): readonly Message[] {
    const { messages = [], untilMs = 0 } = this.#calls.get(member) ?? {};
    this.#calls.delete(member);
    return untilMs > this.#nowMs() ? messages : [];
  }
}

/**
 * At the limit of on-demand connections, one that has been idle for this many milliseconds may be closed. A peer that
 * answers after that opens a new connection.
 */
const answerMs = 1_000;
/** The longest wait of `reach`. On the slowest link, it covers one dial that waits for a free slot behind another. */
const reachMs = 2 * connectTimeoutMs;
/** How long `reach` waits for retries of a failed on-demand dial, and how often it checks. Milliseconds. */
const [retriesMs, checkMs] = [3_000, 50];

/** The dependencies of `OnDemandConnections`. */
interface OnDemandOptions extends Pick<TransportOptions, 'placesOf'> {
  readonly node: Pick<Libp2p, 'getConnections'>;
  readonly redialer: Pick<Redialer, 'call' | 'keeps' | 'isConnecting'>;
  readonly traffic: Traffic;
  readonly idleMs: number;
  readonly maxOnDemand: number;
  readonly disconnect: (peer: MemberId) => Promise<void>;
}

/** Opens on-demand connections, limits their number, and closes idle ones. */
export class OnDemandConnections {
  readonly #options: OnDemandOptions;
  readonly #calls = new Calls();
  readonly #ending = new Set<MemberId>();
  /** One entry for each query in progress. */
  readonly #queries = new Set<{ readonly member: MemberId }>();
  #timer: NodeJS.Timeout | undefined;

  constructor(options: OnDemandOptions) {
    this.#options = options;
  }

  start(): void {
    const { idleMs } = this.#options;
    this.#timer = setInterval(() => this.#closeIdle(), idleMs / 4).unref();
  }

  stop(): void {
    clearInterval(this.#timer);
  }

  /** Queues the message and dials its recipient. False if the member has no known address or the queue is full. */
  begin(to: MemberId, message: Message): boolean {
    const places = this.#options.placesOf?.(to);
    if (!places?.length || !this.#calls.hold(to, message)) return false;
    this.#options.redialer.call(to, addressesOf(to, places));
    return true;
  }

  /** Dials a member if necessary, and waits until `isOpen` or until the dial has failed. */
  async reach(member: MemberId, isOpen: () => boolean): Promise<void> {
    const { placesOf, redialer } = this.#options;
    const beganMs = performance.now();
    while (!isOpen() || this.#ending.has(member)) {
      const places = placesOf?.(member) ?? [];
      if (places.length === 0 && !redialer.keeps(member)) return;
      // Request the dial in each round, because the redialer drops a target that has waited long for a free slot.
      redialer.call(member, addressesOf(member, places));
      const afterFailureMs = places.length > 0 ? retriesMs : 0;
      const limitMs = redialer.isConnecting(member) ? reachMs : afterFailureMs;
      if (performance.now() - beganMs >= limitMs) return;
      await sleep(checkMs);
    }
  }

  /** Runs a query, during which the connection to the member does not count as idle. */
  keepOpen<T>(member: MemberId, query: () => Promise<T>): Promise<T> {
    const entry = { member };
    this.#queries.add(entry);
    return query().finally(() => this.#queries.delete(entry));
  }

  /** Removes and returns the queued messages of a member that has connected. */
  begun(member: MemberId): readonly Message[] {
    return this.#calls.take(member);
  }

  /**
   * True if one more on-demand connection may open. At the limit, it tries to make room by closing the connection that
   * has been idle longest. A census can therefore reach more members than the limit allows at once.
   */
  freeSlot(): boolean {
    const { maxOnDemand } = this.#options;
    const visited = this.#visited();
    if (visited.length < maxOnDemand) return true;
    // A connection without any traffic yet has just opened, so it does not count as idle.
    const quiet = visited
      .map((peer) => this.#idleMs(peer))
      .map((ms) => (Number.isFinite(ms) ? ms : 0));
    const maxIdleMs = Math.max(...quiet);
    if (maxIdleMs >= answerMs) this.#end(visited[quiet.indexOf(maxIdleMs)] as MemberId);
    return maxIdleMs >= answerMs;
  }

  /** The peers of the on-demand connections that this node dialled, and must therefore close. */
  #visited(): readonly MemberId[] {
    const { node, redialer, placesOf } = this.#options;
    const dialled = node.getConnections().filter(({ direction }) => direction === 'outbound');
    return [...new Set(dialled.map(({ remotePeer }) => remotePeer.toString()))].filter(
      (peer) => !this.#ending.has(peer) && !redialer.keeps(peer) && placesOf?.(peer) !== undefined,
    );
  }

  #idleMs(peer: MemberId): number {
    const isQueried = [...this.#queries].some(({ member }) => member === peer);
    return isQueried ? 0 : this.#options.traffic.idleMs(peer);
  }

  #closeIdle(): void {
    const { idleMs } = this.#options;
    for (const peer of this.#visited()) if (this.#idleMs(peer) >= idleMs) this.#end(peer);
  }

  #end(peer: MemberId): void {
    this.#ending.add(peer);
    detach(this.#options.disconnect(peer).finally(() => this.#ending.delete(peer)));
  }
}
