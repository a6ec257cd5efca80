// Queues short exchanges so that they stay within the limits of the member that answers. That member resets a stream
// beyond its limits, which the requester could not tell from a failure.
import type { MemberId } from '@hedgerow/core/crypto';
import { detach } from '../support/bugs.ts';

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
type Perform = (member: MemberId, request: Uint8Array) => Promise<Outcome>;

interface Waiting {
  readonly request: Uint8Array;
  readonly callers: ((outcome: Outcome) => void)[];
}

/** The exchanges with one member. */
interface Lane {
  /** The requests that have not been sent, oldest first, by their content. */
  readonly waiting: Map<string, Waiting>;
  running: number;
  /** How many exchanges the member may still count toward its rate limit, including the running ones. */
  counted: number;
  replies: number;
}

/** The queue of one protocol. */
export class ExchangeQueue {
  readonly #limits: ExchangeLimits;
  readonly #perform: Perform;
  readonly #lanes = new Map<MemberId, Lane>();

  constructor(limits: ExchangeLimits, perform: Perform) {
    this.#limits = limits;
    this.#perform = perform;
  }

  /**
   * Queues a request, and resolves to its outcome. Identical requests in the queue are sent once, and share the reply.
   * A call never shares a request that was already sent, because that reply could be outdated.
   */
  send(member: MemberId, request: Uint8Array = new Uint8Array()): Promise<Outcome> {
    const lane: Lane = this.#lanes.get(member) ?? {
      waiting: new Map(),
      running: 0,
      counted: 0,
      replies: 0,
    };
    this.#lanes.set(member, lane);
    const content = Buffer.from(request).toString('latin1');
    const waiting: Waiting = lane.waiting.get(content) ?? { request, callers: [] };
    lane.waiting.set(content, waiting);
    return new Promise((resolve) => {
      waiting.callers.push(resolve);
      this.#advance(member, lane);
    });
  }

  #advance(member: MemberId, lane: Lane): void {
    const { streams, rate } = this.#limits;
    for (const [content, waiting] of lane.waiting) {
      // Use only half of the allowed streams, because a finished exchange's stream counts until both sides close it.
      if (lane.running >= streams / 2 || lane.counted === rate?.points) return;
      lane.waiting.delete(content);
      detach(this.#run(member, lane, waiting));
    }
    if (lane.counted === 0) this.#lanes.delete(member);
  }

  async #run(member: MemberId, lane: Lane, { request, callers }: Waiting): Promise<void> {
    const repliesBefore = lane.replies;
    lane.running += 1;
    lane.counted += 1;
    const outcome = await this.#perform(member, request);
    lane.running -= 1;
    if (outcome instanceof Uint8Array) lane.replies += 1;
    // Also fail the queued requests if the member was silent for a whole timeout, so that timeouts do not add up.
    if (outcome === 'late' && lane.replies === repliesBefore) {
      for (const waiting of lane.waiting.values()) callers.push(...waiting.callers);
      lane.waiting.clear();
    }
    for (const resolve of callers) resolve(outcome);
    const expire = (): void => {
      lane.counted -= 1;
      this.#advance(member, lane);
    };
    setTimeout(expire, (this.#limits.rate?.duration ?? 0) * 1000).unref();
    this.#advance(member, lane);
  }
}
