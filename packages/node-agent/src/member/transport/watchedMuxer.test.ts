import { multiaddrConnectionPair } from '@libp2p/utils';
import { expect, test, vi } from 'vitest';
import { muxerWithPingTimeout } from './watchedMuxer.ts';

test('a connection ends when its peer does not answer any more, and not before', async () => {
  const [here, there] = multiaddrConnectionPair();
  const { createStreamMuxer } = muxerWithPingTimeout(40)();
  createStreamMuxer(here);
  createStreamMuxer(there);
  const ended = vi.fn();
  here.addEventListener('close', ended);
  await new Promise((resolve) => setTimeout(resolve, 200));
  expect(ended).not.toHaveBeenCalled();
  // As after a power cut, the peer neither receives nor replies.
  there.pause();
  await vi.waitFor(() => expect(ended).toHaveBeenCalled(), 10_000);
});

// @libp2p/yamux answers each frame with a window update.
test('the multiplexer sends far fewer window updates than it receives frames, and a transfer may exceed one window', async () => {
  const [here, there] = multiaddrConnectionPair();
  const { createStreamMuxer } = muxerWithPingTimeout()();
  const muxer = createStreamMuxer(here);
  let received = 0;
  createStreamMuxer(there).addEventListener('stream', ({ detail }) => {
    detail.addEventListener('message', ({ data }) => {
      received += data.byteLength;
    });
  });
  const stream = await muxer.createStream();
  let answers = 0;
  here.addEventListener('message', () => {
    answers += 1;
  });
  // One at a time, as messages come: what comes at once is answered once in any case.
  const count = 400;
  for (let sent = 1; sent <= count; sent += 1) {
    stream.send(new Uint8Array(1_000));
    await vi.waitFor(() => expect(received).toBe(sent * 1_000), { interval: 0, timeout: 10_000 });
  }
  expect(answers).toBeGreaterThan(0);
  expect(answers).toBeLessThan(count / 20);
});
