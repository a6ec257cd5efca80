// Queues short exchanges so that they stay within the limits of the member that answers. That member resets a stream
// beyond its limits, which the requester could not tell from a failure.
import type { MemberId } from '@hedgerow/core/internal/crypto';
import { detach } from '../../support/bugs.ts';

/** The limits that a member applies to one peer on one protocol. Released agents enforce them, so they cannot grow. */
export interface ExchangeLimits {
  /** The number of concurrent streams. */
  readonly streams: number;
  /** The rate limit, which allows `points` exchanges within `duration` seconds. */
  readonly rate?: { readonly points: number; readonly duration: number };
}

/** The reply, or why there is none. `late` means that the exchange timed out. */
export type Outcome = Uint8Array | 'unreachable' | 'too-old' | 'late';

/** Performs one exchange. It never rejects. */
type PerformExchange = (member: MemberId, request: Uint8Array) => Promise<Outcome>;

interface QueuedRequest {
  readonly request: Uint8Array;
  readonly callers: ((outcome: Outcome) => void)[];
}

/** The exchanges with one member. */
interface MemberQueue {
  /** The requests that have not been sent, oldest first, by their content. */
  readonly waiting: Map<string, QueuedRequest>;
  running: number;
  /** How many exchanges the member may still count toward its rate limit, including the running ones. */
  rateCount: number;
  replies: number;
}

/** The queue of one protocol. */
export class ExchangeQueue {
  readonly #limits: ExchangeLimits;
  readonly #perform: PerformExchange;
  readonly #queues = new Map<MemberId, MemberQueue>();

  constructor(limits: ExchangeLimits, perform: PerformExchange) {
    this.#limits = limits;
    this.#perform = perform;
  }

  /**
   * Queues a request, and resolves to its outcome. Identical requests in the queue are sent once, and share the reply.
   * A call never shares a request that was already sent, because that reply could be outdated.
   */
  send(member: MemberId, request: Uint8Array = new Uint8Array()): Promise<Outcome> {
    const queue: MemberQueue = this.#queues.get(member) ?? {
      waiting: new Map(),
      running: 0,
      rateCount: 0,
      replies: 0,
    };
    this.#queues.set(member, queue);
    const requestKey = Buffer.from(request).toString('latin1');
    const queuedRequest: QueuedRequest = queue.waiting.get(requestKey) ?? { request, callers: [] };
    queue.waiting.set(requestKey, queuedRequest);
    return new Promise((resolve) => {
      queuedRequest.callers.push(resolve);
      this.#advance(member, queue);
    });
  }

  #advance(member: MemberId, queue: MemberQueue): void {
    const { streams, rate } = this.#limits;
    for (const [content, waiting] of queue.waiting) {
      // Use only half of the allowed streams, because a finished exchange's stream counts until both sides close it.
      if (queue.running >= streams / 2 || queue.rateCount === rate?.points) return;
      queue.waiting.delete(content);
      detach(this.#run(member, queue, waiting));
    }
    if (queue.rateCount === 0) this.#queues.delete(member);
  }

  async #run(
    member: MemberId,
    queue: MemberQueue,
    { request, callers }: QueuedRequest,
  ): Promise<void> {
    const repliesBefore = queue.replies;
    queue.running += 1;
    queue.rateCount += 1;
    const outcome = await this.#perform(member, request);
    queue.running -= 1;
    if (outcome instanceof Uint8Array) queue.replies += 1;
    // Also fail the queued requests if the member was silent for a whole timeout, so that timeouts do not add up.
    if (outcome === 'late' && queue.replies === repliesBefore) {
      for (const waiting of queue.waiting.values()) callers.push(...waiting.callers);
      queue.waiting.clear();
    }
    for (const resolve of callers) resolve(outcome);
    const expire = (): void => {
      queue.rateCount -= 1;
      this.#advance(member, queue);
    };
    setTimeout(expire, (this.#limits.rate?.duration ?? 0) * 1000).unref();
    this.#advance(member, queue);
  }
}
