/** Counts sent and received messages, and records each peer's last activity. */
import type { MemberId } from '@hedgerow/core/internal/crypto';
import type { GossipVerdict, TransportStats } from './types.ts';

/** Counts the messages, bytes and gossiped updates of one transport. */
export class TrafficCounters {
  readonly #count = {
    sent: 0,
    received: 0,
    bytesSent: 0,
    bytesReceived: 0,
    dropped: 0,
    published: 0,
    gossiped: 0,
    rejected: 0,
  };

  /** The time of the last message to or from each peer. Monotonic milliseconds. */
  readonly #lastActivityMs = new Map<MemberId, number>();

  sent(bytes: number, to: MemberId): void {
    this.#lastActivityMs.set(to, performance.now());
    this.#count.sent += 1;
    this.#count.bytesSent += bytes;
  }

  dropped(): void {
    this.#count.dropped += 1;
  }

  received(bytes: number, from: MemberId): void {
    this.#lastActivityMs.set(from, performance.now());
    this.#count.received += 1;
    this.#count.bytesReceived += bytes;
  }

  published(bytes: number): void {
    this.#count.published += 1;
    this.#count.bytesSent += bytes;
  }

  gossiped(bytes: number, verdict: GossipVerdict): void {
    this.#count.bytesReceived += bytes;
    if (verdict === 'accept') this.#count.gossiped += 1;
    if (verdict === 'reject') this.#count.rejected += 1;
  }

  /** The time since the last message to or from the peer, in milliseconds. Infinite if there was none. */
  idleMs(peer: MemberId): number {
    return performance.now() - (this.#lastActivityMs.get(peer) ?? Number.NEGATIVE_INFINITY);
  }

  /** Drops the record of a peer's activity. Call it when the last connection to the peer has closed. */
  dropPeer(peer: MemberId): void {
    this.#lastActivityMs.delete(peer);
  }

  stats(): TransportStats {
    return { ...this.#count };
  }
}
