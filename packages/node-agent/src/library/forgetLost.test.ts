import { ok } from '@hedgerow/core';
import { expect, onTestFinished, test, vi } from 'vitest';
import type { ForgetReport } from '../contract/departures.ts';
import { createForgetter } from './forgetLost.ts';
import type { RunningMember } from './runningMember.ts';

test('a removal repeats its order as a retry, and fails once the member has started since', () => {
  vi.useFakeTimers({ toFake: ['performance'] });
  onTestFinished(() => void vi.useRealTimers());
  let outcome: Partial<ForgetReport> = { state: 'none' };
  const aboutForget = () => ok({ member: 'b', name: 'birch', ...outcome });
  const forget = vi.fn((_member: string, _options: object) => aboutForget());
  const running = { agent: { aboutForget, forget, planRemoval: () => ok({ steps: [] }) } };
  const startRemoval = () => createForgetter(running as unknown as RunningMember);

  const advance = startRemoval();
  advance(['b']);
  outcome = { state: 'refused' };
  vi.advanceTimersByTime(2_000);
  advance(['b']);
  outcome = { state: 'refused', hasRestarted: true };
  vi.advanceTimersByTime(2_000);
  expect(advance(['b'])).toMatchObject({
    error: { code: 'cannot-remove', message: expect.stringMatching(/^birch .* may have started/) },
  });

  // A new call confirms again that the member is off.
  expect(startRemoval()(['b']).ok).toBe(true);
  expect(forget.mock.calls.map(([, options]) => options)).toEqual([
    { isRetry: false },
    { isRetry: true },
    { isRetry: false },
  ]);
});
