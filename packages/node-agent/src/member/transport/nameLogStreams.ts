// Carries the frames of `durable=only` pools between members, over one stream in each direction. These streams are
// separate from the reducer's, so that a burst of allocations delays no heartbeat. Frames may be lost; the sender repeats them.
import { maxFrameBytes } from '@hedgerow/core/internal/codec';
import type { MemberId } from '@hedgerow/core/internal/crypto';
import type { Stream } from '@libp2p/interface';
import { peerIdFromString } from '@libp2p/peer-id';
import { lpStream } from '@libp2p/utils';
import type { Libp2p } from 'libp2p';
import { callReportingBugs, detach } from '../../support/bugs.ts';
import { createYielder } from './inbox.ts';
import type { MembershipCheck } from './membershipCheck.ts';
import { createSendQueue, type SendQueue } from './outbox.ts';
import { roundTripsTimeoutMs } from './protocols.ts';
import type { TrafficCounters } from './traffic.ts';

interface Options {
  readonly node: Libp2p;
  readonly protocol: string;
  readonly membership: MembershipCheck;
  readonly traffic: TrafficCounters;
  readonly maxQueuedBytes: number;
  /** Dials a member, if this node does not stay connected to it. */
  reach(member: MemberId): Promise<unknown>;
  receive(from: MemberId, frame: Uint8Array): void;
}

/** The limits on streams per peer. Each direction allows two, so that a new stream can replace an old one. */
const streamLimits = { maxInboundStreams: 2, maxOutboundStreams: 2 };
/** The most frames that wait for a stream to open. */
const maxPendingFrames = 16;

/** Sends and receives the name log's frames. It opens a stream to a member when it has a frame for that member. */
export class NameLogStreams {
  readonly #options: Options;
  /** By member, the queue of its open stream, or the frames that wait for the stream to open. */
  readonly #outgoing = new Map<MemberId, SendQueue | Uint8Array[]>();

  constructor(options: Options) {
    this.#options = options;
  }

  start(): Promise<void> {
    const { node, protocol } = this.#options;
    return node.handle(
      protocol,
      (stream, { remotePeer }) => detach(this.#read(remotePeer.toString(), stream)),
      streamLimits,
    );
  }

  send(to: MemberId, frame: Uint8Array): void {
    const { membership, traffic } = this.#options;
    if (!membership.admits(to)) return;
    const queue = this.#outgoing.get(to);
    if (queue === undefined) detach(this.#open(to, [frame]));
    else if (Array.isArray(queue)) {
      if (queue.length < maxPendingFrames) queue.push(frame);
    } else if (queue.push(frame)) traffic.sent(frame.length, to);
    else traffic.dropped();
  }

  async #open(to: MemberId, pendingFrames: Uint8Array[]): Promise<void> {
    this.#outgoing.set(to, pendingFrames);
    const stream = await this.#dial(to).catch(() => undefined);
    if (stream?.status !== 'open') return void this.#outgoing.delete(to);
    stream.addEventListener('close', () => this.#outgoing.delete(to), { once: true });
    this.#outgoing.set(to, createSendQueue(stream, this.#options.maxQueuedBytes));
    for (const frame of pendingFrames) this.send(to, frame);
  }

  async #dial(to: MemberId): Promise<Stream | undefined> {
    const { node, protocol, reach } = this.#options;
    await reach(to);
    // Use the newest connection, which is the most likely to work after the peer has restarted.
    const connection = node.getConnections(peerIdFromString(to)).at(-1);
    return connection?.newStream(protocol, {
      signal: AbortSignal.timeout(roundTripsTimeoutMs(2)),
      ...streamLimits,
    });
  }

  async #read(from: MemberId, stream: Stream): Promise<void> {
    const { membership, traffic, receive } = this.#options;
    const frames = lpStream(stream, {
      maxDataLength: maxFrameBytes,
      maxBufferSize: 4 * maxFrameBytes,
    });
    const maybeYield = createYielder(stream);
    try {
      while (membership.admits(from)) {
        const frame = (await frames.read()).subarray();
        if (!membership.admits(from)) break;
        traffic.received(frame.length, from);
        callReportingBugs(() => receive(from, frame));
        await maybeYield(frame.length);
      }
      stream.abort(new Error('the peer is not a member'));
    } catch (error) {
      stream.abort(error as Error);
    }
  }
}
