/**
 * On-demand connections to members that this node does not stay connected to. A message opens one, and it
 * closes when idle.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import type { Message } from '@hedgerow/core/internal/cluster';
import type { MemberId } from '@hedgerow/core/internal/crypto';
import type { Libp2p } from 'libp2p';
import { detach } from '../../support/bugs.ts';
import { addressesOf } from './multiaddrs.ts';
import { roundTripsTimeoutMs } from './protocols.ts';
import type { Redialer } from './redial.ts';
import type { TrafficCounters } from './traffic.ts';
import type { TransportOptions } from './types.ts';

/** How long a message waits for its connection: enough to dial and to open a session. */
const connectTimeoutMs = roundTripsTimeoutMs(9);
/** The limits on queued messages per member, and on members with queued messages. */
const maxQueuedPerMember = 32;
const maxMembersWithQueues = 256;

interface MemberQueue {
  readonly messages: Message[];
  readonly untilMs: number;
}

/**
 * Queues messages to unconnected members of a large cluster while they are dialled. If the member does not connect in
 * time, its messages are dropped; the reducer resends what matters.
 */
export class PendingMessages {
  readonly #queues = new Map<MemberId, MemberQueue>();
  readonly #nowMs: () => number;

  constructor(nowMs: () => number = () => performance.now()) {
    this.#nowMs = nowMs;
  }

  /** Queues a message for a member that is being dialled. False if a limit is reached. */
  enqueue(to: MemberId, message: Message): boolean {
    const nowMs = this.#nowMs();
    for (const [member, { untilMs }] of this.#queues) {
      if (untilMs > nowMs) break;
      this.#queues.delete(member);
    }
    const existingQueue = this.#queues.get(to);
    if (existingQueue === undefined && this.#queues.size >= maxMembersWithQueues) return false;
    const messages = existingQueue?.messages ?? [];
    if (messages.length >= maxQueuedPerMember) return false;
    messages.push(message);
    // Reinsert the member, so that the map stays in order of expiry.
    this.#queues.delete(to);
    this.#queues.set(to, { messages, untilMs: nowMs + connectTimeoutMs });
    return true;
  }

  /** Removes and returns the queued messages of a member that has connected, in order. */
  take(member: MemberId): readonly Message[] {
    const { messages = [], untilMs = 0 } = this.#queues.get(member) ?? {};
    this.#queues.delete(member);
    return untilMs > this.#nowMs() ? messages : [];
  }
}

/**
 * At the limit of on-demand connections, one that has been idle for this many milliseconds may be closed. A peer that
 * answers after that opens a new connection.
 */
const minIdleMs = 1_000;
/** The longest wait of `reach`. On the slowest link, it covers one dial that waits for a free slot behind another. */
const reachTimeoutMs = 2 * connectTimeoutMs;
/** How long `reach` waits for retries of a failed on-demand dial, and how often it checks. Milliseconds. */
const [retryWindowMs, pollIntervalMs] = [3_000, 50];

/** The dependencies of `OnDemandConnections`. */
interface OnDemandOptions extends Pick<TransportOptions, 'lookUpAddresses'> {
  readonly node: Pick<Libp2p, 'getConnections'>;
  readonly redialer: Pick<Redialer, 'dialOnDemand' | 'isPermanentPeer' | 'isConnecting'>;
  readonly traffic: TrafficCounters;
  readonly idleMs: number;
  readonly maxOnDemand: number;
  readonly disconnect: (peer: MemberId) => Promise<void>;
}

/** Opens on-demand connections, limits their number, and closes idle ones. */
export class OnDemandConnections {
  readonly #options: OnDemandOptions;
  readonly #pending = new PendingMessages();
  readonly #closing = new Set<MemberId>();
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
  queueAndDial(to: MemberId, message: Message): boolean {
    const addresses = this.#options.lookUpAddresses?.(to);
    if (!addresses?.length || !this.#pending.enqueue(to, message)) return false;
    this.#options.redialer.dialOnDemand(to, addressesOf(to, addresses));
    return true;
  }

  /** Dials a member if necessary, and waits until `isOpen` or until the dial has failed. */
  async reach(member: MemberId, isOpen: () => boolean): Promise<void> {
    const { lookUpAddresses, redialer } = this.#options;
    const startedAtMs = performance.now();
    while (!isOpen() || this.#closing.has(member)) {
      const addresses = lookUpAddresses?.(member) ?? [];
      if (addresses.length === 0 && !redialer.isPermanentPeer(member)) return;
      // Request the dial in each round, because the redialer drops a target that has waited long for a free slot.
      redialer.dialOnDemand(member, addressesOf(member, addresses));
      const afterFailureMs = addresses.length > 0 ? retryWindowMs : 0;
      const limitMs = redialer.isConnecting(member) ? reachTimeoutMs : afterFailureMs;
      if (performance.now() - startedAtMs >= limitMs) return;
      await sleep(pollIntervalMs);
    }
  }

  /** Runs a query, during which the connection to the member does not count as idle. */
  keepOpen<T>(member: MemberId, query: () => Promise<T>): Promise<T> {
    const entry = { member };
    this.#queries.add(entry);
    return query().finally(() => this.#queries.delete(entry));
  }

  /** Removes and returns the queued messages of a member that has connected. */
  takeQueued(member: MemberId): readonly Message[] {
    return this.#pending.take(member);
  }

  /**
   * True if one more on-demand connection may open. At the limit, it tries to make room by closing the connection that
   * has been idle longest. A census can therefore reach more members than the limit allows at once.
   */
  freeSlot(): boolean {
    const { maxOnDemand } = this.#options;
    const peers = this.#dialledPeers();
    if (peers.length < maxOnDemand) return true;
    // A connection without any traffic yet has just opened, so it does not count as idle.
    const idleTimesMs = peers
      .map((peer) => this.#idleMs(peer))
      .map((ms) => (Number.isFinite(ms) ? ms : 0));
    const maxIdleMs = Math.max(...idleTimesMs);
    if (maxIdleMs >= minIdleMs) this.#close(peers[idleTimesMs.indexOf(maxIdleMs)] as MemberId);
    return maxIdleMs >= minIdleMs;
  }

  /** The peers of the on-demand connections that this node dialled, and must therefore close. */
  #dialledPeers(): readonly MemberId[] {
    const { node, redialer, lookUpAddresses } = this.#options;
    const outboundConnections = node
      .getConnections()
      .filter(({ direction }) => direction === 'outbound');
    return [...new Set(outboundConnections.map(({ remotePeer }) => remotePeer.toString()))].filter(
      (peer) =>
        !this.#closing.has(peer) &&
        !redialer.isPermanentPeer(peer) &&
        lookUpAddresses?.(peer) !== undefined,
    );
  }

  #idleMs(peer: MemberId): number {
    const isQueried = [...this.#queries].some(({ member }) => member === peer);
    return isQueried ? 0 : this.#options.traffic.idleMs(peer);
  }

  #closeIdle(): void {
    const { idleMs } = this.#options;
    for (const peer of this.#dialledPeers()) if (this.#idleMs(peer) >= idleMs) this.#close(peer);
  }

  #close(peer: MemberId): void {
    this.#closing.add(peer);
    detach(this.#options.disconnect(peer).finally(() => this.#closing.delete(peer)));
  }
}
