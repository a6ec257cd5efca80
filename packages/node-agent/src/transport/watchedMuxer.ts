/**
 * Many streams over one connection, which ends when its peer is gone without a word: the machine lost power, or the link broke. Such
 * a question takes 12 bytes and no stream of its own: in an idle cluster they are most of the traffic.
 */
import { setImmediate as immediate, setTimeout as sleep } from 'node:timers/promises';
import type { StreamMuxer, StreamMuxerFactory } from '@libp2p/interface';
import { yamux } from '@libp2p/yamux';

/**
 * Every ten seconds the peer is asked whether it is there, and has half of that to answer. Whoever heard of the other in the last
 * five need not ask: so one question does for both.
 */
const askEveryMs = 10_000;

/** What a stream of `@libp2p/yamux` knows of how much its peer may send. Bytes. */
interface Window {
  readonly recvWindow: number;
  readonly recvWindowCapacity: number;
  readonly state: number;
  sendWindowUpdate(): void;
}

/** Where a muxer of it makes streams. */
interface Streams {
  onCreateStream(): Window;
  onRemoteStream(stream: Window): void;
}

/** `StreamState.Established` of `@libp2p/yamux`. */
const established = 3;

/**
 * Tells the peer that it may send more once it has used half of what it might, as yamux means it. `@libp2p/yamux` does so after each
 * frame, and so doubles them.
 */
function withSeldomWindows<M extends StreamMuxer>(muxer: M): M {
  const seldom = (stream: Window): Window => {
    const { sendWindowUpdate } = stream;
    stream.sendWindowUpdate = () => {
      const isHalfUsed = 2 * stream.recvWindowCapacity <= stream.recvWindow;
      if (isHalfUsed || stream.state !== established) sendWindowUpdate.call(stream);
    };
    return stream;
  };
  const streams = muxer as unknown as Streams;
  const { onCreateStream, onRemoteStream } = streams;
  streams.onCreateStream = () => seldom(onCreateStream.call(muxer));
  streams.onRemoteStream = (stream) => onRemoteStream.call(muxer, seldom(stream));
  return muxer;
}

/** Those of connections whose peer did not answer. A connection tells its streams that it has ended, and not why. */
const unanswered = new WeakSet<object>();

/** True for a stream that ended as its peer did not answer any more: it may live on, behind a broken link. */
export function wentUnanswered(stream: object): boolean {
  return unanswered.has(stream);
}

/** For `streamMuxers` of libp2p. */
export function watchedMuxer(everyMs: number = askEveryMs): () => StreamMuxerFactory {
  // What it has of its own asks, and does nothing when no answer comes.
  const create = yamux({ enableKeepAlive: false });
  return () => {
    const factory = create();
    return {
      protocol: factory.protocol,
      createStreamMuxer(connection) {
        const muxer = factory.createStreamMuxer(connection);
        let heardMs = performance.now();
        connection.addEventListener('message', () => {
          heardMs = performance.now();
        });
        const ask = async (): Promise<void> => {
          const askedMs = performance.now();
          if (askedMs - heardMs < everyMs / 2) return;
          muxer.ping().catch((error: Error) => connection.abort(error));
          await sleep(everyMs / 2, undefined, { ref: false });
          // Timers run before sockets are read, so the answer may be waiting for a busy agent. Any data counts as one.
          await immediate();
          if (heardMs >= askedMs) return;
          clearInterval(timer);
          for (const stream of muxer.streams) unanswered.add(stream);
          connection.abort(new DOMException('the peer did not answer a ping', 'TimeoutError'));
        };
        const timer = setInterval(ask, everyMs).unref();
        connection.addEventListener('close', () => clearInterval(timer));
        return withSeldomWindows(muxer);
      },
    };
  };
}
