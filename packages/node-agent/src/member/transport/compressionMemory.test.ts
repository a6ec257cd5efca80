import { randomBytes } from 'node:crypto';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { expect, it } from 'vitest';
import { Compressor } from './compression.ts';

it('compressing a burst of messages leaves no buffers that only a full garbage collection frees', () => {
  setFlagsFromString('--expose-gc');
  const collect = runInNewContext('gc');
  const squeezer = new Compressor('sha256:00');
  const message = Buffer.from(randomBytes(7_500).toString('hex'));
  const before = process.memoryUsage().arrayBuffers;
  for (let count = 0; count < 800; count += 1) {
    const copy = squeezer.decompress(squeezer.compress(message), message.length);
    expect(message.equals(copy ?? Buffer.of())).toBe(true);
    if (count % 40 === 39) collect({ type: 'minor' });
  }
  // Each direction would hold 12 MB.
  expect(process.memoryUsage().arrayBuffers - before).toBeLessThan(8e6);
});
