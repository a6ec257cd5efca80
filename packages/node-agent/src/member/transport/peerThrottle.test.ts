import { expect, it } from 'vitest';
import { PeerThrottle } from './peerThrottle.ts';

/** A pace on simulated meters, and a function that sends messages of one cost and returns the time that they waited. */
function paced(cost: { ms: number; cpuMs: number; syncs: number }) {
  let [nowMs, cpuMs, syncs] = [0, 0, 0];
  const all = new PeerThrottle({ nowMs: () => nowMs, cpuMs: () => cpuMs, syncs: () => syncs });
  return (peer: string, count: number): number => {
    const pace = all.budgetFor(peer);
    const begunMs = nowMs;
    for (let sent = 0; sent < count; sent += 1) {
      nowMs += pace.waitMs();
      pace.charge(() => {
        nowMs += cost.ms;
        cpuMs += cost.cpuMs;
        syncs += cost.syncs;
      });
    }
    return nowMs - begunMs - count * cost.ms;
  };
}

it("a peer that keeps the node busy is limited to a fifth of the node's time, even if it opens a new stream", () => {
  const send = paced({ ms: 100, cpuMs: 100, syncs: 0 });
  expect(send('busy', 101)).toBe(0);
  send('busy', 100);
  expect(send('busy', 100)).toBe(40_000);
  expect(send('other', 100)).toBe(0);
});

it("a peer is not throttled for the time that this node's slow disk takes", () => {
  expect(paced({ ms: 500, cpuMs: 2, syncs: 1 })('owner', 10_000)).toBe(0);
});

it('a peer may cause a burst of 5,000 disk syncs, and then 100 a second', () => {
  const send = paced({ ms: 0, cpuMs: 0, syncs: 1 });
  expect(send('owner', 5000)).toBe(0);
  expect(send('owner', 1000) / 1000).toBeCloseTo(10, 1);
});
