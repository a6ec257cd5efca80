// The send queue for one peer. Frames leave in order over one stream, as fast as the peer reads them. Frames beyond the
// size limit are dropped; the reducer resends what matters.

import { maxFrameBytes } from '@hedgerow/core/internal/codec';
import type { Stream } from '@libp2p/interface';
import { lpStream } from '@libp2p/utils';

/** A queue in front of a stream. */
export interface SendQueue {
  /**
   * Queues a frame, or drops it and returns false if the queue is full. An urgent frame goes ahead of the others, and
   * may exceed the queue's limit slightly.
   */
  push(frame: Uint8Array, isUrgent?: boolean): boolean;
  /** The peer's reason if it rejects this node; undefined once the stream has ended without one. */
  readonly refusal: Promise<string | undefined>;
  /**
   * Sends the queued frames, ends the stream, and waits until the peer has read them and ended its side. Stops waiting
   * when the signal aborts.
   */
  close(signal: AbortSignal): Promise<void>;
}

/** The size limit, in bytes, of the reason that a peer sends when it rejects this node. */
const maxReasonBytes = 2048;
/** Urgent frames may fill the send queue to this multiple of its usual size limit. */
const urgentLimitFactor = 1.25;

/** Creates the send queue of a stream, which holds at most `maxQueuedBytes`. */
export function createSendQueue(stream: Stream, maxQueuedBytes: number): SendQueue {
  const frames = lpStream(stream, { maxDataLength: 1 + maxFrameBytes });
  const normalFrames: Uint8Array[] = [];
  const urgentFrames: Uint8Array[] = [];
  const dequeue = (): Uint8Array | undefined => urgentFrames.shift() ?? normalFrames.shift();
  let queuedBytes = 0;
  let pumping = false;
  let pumpDone: Promise<void> = Promise.resolve();

  async function pump(): Promise<void> {
    pumping = true;
    try {
      for (let next = dequeue(); next !== undefined; next = dequeue()) {
        await frames.write(next);
        queuedBytes -= next.length;
      }
    } catch (error) {
      stream.abort(error as Error);
    } finally {
      pumping = false;
    }
  }

  return {
    refusal: frames.read().then(
      (reason) => Buffer.from(reason.subarray()).toString('utf8', 0, maxReasonBytes),
      () => undefined,
    ),
    push: (frame, isUrgent = false) => {
      if (queuedBytes + frame.length > maxQueuedBytes * (isUrgent ? urgentLimitFactor : 1))
        return false;
      (isUrgent ? urgentFrames : normalFrames).push(frame);
      queuedBytes += frame.length;
      if (!pumping) pumpDone = pump();
      return true;
    },
    close: async (signal) => {
      if (stream.status !== 'open') return;
      const closed = new Promise((resolve) => {
        stream.addEventListener('close', resolve, { once: true });
      });
      const abort = (): void => stream.abort(new Error('the peer did not read to the end'));
      signal.addEventListener('abort', abort, { once: true });
      await pumpDone;
      await stream.close({ signal }).catch(abort);
      await closed;
    },
  };
}
