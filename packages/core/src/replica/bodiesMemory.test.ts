import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { expect, test } from 'vitest';
import { fakeSigner, fakeVerify } from '../crypto/index.ts';
import { freshLedger, network } from './fixtures.ts';
import { makeYjs, publishSamples } from './testReplicas.ts';
import { createYjsReplica } from './yjsReplica.ts';

/** Copies an update to the start of a large buffer, so that a retained copy shows in the process's memory. */
function largeCopy(update: Uint8Array): Uint8Array {
  const buffer = new Uint8Array(32_000);
  buffer.set(update);
  return buffer.subarray(0, update.length);
}

test('minor garbage collections free the updates that a replica reads from disk to send to peers', () => {
  setFlagsFromString('--expose-gc');
  const collect = runInNewContext('gc');
  const updates = publishSamples(makeYjs('a'), 0, 20);
  const replica = createYjsReplica({
    network,
    signer: fakeSigner('b'),
    storeId: 's',
    verify: fakeVerify,
    ledger: freshLedger(),
    readAgain: (stored) => largeCopy(updates[stored] as Uint8Array),
  });
  for (const [stored, update] of updates.entries()) {
    replica.receive(update);
    replica.shelve(update, stored);
  }
  const emptyVector = makeYjs('c').vector();
  // A full collection makes the cache old, as it is in an agent that has run for a while.
  collect();
  collect();
  const before = process.memoryUsage().arrayBuffers;
  for (let round = 0; round < 40; round += 1) {
    expect(replica.diff(emptyVector)).toBeDefined();
    collect({ type: 'minor' });
  }
  // All 800 copies would take 26 MB.
  expect(process.memoryUsage().arrayBuffers - before).toBeLessThan(8e6);
});
