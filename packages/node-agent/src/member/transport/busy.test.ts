// A busy agent keeps its connections.
import { setImmediate as immediate } from 'node:timers/promises';
import type { Message } from '@hedgerow/core/internal/cluster';
import { encodeMessage, maxFrameBytes } from '@hedgerow/core/internal/codec';
import { lpStream, multiaddrConnectionPair, streamPair } from '@libp2p/utils';
import { expect, test, vi } from 'vitest';
import { diskSyncTimes } from '../../support/timings.ts';
import { Compressor } from './compression.ts';
import { readMessages } from './inbox.ts';
import { createSendQueue } from './outbox.ts';
import { muxerWithPingTimeout } from './watchedMuxer.ts';

const squeezer = new Compressor('0'.repeat(64));

/** A reader, and a function that makes `count` short messages arrive at once and returns their size in bytes. */
async function reading(onMessage?: () => void) {
  const [, stream] = await streamPair();
  const frame = squeezer.compress(
    encodeMessage({ type: 'stillUsed', pool: 'p'.repeat(30), prefix: '10.0.0.0/24' }),
  );
  const got: Message[] = [];
  void readMessages(stream, Promise.resolve(true), squeezer, (message) => {
    got.push(message);
    onMessage?.();
    return undefined;
  });
  await immediate();
  const arrive = (count: number): number => {
    const data = Buffer.concat(Array(count).fill(Buffer.from([frame.length, ...frame])));
    stream.dispatchEvent(Object.assign(new Event('message'), { data }));
    return data.length;
  };
  return { got, arrive };
}

test('other work runs during a burst of messages', async () => {
  const { got, arrive } = await reading();
  arrive(200);
  await immediate();
  expect(got.length).toBe(16);
  await vi.waitFor(() => expect(got.length).toBe(200), 10_000);
});

test('the reader yields to other work after each message that caused a disk sync', async () => {
  const { got, arrive } = await reading(() => diskSyncTimes.record(1));
  arrive(20);
  await immediate();
  expect(got.length).toBe(1);
  await expect.poll(() => got.length).toBe(20);
});

test('a burst that is larger than the buffer arrives whole', async () => {
  const { got, arrive } = await reading();
  let sent = 0;
  for (let bytes = 0; bytes < 2.2 * maxFrameBytes; sent += 1_000) {
    bytes += arrive(1_000);
    await immediate();
  }
  await vi.waitFor(() => expect(got.length).toBe(sent), 60_000);
}, 120_000);

test('an urgent frame overtakes a full queue', async () => {
  const [here, there] = await streamPair();
  const frames = lpStream(there);
  const outbox = createSendQueue(here, 4);
  const queued = [1, 2, 3, 4, 5, 6, 7].map((byte) => outbox.push(Uint8Array.of(byte), byte > 5));
  expect(queued).toEqual([true, true, true, true, false, true, false]);
  for (const byte of [1, 6, 2, 3, 4]) expect((await frames.read()).get(0)).toBe(byte);
});

test('a connection stays open despite an unanswered ping as long as other data arrives', async () => {
  const [here] = multiaddrConnectionPair();
  const muxer = muxerWithPingTimeout(20)().createStreamMuxer(here);
  const ping = vi.fn(({ signal }: { signal?: AbortSignal } = {}) => {
    here.dispatchEvent(Object.assign(new Event('message'), { data: new Uint8Array() }));
    return new Promise((_, reject) => signal?.addEventListener('abort', reject));
  });
  Object.assign(muxer, { ping });
  await vi.waitFor(() => expect(ping.mock.calls.length).toBeGreaterThan(3), 10_000);
  expect(here.status).toBe('open');
  here.abort(new Error('the test has ended'));
});
