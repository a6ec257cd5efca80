import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { defaultTuning } from '../contract/index.ts';
import { zeroAllocationRate } from '../state/index.ts';
import {
  addAllocations,
  headroomHalfLifeMs,
  lowWatermark,
  supplyLeadTimeMs,
} from './allocationRate.ts';

const marks = { lowFree: 16, highFree: 160 };
const lead = 3_000;

it('the lead time for opening blocks covers an agent restart, or a grant from slow donors', () => {
  expect(supplyLeadTimeMs({ requestTimeoutMs: 1_000 })).toBe(30_000);
  expect(supplyLeadTimeMs({ requestTimeoutMs: 20_000 })).toBe(41_000);
});

describe('the estimated demand for addresses', () => {
  it('equals the size of a single burst', () => {
    expect(addAllocations(zeroAllocationRate, 40, 0, lead)).toEqual({
      level: 40,
      headroom: 40,
      atMs: 0,
    });
  });

  it('adds up allocations within the lead time, and lets older ones decay', () => {
    const burst = addAllocations(zeroAllocationRate, 40, 0, lead);
    expect(addAllocations(burst, 40, 0, lead).level).toBe(80);
    expect(addAllocations(burst, 40, lead, lead).level).toBeCloseTo(40 + 40 / Math.E);
    expect(addAllocations(burst, 40, 100 * lead, lead).level).toBeCloseTo(40);
  });

  it('is not changed by a clock that goes back', () => {
    const burst = addAllocations(zeroAllocationRate, 40, 1_000, lead);
    expect(addAllocations(burst, 0, 0, lead)).toMatchObject({ level: 40, headroom: 40 });
  });
});

describe('the low watermark', () => {
  const markAfter = (taken: number, passedMs = 0): number =>
    lowWatermark(addAllocations(zeroAllocationRate, taken, 0, lead), marks, passedMs);

  it('is lowFree while few addresses are allocated', () => {
    expect([markAfter(0), markAfter(16)]).toEqual([16, 16]);
  });

  it('rises with a burst, up to highFree', () => {
    expect([markAfter(100), markAfter(1_000)]).toEqual([100, 160]);
  });

  it('halves every five minutes after a burst', () => {
    expect([markAfter(100, headroomHalfLifeMs), markAfter(100, 2 * headroomHalfLifeMs)]).toEqual([
      50, 25,
    ]);
  });
});

describe('the low watermark with default settings', () => {
  const lead = supplyLeadTimeMs(defaultTuning);

  it('is a steady allocation rate times the lead time, and decays once allocations stop', () => {
    let pace = zeroAllocationRate;
    const end = 10 * lead;
    for (let nowMs = 0; nowMs <= end; nowMs += 500) pace = addAllocations(pace, 1, nowMs, lead);
    const mark = lowWatermark(pace, defaultTuning, end);
    expect(mark).toBeGreaterThanOrEqual((2 * lead) / 1_000);
    expect(mark).toBeLessThan((2 * lead) / 1_000 + 5);
    expect(lowWatermark(pace, defaultTuning, end + headroomHalfLifeMs)).toBe(
      Math.ceil(pace.headroom / 2),
    );
    expect(lowWatermark(pace, defaultTuning, end + 20 * headroomHalfLifeMs)).toBe(
      defaultTuning.lowFree,
    );
  });

  it('stays between lowFree and highFree for any demand, even if the clock jumps', async () => {
    const event = fc.record({ taken: fc.nat(100_000), nowMs: fc.integer({ min: -1e6, max: 1e9 }) });
    const tuning = fc.record({ lowFree: fc.nat(300), highFree: fc.nat(300) });
    await fc.assert(
      fc.property(fc.array(event), tuning, fc.integer(), (events, marks, atMs) => {
        let pace = zeroAllocationRate;
        for (const { taken, nowMs } of events) pace = addAllocations(pace, taken, nowMs, lead);
        const mark = lowWatermark(pace, marks, atMs);
        expect(mark).toBeGreaterThanOrEqual(marks.lowFree);
        expect(mark).toBeLessThanOrEqual(Math.max(marks.lowFree, marks.highFree));
      }),
    );
  });
});
