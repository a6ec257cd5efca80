import { getHeapStatistics } from 'node:v8';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { startIdleGc } from './serve.ts';

beforeEach(() => {
  vi.useFakeTimers();
});
afterEach(() => {
  vi.useRealTimers();
});

const usedMb = (): number => getHeapStatistics().used_heap_size / 1e6;

/** Leaves some 70 MB of garbage, and returns what is used with it. */
function litter(): number {
  expect(Array.from({ length: 2_000_000 }, (_, at) => ({ at })).length).toBe(2_000_000);
  return usedMb();
}

it('an idle agent collects garbage within a minute', async () => {
  const tidying = startIdleGc(() => 0);
  const before = litter();
  vi.advanceTimersByTime(60_000);
  expect(usedMb()).toBeLessThan(before - 30);
  await tidying.close();
});

it('a busy agent postpones its garbage collection for about ten minutes', async () => {
  let share = 0;
  const tidying = startIdleGc(() => performance.now() * share);
  // However long it was quiet before.
  vi.advanceTimersByTime(15 * 60_000);
  share = 0.1;
  const before = litter();
  vi.advanceTimersByTime(9 * 60_000);
  expect(usedMb()).toBeGreaterThan(before - 30);
  vi.advanceTimersByTime(2 * 60_000);
  expect(usedMb()).toBeLessThan(before - 30);
  await tidying.close();
});

it('an idle agent whose heap grows by half waits ten minutes for its next collection', async () => {
  let bytes = 100;
  const tidying = startIdleGc(
    () => 0,
    () => bytes,
  );
  vi.advanceTimersByTime(20_000);
  bytes = 150;
  const before = litter();
  vi.advanceTimersByTime(9 * 60_000);
  expect(usedMb()).toBeGreaterThan(before - 30);
  vi.advanceTimersByTime(2 * 60_000);
  expect(usedMb()).toBeLessThan(before - 30);
  await tidying.close();
});
