/**
 * A stream multiplexer that closes its connection when the peer vanishes, as after a power loss or a broken link. It
 * uses yamux pings, which take 12 bytes and no stream. That matters because pings are most of an idle cluster's
 * traffic.
 */
import type { StreamMuxer, StreamMuxerFactory } from '@libp2p/interface';
import { yamux } from '@libp2p/yamux';
import { setAdaptiveTimeout } from './adaptiveTimeout.ts';
import { batchWrites } from './batchedWrites.ts';

/**
 * The ping interval. The peer has half of it to answer, or longer while this node is slow. A side that received data in
 * the last half skips its ping, so one ping serves both sides.
 */
const pingIntervalMs = 10_000;

/** The private flow-control state of a `@libp2p/yamux` stream: how many bytes its peer may send. */
interface YamuxStreamWindow {
  readonly recvWindow: number;
  readonly recvWindowCapacity: number;
  readonly state: number;
  sendWindowUpdate(): void;
}

/** The private methods in which a `@libp2p/yamux` muxer creates streams. */
interface YamuxStreamHooks {
  onCreateStream(): YamuxStreamWindow;
  onRemoteStream(stream: YamuxStreamWindow): void;
}

/** `StreamState.Established` of `@libp2p/yamux`. */
const establishedState = 3;

/**
 * Sends a window update only once half of the window is used, as yamux intends. `@libp2p/yamux` sends one after every
 * frame, which doubles the number of frames.
 */
function withLazyWindowUpdates<M extends StreamMuxer>(muxer: M): M {
  const patchStream = (stream: YamuxStreamWindow): YamuxStreamWindow => {
    const { sendWindowUpdate } = stream;
    stream.sendWindowUpdate = () => {
      const isHalfUsed = 2 * stream.recvWindowCapacity <= stream.recvWindow;
      if (isHalfUsed || stream.state !== establishedState) sendWindowUpdate.call(stream);
    };
    return stream;
  };
  const streams = muxer as unknown as YamuxStreamHooks;
  const { onCreateStream, onRemoteStream } = streams;
  streams.onCreateStream = () => patchStream(onCreateStream.call(muxer));
  streams.onRemoteStream = (stream) => onRemoteStream.call(muxer, patchStream(stream));
  return muxer;
}

/**
 * The streams of connections that were closed after an unanswered ping. A connection does not tell its streams why it
 * ended.
 */
const timedOutStreams = new WeakSet<object>();

/** True if the stream ended because its peer stopped answering. The peer may still be running behind a broken link. */
export function hadPingTimeout(stream: object): boolean {
  return timedOutStreams.has(stream);
}

/** Creates the multiplexer for libp2p's `streamMuxers` option. */
export function muxerWithPingTimeout(
  intervalMs: number = pingIntervalMs,
): () => StreamMuxerFactory {
  // Turn off yamux's own keep-alive, which sends pings but does nothing when they go unanswered.
  const createYamux = yamux({ enableKeepAlive: false });
  return () => {
    const factory = createYamux();
    return {
      protocol: factory.protocol,
      createStreamMuxer(connection) {
        const muxer = factory.createStreamMuxer(connection);
        let lastReceivedMs = performance.now();
        connection.addEventListener('message', () => {
          lastReceivedMs = performance.now();
        });
        const ping = async (): Promise<void> => {
          const pingedAtMs = performance.now();
          if (pingedAtMs - lastReceivedMs < intervalMs / 2) return;
          muxer.ping().catch((error: Error) => connection.abort(error));
          await new Promise<void>((resolve) => setAdaptiveTimeout(intervalMs / 2, resolve));
          // Any data counts as an answer.
          if (lastReceivedMs >= pingedAtMs) return;
          clearInterval(timer);
          for (const stream of muxer.streams) timedOutStreams.add(stream);
          connection.abort(new DOMException('the peer did not answer a ping', 'TimeoutError'));
        };
        const timer = setInterval(ping, intervalMs).unref();
        connection.addEventListener('close', () => clearInterval(timer));
        batchWrites(muxer, connection);
        return withLazyWindowUpdates(muxer);
      },
    };
  };
}
