// When test files start, and in which order.

import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { Admission } from '../../scripts/test/admission.ts';
import { CPU_HEAVY_FILES, startOrder } from '../../scripts/test/order.ts';
import { testFiles } from '../../scripts/test/tiers.mjs';

describe('the test scheduler, with six files queued', () => {
  let idleMs: number;
  let started: number[];
  let leave: readonly (() => void)[];

  beforeEach(() => {
    vi.useFakeTimers();
    idleMs = 0;
    started = [];
    const admission = new Admission(() => idleMs);
    leave = Array.from({ length: 6 }, (_, at) => admission.enter(() => started.push(at)));
  });
  afterEach(() => vi.useRealTimers());

  it('keeps three running on a busy machine', () => {
    vi.advanceTimersByTime(60_000);
    expect(started).toEqual([0, 1, 2]);
    leave[1]?.();
    leave[1]?.();
    expect(started).toEqual([0, 1, 2, 3]);
  });

  it('starts a fourth while the CPU is idle, and returns to three when it is busy', () => {
    vi.advanceTimersByTime(60_000);
    idleMs += 4_000;
    vi.advanceTimersByTime(60_000);
    expect(started).toEqual([0, 1, 2, 3]);
    leave[3]?.();
    expect(started).toEqual([0, 1, 2, 3]);
  });

  it('skips a file that was cancelled while it waited', () => {
    leave[3]?.();
    leave[0]?.();
    expect(started).toEqual([0, 1, 2, 4]);
  });
});

describe('the order of the system tier', () => {
  const files: readonly string[] = testFiles('system');

  it('has every file once, also in a selection', () => {
    for (const selected of [files, CPU_HEAVY_FILES, files.slice(0, 1)])
      expect(startOrder(selected).toSorted()).toEqual(selected.toSorted());
  });

  it('never puts two CPU-heavy files in a row', () => {
    const order = startOrder(files);
    expect(order.filter((file) => CPU_HEAVY_FILES.includes(file))).toEqual(CPU_HEAVY_FILES);
    for (const file of CPU_HEAVY_FILES)
      expect(CPU_HEAVY_FILES).not.toContain(order[order.indexOf(file) + 1]);
  });
});
