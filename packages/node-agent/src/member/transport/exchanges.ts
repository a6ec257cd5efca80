// Sends queries and one-way notices to members. Each waits in its protocol's queue, and then uses one stream.
import type { MemberId, NetworkId } from '@hedgerow/core/internal/crypto';
import type { Stream } from '@libp2p/interface';
import { peerIdFromString } from '@libp2p/peer-id';
import { lpStream } from '@libp2p/utils';
import type { Libp2p } from 'libp2p';
import { type ExchangeLimits, ExchangeQueue, type Outcome } from './exchangeQueue.ts';
import { type Exchange, exchangeProtocol, roundTripsTimeoutMs } from './protocols.ts';

/** The limits of one kind of exchange. */
interface ExchangeRules extends ExchangeLimits {
  /**
   * The time limit of an exchange, counted from the opening of its stream. The requester waits two round trips more.
   */
  readonly timeoutMs: number;
  /** The size limit of the reply. Absent if the exchange has no reply. */
  readonly maxReplyBytes?: number;
}

/** The limits of a notice, which has no reply. */
export const noticeRules: ExchangeRules = { streams: 32, timeoutMs: roundTripsTimeoutMs(2) };

/** The limits of a status query, which has no request. */
export const statusRules: ExchangeRules = {
  streams: 4,
  rate: { points: 100, duration: 10 },
  timeoutMs: 1000,
  maxReplyBytes: 64 * 1024,
};

/** The limits of a query about addresses or names. */
export const queryRules: ExchangeRules = {
  streams: 16,
  rate: { points: 300, duration: 10 },
  timeoutMs: 6000,
  maxReplyBytes: 256 * 1024,
};

const rulesByExchange: Record<Exchange, ExchangeRules> = {
  keys: noticeRules,
  leave: noticeRules,
  about: statusRules,
  alarms: statusRules,
  routes: statusRules,
  // Allow more time, because the member inspects its containers before it replies.
  look: { ...statusRules, timeoutMs: 4000 },
  health: { ...statusRules, timeoutMs: 4000 },
  addresses: queryRules,
};

/** Sends notices and queries to connected members. */
export class Exchanges {
  readonly #node: Libp2p;
  readonly #network: NetworkId;
  readonly #roundTripMs: (member: MemberId) => number;
  readonly #queues = new Map<Exchange, ExchangeQueue>();

  constructor(node: Libp2p, network: NetworkId, roundTripMs: (member: MemberId) => number) {
    this.#node = node;
    this.#network = network;
    this.#roundTripMs = roundTripMs;
  }

  /** Resolves to the reply, which is empty for a notice. Never rejects. */
  async send(exchange: Exchange, member: MemberId, request?: Uint8Array): Promise<Outcome> {
    const queue =
      this.#queues.get(exchange) ??
      new ExchangeQueue(rulesByExchange[exchange], (to, bytes) =>
        this.#perform(exchange, to, bytes),
      );
    this.#queues.set(exchange, queue);
    return queue.send(member, request);
  }

  async #perform(exchange: Exchange, member: MemberId, request: Uint8Array): Promise<Outcome> {
    const { timeoutMs, maxReplyBytes = 0 } = rulesByExchange[exchange];
    const signal = AbortSignal.timeout(timeoutMs + 2 * this.#roundTripMs(member));
    let stream: Stream | undefined;
    try {
      const [connection] = this.#node.getConnections(peerIdFromString(member));
      if (connection === undefined) return 'unreachable';
      stream = await connection.newStream(exchangeProtocol(this.#network, exchange), { signal });
      const frames = lpStream(stream, { maxDataLength: maxReplyBytes });
      if (request.length > 0) await frames.write(request, { signal });
      const reply = maxReplyBytes > 0 ? await frames.read({ signal }) : new Uint8Array();
      await stream.close({ signal });
      return reply.subarray();
    } catch (error) {
      // Abort the stream. Open streams count toward the limit, so a few slow replies would block all later requests.
      stream?.abort(error as Error);
      if ((error as Error).name === 'UnsupportedProtocolError') return 'too-old';
      return signal.aborted ? 'late' : 'unreachable';
    }
  }
}
