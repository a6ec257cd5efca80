import { ok, refuse } from '@hedgerow/core';
import { afterEach, expect, it, vi } from 'vitest';
import { operatorAudience } from '../audience.ts';
import { watchFailedVotes } from './failedVotes.ts';

afterEach(() => vi.useRealTimers());

function watching() {
  vi.useFakeTimers();
  const [emit, putNotes] = [vi.fn(), vi.fn().mockReturnValue(ok(undefined))];
  const parts = {
    events: { emit },
    audience: operatorAudience(),
    state: { store: { putNotes } },
  };
  return { task: watchFailedVotes(parts as never), emit, putNotes };
}

it('the alarm for a vote that could not be stored lasts until the disk accepts a write, even without further votes', () => {
  const { task, putNotes } = watching();
  putNotes.mockReturnValue(refuse('storage-full', 'the disk is full'));
  task.report('the disk is full');
  vi.advanceTimersByTime(60_000);
  expect(task.alarms()).toMatchObject([{ code: 'storage', cause: 'vote-failed' }]);
  putNotes.mockReturnValue(ok(undefined));
  vi.advanceTimersByTime(15_000);
  expect([task.alarms(), vi.getTimerCount()]).toEqual([[], 0]);
});

it('votes that repeatedly cannot be stored on a working disk raise one lasting alarm', () => {
  const { task, emit } = watching();
  for (let attempt = 0; attempt < 10; attempt += 1) {
    task.report('the row is refused');
    vi.advanceTimersByTime(12_500);
    expect(task.alarms()).toHaveLength(1);
  }
  expect(emit).toHaveBeenCalledTimes(1);
});
