import type { Message } from '@hedgerow/core/internal/cluster';
import { encodeMessage } from '@hedgerow/core/internal/codec';
import { lpStream, streamPair } from '@libp2p/utils';
import { expect, it } from 'vitest';
import { Compressor } from './compression.ts';
import { readMessages } from './inbox.ts';

it('a node pauses reading from a peer while its admission is undecided, and loses no message', async () => {
  const [outgoing, incoming] = await streamPair();
  const squeezer = new Compressor('sha256:00');
  const frames = lpStream(outgoing);
  const ack = (counter: number): Message => ({ type: 'ack', counter });
  const send = (message: Message) => frames.write(squeezer.compress(encodeMessage(message)));
  const admission = Promise.withResolvers<undefined>();
  const delivered: Message[] = [];
  const reading = readMessages(incoming, Promise.resolve(true), squeezer, (message) =>
    delivered.push(message) === 1 ? admission.promise : undefined,
  );
  await send(ack(1));
  await expect.poll(() => delivered).toHaveLength(1);
  expect(incoming.readStatus).toBe('paused');
  await send(ack(2));
  await send(ack(3));
  await outgoing.close();
  await expect.poll(() => incoming.remoteWriteStatus).toBe('closed');
  admission.resolve(undefined);
  expect(await reading).toBeUndefined();
  expect(delivered).toEqual([1, 2, 3].map(ack));
});
