import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { ExchangeQueue, type Outcome } from './exchangeQueue.ts';

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

const requests = Array.from({ length: 40 }, (_, at) => Uint8Array.of(at));
const after = (ms: number, outcome: Outcome): Promise<Outcome> =>
  new Promise((resolve) => setTimeout(resolve, ms, outcome));

it("queries beyond a member's rate limit wait, and delay no query to another member", async () => {
  const perform = vi.fn((_: string, request: Uint8Array) => after(1, request));
  const queue = new ExchangeQueue({ streams: 4, rate: { points: 30, duration: 10 } }, perform);
  const replies = Promise.all(requests.map((request) => queue.send('alder', request)));
  expect(perform).toHaveBeenCalledTimes(2);
  await vi.advanceTimersByTimeAsync(10_000);
  expect(perform).toHaveBeenCalledTimes(30);
  void queue.send('birch');
  expect(perform).toHaveBeenCalledTimes(31);
  await vi.runAllTimersAsync();
  expect(await replies).toEqual(requests);
});

it('identical queued queries share one reply, but never that of a query sent before them', async () => {
  let count = 0;
  const queue = new ExchangeQueue({ streams: 2 }, () => after(1, Uint8Array.of(count++)));
  const replies = Promise.all([1, 2, 3].map(() => queue.send('alder')));
  await vi.runAllTimersAsync();
  expect(await replies).toEqual([0, 1, 1].map((each) => Uint8Array.of(each)));
});

it('all queued queries to a silent member fail after a single timeout', async () => {
  const queue = new ExchangeQueue({ streams: 4 }, () => after(1000, 'late'));
  const replies = Promise.all(requests.map((request) => queue.send('alder', request)));
  await vi.advanceTimersByTimeAsync(1000);
  expect(await replies).toEqual(requests.map(() => 'late'));
});

it('one late reply fails no other request while the member answers', async () => {
  const queue = new ExchangeQueue({ streams: 4 }, (_, request) =>
    request[0] === 0 ? after(1000, 'late') : after(100, request),
  );
  const replies = Promise.all(requests.map((request) => queue.send('alder', request)));
  await vi.runAllTimersAsync();
  expect(await replies).toEqual(['late', ...requests.slice(1)]);
});
