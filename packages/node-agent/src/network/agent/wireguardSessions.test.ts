import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { FakeKernel } from '../testKernel.ts';
import { WireguardSessions } from './wireguardSessions.ts';

let kernel: FakeKernel;
let sessions: WireguardSessions;
beforeEach(() => {
  vi.useFakeTimers();
  kernel = new FakeKernel();
  sessions = new WireguardSessions({ network: 'abcdef', self: 'alder', port: 1, key: 'A' }, kernel);
  setHandshake(0);
});
afterEach(() => {
  vi.useRealTimers();
});

function setHandshake(atMs: number): void {
  const peer = `B\t(none)\t192.0.2.9:9\tfe80::1/128\t${Math.floor(atMs / 1_000)}\t0\t0\t25`;
  kernel.outputs.set('wg show', `secret\tA\t1\toff\n${peer}`);
}

async function secondsWaited(): Promise<number> {
  const beganMs = performance.now();
  await Promise.all([
    sessions.awaitHandshakes(['B'], new AbortController().signal),
    vi.runAllTimersAsync(),
  ]);
  return (performance.now() - beganMs) / 1_000;
}

it('a probe waits for a late WireGuard handshake', async () => {
  setTimeout(() => setHandshake(Date.now()), 24_500);
  expect(await secondsWaited()).toBe(25);
});

it('probes wait 30 s for the handshake of a silent host, once for all batches', async () => {
  setHandshake(Date.now());
  await sessions.inputs();
  setHandshake(0);
  expect([await secondsWaited(), await secondsWaited()]).toEqual([30, 0]);
});

it("a probe waits until any WireGuard session from before the agent's start has expired", async () => {
  expect(await secondsWaited()).toBe(210);
});

it('a probe fails if its WireGuard peer is missing', async () => {
  await expect(sessions.awaitHandshakes(['C'], new AbortController().signal)).rejects.toThrow(
    'no peer',
  );
});

it.each([
  [170, []],
  [190, ['B']],
  [-3_600, ['B']],
])(
  "if a WireGuard peer's last handshake was %i s ago, the agent recreates the peers %j",
  async (seconds, expired) => {
    setHandshake(Date.now() - seconds * 1_000);
    expect(await sessions.inputs()).toMatchObject({ expired });
  },
);

it('a suspected clone keeps the WireGuard peers that it had at its start, until it is proven to be a clone', async () => {
  expect(await sessions.inputs('possible')).toMatchObject({ isSilenced: false });
  expect(await sessions.inputs('proven')).toMatchObject({ isSilenced: true });
});

it('a suspected clone that starts without WireGuard peers adds none until it is confirmed', async () => {
  kernel.outputs.delete('wg show');
  expect(await sessions.inputs('possible')).toMatchObject({ isSilenced: true });
  expect(await sessions.inputs()).toMatchObject({ isSilenced: false });
});
