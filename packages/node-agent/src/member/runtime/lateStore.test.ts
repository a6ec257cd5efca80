import { ok, refuse } from '@hedgerow/core';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { silentLog } from '../../contract/log.ts';
import type { Store } from '../store/index.ts';
import { createDeferredStore } from './storedSet.ts';

beforeEach(() => {
  vi.useFakeTimers();
});
afterEach(() => {
  vi.useRealTimers();
});

const update = (n: number): Uint8Array => new Uint8Array([n]);

type Answer = ReturnType<Store['appendUpdates']>;

/** A batching store, with the size of each write, the updates reported as stored, and the warnings. */
function lateStore(answer: Answer = ok(undefined)) {
  const writes: number[] = [];
  const warnings: object[] = [];
  const appendUpdates = (updates: readonly Uint8Array[]): Answer => {
    writes.push(updates.length);
    return answer;
  };
  const log = { ...silentLog, warn: (fields: object) => warnings.push(fields) };
  const stored: Uint8Array[] = [];
  const late = createDeferredStore({ appendUpdates }, log, (each) => stored.push(each));
  return { late, writes, stored, warnings };
}

it('updates that arrive within 200 ms are stored in one write', () => {
  const { late, writes, stored } = lateStore();
  late.storeLater(update(1));
  late.storeLater(update(2));
  expect([writes, stored]).toEqual([[], []]);
  vi.advanceTimersByTime(200);
  expect([writes, stored]).toEqual([[2], [update(1), update(2)]]);
  late.storeLater(update(3));
  vi.advanceTimersByTime(200);
  expect(writes).toEqual([2, 1]);
});

it('a batch of 256 updates is stored without delay', () => {
  const { late, writes } = lateStore();
  for (let n = 0; n < 300; n++) late.storeLater(update(n));
  expect(writes).toEqual([256]);
  vi.advanceTimersByTime(200);
  expect(writes).toEqual([256, 44]);
});

it('flush stores the pending updates, and no further write follows', () => {
  const { late, writes } = lateStore();
  late.storeLater(update(1));
  expect(late.flush()).toBe(true);
  vi.advanceTimersByTime(1000);
  expect(writes).toEqual([1]);
});

it('a failed write logs a warning, and its updates are kept for the next write', () => {
  const { late, writes, warnings } = lateStore(refuse('storage-full', 'no room'));
  late.storeLater(update(1));
  late.flush();
  expect(warnings).toEqual([{ problem: 'no room' }]);
  late.storeLater(update(2));
  late.flush();
  expect(writes).toEqual([1, 2]);
  expect(late.flush()).toBe(false);
});
