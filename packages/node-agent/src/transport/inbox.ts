// Reads the frames of a peer's stream, and decodes and delivers them one by one. The first frame that is not a message
// ends the stream. Oversized frames are never read into memory.

import { setTimeout as sleep } from 'node:timers/promises';
import { refuse } from '@hedgerow/core';
import type { Message } from '@hedgerow/core/cluster';
import { maxFrameBytes } from '@hedgerow/core/codec';
import { utf8 } from '@hedgerow/core/crypto';
import type { Stream } from '@libp2p/interface';
import { lpStream } from '@libp2p/utils';
import { type DirectVersion, directVersions } from './directVersions.ts';
import type { Squeezer } from './squeeze.ts';

const noMessage = refuse(
  'message-malformed',
  `a frame without a valid message of at most ${maxFrameBytes} bytes`,
);

/** The timeout for sending a rejected peer the reason. */
const partingMs = 1000;

/**
 * Reads until the stream ends, or until `deliver` returns a reason to reject the peer, which is then sent to it.
 * Resolves to a description of the fault if the peer violated the protocol.
 */
export async function readMessages(
  stream: Stream,
  ready: Promise<boolean>,
  squeezer: Squeezer,
  deliver: (message: Message, bytes: number) => string | undefined | Promise<string | undefined>,
  spoken: DirectVersion = directVersions[0],
): Promise<string | undefined> {
  const pace = new FairPace();
  const frames = lpStream(stream, {
    maxDataLength: 1 + maxFrameBytes,
    maxBufferSize: 2 * maxFrameBytes,
  });
  const shareTurn = turnSharer(stream);
  try {
    if (!(await ready)) throw new Error('no outgoing stream to this peer');
    for (;;) {
      const frame = (await frames.read()).subarray();
      let told: ReturnType<typeof deliver>;
      let fault: string | undefined;
      const waitMs = pace.work(() => {
        const bytes = squeezer.unsqueeze(frame, maxFrameBytes);
        const decoded = bytes === undefined ? noMessage : spoken.decode(bytes);
        if (decoded.ok) told = deliver(decoded.value, frame.length);
        else fault = decoded.error.message;
      });
      if (fault !== undefined) {
        stream.abort(new Error(fault));
        return fault;
      }
      const whyNot = typeof told === 'object' ? await whilePaused(stream, told) : told;
      if (whyNot === undefined) {
        if (waitMs > 0) await whilePaused(stream, sleep(waitMs, undefined, { ref: false }));
        await shareTurn(frame.length);
        continue;
      }
      const signal = AbortSignal.timeout(partingMs);
      await frames.write(utf8(whyNot), { signal });
      await stream.close({ signal });
      return undefined;
    }
  } catch (error) {
    const { name, message } = error as Error;
    stream.abort(error as Error);
    return name.startsWith('InvalidDataLength') ? message : undefined;
  }
}

/** After this many frames in a row, timers and other connections get a turn of the event loop. */
const framesPerTurn = 16;
/**
 * The reader stops yielding to the event loop above this many unread bytes, because a stream ends when its buffer
 * overflows.
 */
const maxBacklogBytes = maxFrameBytes / 4;

/**
 * Returns a function to await after each frame, which regularly yields to the event loop. It does not pause the stream,
 * because resuming a stream adds a whole flow-control window to its buffer.
 */
export function turnSharer(stream: Stream): (frameBytes: number) => Promise<void> {
  let [unread, frames] = [0, 0];
  let resume: (() => void) | undefined;
  stream.addEventListener('message', ({ data }) => {
    unread += data.byteLength;
    if (unread > maxBacklogBytes) resume?.();
  });
  return async (frameBytes) => {
    const prefixBytes = Math.ceil(Math.log2(frameBytes + 1) / 7);
    unread -= prefixBytes + frameBytes;
    frames = unread > 0 ? frames + 1 : 0;
    if (frames < framesPerTurn || unread > maxBacklogBytes) return;
    frames = 0;
    await new Promise<void>((resolve) => {
      resume = resolve;
      setImmediate(resolve);
    });
  };
}

/** The processing time that a peer may use in a burst: about what a full sync of a large cluster takes. */
const burstMs = 10_000;
/** The fraction of this node's processing time that one peer's messages may take once they have used `burstMs`. */
const share = 0.2;
/** The shortest pause that throttles a peer. Shorter pauses are postponed until they add up to this time. */
const leastWaitMs = 20;

/**
 * Throttles one peer by the processing time that its messages take, so that a busy peer leaves time for the others.
 * Nothing is lost: what it sends meanwhile queues at its own end.
 */
export class FairPace {
  readonly #nowMs: () => number;
  #spentMs = 0;
  #lastMs: number;

  constructor(nowMs: () => number = () => performance.now()) {
    this.#nowMs = nowMs;
    this.#lastMs = nowMs();
  }

  /** Runs work for the peer, and returns how many milliseconds the peer's next message must wait. */
  work(work: () => void): number {
    const begunMs = this.#nowMs();
    this.#spentMs = Math.max(0, this.#spentMs - (begunMs - this.#lastMs) * share);
    this.#lastMs = begunMs;
    work();
    this.#spentMs += this.#nowMs() - begunMs;
    const waitMs = (this.#spentMs - burstMs) / share;
    return waitMs < leastWaitMs ? 0 : waitMs;
  }
}

/** Pauses reading from the stream until `work` resolves, so that what the peer sends meanwhile queues at its own end. */
async function whilePaused<T>(stream: Stream, work: Promise<T>): Promise<T> {
  if (stream.readStatus === 'readable') stream.pause();
  const result = await work;
  if (stream.readStatus === 'paused') stream.resume();
  return result;
}
