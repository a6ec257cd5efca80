// Reads the frames of a peer's stream, and decodes and delivers them one by one. The first frame that is not a message
// ends the stream. Oversized frames are never read into memory.

import { setTimeout as sleep } from 'node:timers/promises';
import { refuse } from '@hedgerow/core';
import type { Message } from '@hedgerow/core/internal/cluster';
import { maxFrameBytes } from '@hedgerow/core/internal/codec';
import { utf8 } from '@hedgerow/core/internal/crypto';
import type { Stream } from '@libp2p/interface';
import { lpStream } from '@libp2p/utils';
import { diskSyncTimes } from '../../support/timings.ts';
import type { Compressor } from './compression.ts';
import { type DirectProtocolVersion, directProtocolVersions } from './directVersions.ts';
import { type PeerBudget, PeerThrottle } from './peerThrottle.ts';

const malformedFrame = refuse(
  'message-malformed',
  `a frame without a valid message of at most ${maxFrameBytes} bytes`,
);

/** The timeout for sending a rejected peer the reason. */
const rejectionTimeoutMs = 1000;

/**
 * Reads until the stream ends, or until `deliver` returns a reason to reject the peer, which is then sent to it.
 * Resolves to a description of the fault if the peer violated the protocol.
 */
export async function readMessages(
  stream: Stream,
  ready: Promise<boolean>,
  compressor: Compressor,
  deliver: (message: Message, bytes: number) => string | undefined | Promise<string | undefined>,
  version: DirectProtocolVersion = directProtocolVersions[0],
  budget: PeerBudget = new PeerThrottle().budgetFor(''),
): Promise<string | undefined> {
  const frames = lpStream(stream, {
    maxDataLength: 1 + maxFrameBytes,
    maxBufferSize: 2 * maxFrameBytes,
  });
  const maybeYield = createYielder(stream);
  try {
    if (!(await ready)) throw new Error('no outgoing stream to this peer');
    for (;;) {
      const frame = (await frames.read()).subarray();
      await throttle(stream, budget);
      const syncsBefore = diskSyncTimes.count;
      let delivery: ReturnType<typeof deliver>;
      let fault: string | undefined;
      budget.charge(() => {
        const bytes = compressor.decompress(frame, maxFrameBytes);
        const decoded = bytes === undefined ? malformedFrame : version.decode(bytes);
        if (decoded.ok) delivery = deliver(decoded.value, frame.length);
        else fault = decoded.error.message;
      });
      const hasSynced = diskSyncTimes.count > syncsBefore;
      if (fault !== undefined) {
        stream.abort(new Error(fault));
        return fault;
      }
      const rejection =
        typeof delivery === 'object' ? await whilePaused(stream, delivery) : delivery;
      if (rejection === undefined) {
        await maybeYield(frame.length, hasSynced);
        continue;
      }
      const signal = AbortSignal.timeout(rejectionTimeoutMs);
      await frames.write(utf8(rejection), { signal });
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
 * because resuming a stream adds a whole flow-control window to its buffer. It always yields after a frame that caused a
 * sync, so that peers take turns at a slow disk, and each vote leaves before the next sync.
 */
export function createYielder(
  stream: Stream,
): (frameBytes: number, hasSynced?: boolean) => Promise<void> {
  let [unread, frames] = [0, 0];
  let resume: (() => void) | undefined;
  stream.addEventListener('message', ({ data }) => {
    unread += data.byteLength;
    if (unread > maxBacklogBytes) resume?.();
  });
  return async (frameBytes, hasSynced = false) => {
    const prefixBytes = Math.ceil(Math.log2(frameBytes + 1) / 7);
    unread -= prefixBytes + frameBytes;
    frames = unread > 0 ? frames + 1 : 0;
    if (!hasSynced && (frames < framesPerTurn || unread > maxBacklogBytes)) return;
    frames = 0;
    await new Promise<void>((resolve) => {
      resume = resolve;
      setImmediate(resolve);
    });
  };
}

/** Waits until the peer is within its budget. Throws if the stream ends meanwhile, so that ended streams do not pile up. */
async function throttle(stream: Stream, budget: PeerBudget): Promise<void> {
  for (let waitMs = budget.waitMs(); waitMs > 0; waitMs = budget.waitMs()) {
    await whilePaused(stream, sleep(waitMs, undefined, { ref: false }));
    if (stream.status !== 'open') throw new Error('the stream of a throttled peer has ended');
  }
}

/** Pauses reading from the stream until `work` resolves, so that what the peer sends meanwhile queues at its own end. */
async function whilePaused<T>(stream: Stream, work: Promise<T>): Promise<T> {
  if (stream.readStatus === 'readable') stream.pause();
  const result = await work;
  if (stream.readStatus === 'paused') stream.resume();
  return result;
}
