import { expect, it } from 'vitest';
import { GossipBatches, gossipLimits } from './batches.ts';

const { atOnce, intervalMs, maxBytes, maxUpdates, windowMs } = gossipLimits;

function node() {
  let nowMs = 0;
  let timers: { readonly atMs: number; readonly run: () => void }[] = [];
  const sent: [string, ...number[]][] = [];
  const batches = new GossipBatches<string, number>({
    nowMs: () => nowMs,
    after: (ms, run) => void timers.push({ atMs: nowMs + ms, run }),
    send: (to, items) => void sent.push([to, ...items]),
  });
  const waits = (ms: number): typeof sent => {
    nowMs += ms;
    const due = timers.filter(({ atMs }) => atMs <= nowMs);
    timers = timers.filter(({ atMs }) => atMs > nowMs);
    for (const { run } of due) run();
    return sent.splice(0);
  };
  return { batches, waits, timers: () => timers.length };
}

function loaded(): ReturnType<typeof node> {
  const one = node();
  for (let at = 0; at < atOnce; at += 1) one.batches.forward('a', at, 1);
  expect(one.waits(0)).toHaveLength(atOnce);
  return one;
}

it('under load each peer gets one message per interval, until the load ends', () => {
  const { batches, waits, timers } = loaded();
  for (const item of [1, 2]) for (const to of 'ab') batches.forward(to, item, 1);
  expect(waits(intervalMs - 1)).toEqual([]);
  expect(waits(1).map(String)).toEqual(['a,1,2', 'b,1,2']);
  batches.forward('b', 3, 1);
  expect([waits(0), waits(intervalMs)]).toEqual([[], [['b', 3]]]);
  expect([waits(windowMs), timers()]).toEqual([[], 0]);
  batches.forward('a', 4, 1);
  expect(waits(0)).toEqual([['a', 4]]);
});

it("a node's own update is gossiped at once, after the updates that are already queued", () => {
  const { batches, waits } = loaded();
  batches.forward('a', 1, 1);
  batches.publish('a', 2, 1);
  expect([waits(0), waits(intervalMs)]).toEqual([[['a', 1, 2]], []]);
});

it('a batch is sent before it exceeds its bounds', () => {
  const { batches, waits } = loaded();
  for (let at = 0; at <= maxUpdates; at += 1) batches.forward('a', at, 1);
  expect(waits(0).map(({ length }) => length - 1)).toEqual([maxUpdates]);
  batches.forward('a', -1, maxBytes + 1);
  batches.forward('a', -2, 1);
  expect(waits(intervalMs).map(String)).toEqual([`a,${maxUpdates}`, 'a,-1', 'a,-2']);
});
