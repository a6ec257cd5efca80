import { afterEach, expect, it, vi } from 'vitest';
import { Timings } from '../../support/timings.ts';
import { slowWarnings } from './slowness.ts';

afterEach(() => void vi.useRealTimers());

function timingsOf(durations: readonly number[]): Timings {
  const timings = new Timings(8);
  for (const ms of durations) timings.record(ms);
  return timings;
}

const stalls = [4000, 4000, 4000, 4000, 4000];

it.each([
  ['one long pause', [60_000], [60_000], []],
  ['a busy machine', [900, 2000, 900, 2000], [2000, 2000, 2000, 2000, 2000], []],
  ['a slow disk that stalls the loop', [2000, 1, 2000, 2000], stalls, ['disk']],
  ['a disk that has recovered', [2000, 2000, 2000, 1, 1, 1, 1, 1, 1], [], []],
  ['repeated stalls', [1], stalls, ['event-loop']],
])(
  'the slowness check warns of the right cause, if any, for %s, and of none five minutes later',
  (_, syncs, delays, causes) => {
    vi.useFakeTimers();
    const timings = [timingsOf(syncs), timingsOf(delays)] as const;
    expect(slowWarnings('/state', ...timings).map(({ cause }) => cause)).toEqual(causes);
    vi.advanceTimersByTime(300_001);
    expect(slowWarnings('/state', ...timings)).toEqual([]);
  },
);
