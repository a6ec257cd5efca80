import { expect, it } from 'vitest';
import { TokenBucket } from './tokenBucket.ts';

it('TokenBucket delays only a long burst, and a long pause does not allow a longer one', () => {
  const pace = new TokenBucket(100);
  for (let nowMs of [0, 3_600_000]) {
    const delays = Array.from({ length: 9 }, () => {
      const delayMs = pace.recordRun(nowMs);
      nowMs += delayMs;
      return delayMs;
    });
    expect(delays).toEqual([0, 0, 0, 0, 0, 0, 100, 100, 100]);
  }
});
