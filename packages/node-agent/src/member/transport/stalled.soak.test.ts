// A node that stalls does not blame its peer.
import { afterEach, expect, it } from 'vitest';
import { sampleLoopDelay } from '../../support/loopDelay.ts';
import { roundTripsTimeoutMs } from './protocols.ts';
import { closeAll, closeLater, psk, startPeer } from './testPeers.ts';

afterEach(closeAll);

it('a handshake survives a stall that is longer than its timeout', async () => {
  const stopSampling = sampleLoopDelay();
  closeLater(async () => stopSampling());
  let stalls = 0;
  const keys = (): readonly Uint8Array[] => {
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, roundTripsTimeoutMs(2) + 100);
    stalls += 1;
    return [psk];
  };
  const [listener, dialler] = [await startPeer(1, { keys }), await startPeer(2)];
  const dialled = await dialler.transport.dial(listener.transport.addresses());
  expect(dialled).toEqual({ ok: true, value: listener.member });
  expect(stalls).toBe(1);
});
