import { byteStream, multiaddrConnectionPair } from '@libp2p/utils';
import { expect, test } from 'vitest';
import { encryptConnection } from './preSharedKey.ts';

const key = new Uint8Array(32).fill(7);
const signal = AbortSignal.timeout(60_000);

/** Two ends of a connection under these keys. */
async function ends(theirs: Uint8Array = key) {
  const [one, other] = multiaddrConnectionPair();
  const both = [
    encryptConnection(one, key, signal),
    encryptConnection(other, theirs, signal),
  ] as const;
  const [here, there] = await Promise.all(both);
  return { here: byteStream(here), there: byteStream(there) };
}

/** Sends so many bytes; true when they arrive as they were. */
async function passes({ here, there }: Awaited<ReturnType<typeof ends>>, bytes: number) {
  const sent = new Uint8Array(bytes).map((_, at) => at);
  const [got] = await Promise.all([there.read({ bytes, signal }), here.write(sent, { signal })]);
  return Buffer.from(got.subarray()).equals(sent);
}

// Connections that share the memory of a cipher die after some thousand messages once one of them was long.
test('two connections under one pre-shared key carry a long message and then thousands of interleaved short ones', async () => {
  const [one, other] = [await ends(), await ends()];
  expect(await passes(one, 1024 * 1024)).toBe(true);
  for (let each = 0; each < 1500; each += 1) {
    expect((await passes(one, 100)) && (await passes(other, 100))).toBe(true);
  }
});

test('data is unreadable with a different pre-shared key', async () => {
  expect(await passes(await ends(new Uint8Array(32)), 100)).toBe(false);
});
