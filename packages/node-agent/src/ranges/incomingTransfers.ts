/**
 * Tracks the space that is on its way to a peer, from its request until it acknowledges the grant. A donor cannot finish
 * leaving while one of its grants is unacknowledged, so a peer completes these transfers before it closes.
 */
import type { Message } from '@hedgerow/core/internal/cluster';
import type { MemberId } from '@hedgerow/core/internal/crypto';

/** What one donor has yet to answer, and what this peer has yet to acknowledge. */
interface Transfers {
  /** The unanswered requests, by `requestKey`. */
  readonly requests: Set<string>;
  /** The counter of the latest grant, while that is unacknowledged. */
  grantCounter: number | undefined;
  /** When the last request or grant passed, by `performance.now()`. */
  activeAtMs: number;
}

/** A transfer that has made no progress for this many milliseconds counts as lost. A donor does not answer every request. */
export const transferTimeoutMs = 5_000;

/** Derives the open transfers from the messages that a peer exchanges. It decides only how long a close waits. */
export class IncomingTransfers {
  readonly #byDonor = new Map<MemberId, Transfers>();

  /** True if every transfer has ended or is lost. */
  get areComplete(): boolean {
    return [...this.#byDonor.values()].every(
      ({ requests, grantCounter, activeAtMs }) =>
        (requests.size === 0 && grantCounter === undefined) ||
        performance.now() - activeAtMs >= transferTimeoutMs,
    );
  }

  sent(to: MemberId, message: Message): void {
    if (message.type === 'request')
      this.#activate(to).requests.add(requestKey(message.pool, message.block));
    const transfers = this.#byDonor.get(to);
    if (message.type !== 'ack' || transfers?.grantCounter === undefined) return;
    if (message.counter >= transfers.grantCounter) transfers.grantCounter = undefined;
  }

  received(from: MemberId, message: Message): void {
    if (message.type === 'refusal')
      this.#byDonor.get(from)?.requests.delete(requestKey(message.pool, message.block));
    if (message.type !== 'grant') return;
    const transfers = this.#activate(from);
    const { pool, prefix } = message.record.body;
    const wasSpecific = transfers.requests.delete(requestKey(pool, prefix));
    if (!wasSpecific) transfers.requests.delete(requestKey(pool));
    transfers.grantCounter = Math.max(transfers.grantCounter ?? 0, message.counter);
  }

  /** A donor resends its unacknowledged grants when it reconnects. */
  disconnected(donor: MemberId): void {
    this.#byDonor.delete(donor);
  }

  #activate(donor: MemberId): Transfers {
    const { requests = new Set<string>(), grantCounter } = this.#byDonor.get(donor) ?? {};
    const transfers = { requests, grantCounter, activeAtMs: performance.now() };
    this.#byDonor.set(donor, transfers);
    return transfers;
  }
}

/** Identifies a request for one block, or for any space of a pool. */
function requestKey(pool: string, block = ''): string {
  return `${pool} ${block}`;
}
