/**
 * Rate-limits the gossip that one node forwards. The agent's transport and the simulator both send through this class.
 *
 * A quiet node forwards each update at once. A node under load collects updates, and sends each peer one message per
 * interval. Guarantees: an update waits for at most one interval; each peer gets updates in the order in which they
 * were added; no batch exceeds its bounds, unless it is a single update.
 */

/** The timing and size limits of gossip batches. The protocol allows up to 512 updates and 512 KiB in one message. */
export const gossipLimits = {
  /**
   * A node that has forwarded this many messages within `windowMs` is under load. Raising it costs messages in a mass
   * join.
   */
  atOnce: 16,
  windowMs: 1_000,
  /** The interval between batches under load. Raising it saves messages, but delays each update longer at every hop. */
  intervalMs: 100,
  maxUpdates: 256,
  maxBytes: 262_144,
} as const;

/** The clock and the network of the caller. */
export interface BatchPorts<Peer, Item> {
  /** Monotonic milliseconds. */
  nowMs(): number;
  after(ms: number, callback: () => void): void;
  /** Sends one message. */
  send(to: Peer, items: readonly Item[]): void;
}

/** Queues and batches one node's outgoing gossip. It holds at most one full batch per peer. */
export class GossipBatches<Peer, Item> {
  readonly #ports: BatchPorts<Peer, Item>;
  readonly #pendingBatches = new Map<Peer, { readonly items: Item[]; bytes: number }>();
  #window = { sinceMs: Number.NEGATIVE_INFINITY, sent: 0 };
  #isUnderLoad = false;

  constructor(ports: BatchPorts<Peer, Item>) {
    this.#ports = ports;
  }

  /** Forwards another member's update to a peer, either now or with the next batch. `bytes` is the update's size. */
  forward(to: Peer, item: Item, bytes: number): void {
    this.#add(to, item, bytes);
    if (this.#isUnderLoad) return;
    const nowMs = this.#ports.nowMs();
    if (nowMs - this.#window.sinceMs >= gossipLimits.windowMs)
      this.#window = { sinceMs: nowMs, sent: 0 };
    this.#window.sent += 1;
    if (this.#window.sent <= gossipLimits.atOnce) this.#send(to);
    else this.#startBatching();
  }

  /**
   * Sends this node's own update at once, after any that are queued for the peer. It must not wait, because no other
   * node could supply it after a crash.
   */
  publish(to: Peer, item: Item, bytes: number): void {
    this.#add(to, item, bytes);
    this.#send(to);
  }

  #add(to: Peer, item: Item, bytes: number): void {
    const pending = this.#pendingBatches.get(to);
    const isFull = pending?.items.length === gossipLimits.maxUpdates;
    if (isFull || (pending?.bytes ?? 0) + bytes > gossipLimits.maxBytes) this.#send(to);
    const batch = this.#pendingBatches.get(to) ?? { items: [], bytes: 0 };
    batch.items.push(item);
    batch.bytes += bytes;
    this.#pendingBatches.set(to, batch);
  }

  /** Collects updates for one interval, then sends them. Batching ends after an interval with nothing to send. */
  #startBatching(): void {
    this.#isUnderLoad = true;
    this.#ports.after(gossipLimits.intervalMs, () => {
      this.#isUnderLoad = false;
      if (this.#pendingBatches.size > 0) this.#startBatching();
      for (const to of [...this.#pendingBatches.keys()]) this.#send(to);
    });
  }

  #send(to: Peer): void {
    const batch = this.#pendingBatches.get(to);
    this.#pendingBatches.delete(to);
    if (batch !== undefined) this.#ports.send(to, batch.items);
  }
}
