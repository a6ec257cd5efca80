import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { loopDelays } from '../../support/loopDelay.ts';
import { setAdaptiveTimeout } from './adaptiveTimeout.ts';

beforeEach(() => void vi.useFakeTimers());
afterEach(() => {
  vi.useRealTimers();
  vi.restoreAllMocks();
});

it.each([
  [499, 1],
  [1000, 3],
  [3_600_000, 8],
])(
  'an event loop stall of %i ms during a timeout multiplies the timeout by %i',
  (delayMs, multiplier) => {
    const expire = vi.fn();
    setAdaptiveTimeout(1000, expire);
    vi.spyOn(loopDelays, 'within').mockReturnValue([0, delayMs, 0]);
    vi.advanceTimersByTime(multiplier * 1000 - 1);
    expect(expire).not.toHaveBeenCalled();
    vi.advanceTimersByTime(20);
    expect(expire).toHaveBeenCalledOnce();
  },
);

it('a timeout can be cancelled after it has stretched', () => {
  vi.spyOn(loopDelays, 'within').mockReturnValue([1000]);
  const expire = vi.fn();
  const cancel = setAdaptiveTimeout(1000, expire);
  vi.advanceTimersByTime(1500);
  cancel();
  vi.runAllTimers();
  expect(expire).not.toHaveBeenCalled();
});
