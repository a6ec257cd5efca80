import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { Clock } from './clock.ts';

describe('Clock', () => {
  it('never goes back, and converts a future local time to world time', async () => {
    const change = fc.record({
      wait: fc.nat(1_000),
      rate: fc.integer({ min: 0, max: 4 }),
      ahead: fc.nat(50),
    });
    await fc.assert(
      fc.property(fc.array(change), (changes) => {
        const clock = new Clock();
        let nowMs = 0;
        let lastMs = 0;
        for (const { wait, rate, ahead } of changes) {
          nowMs += wait;
          expect(clock.localMs(nowMs)).toBeGreaterThanOrEqual(lastMs);
          clock.change(nowMs, rate, ahead);
          lastMs = clock.localMs(nowMs);
          const dueMs = clock.worldMs(lastMs + 100);
          if (rate > 0) expect(clock.localMs(dueMs)).toBeCloseTo(lastMs + 100, 6);
          else expect(dueMs).toBe(Number.POSITIVE_INFINITY);
        }
      }),
    );
  });
});
