import { waiting } from '@hedgerow/core/internal/diagnostics';
import { expect, it } from 'vitest';
import { summarizeSimilar } from './waiting.ts';

const grant = (counter: number, member: string) =>
  waiting('acknowledgement', 'grant', {
    member,
    pool: 'default6',
    prefix: `fd00::${counter}:0/112`,
    counter,
    isConnected: true,
  });

it('status merges many unacknowledged grants to one member into one line, and lists a few separately', () => {
  const start = waiting('start', 'first-write', {});
  const many = [1, 2, 3, 4].map((count) => grant(count, 'birch'));
  const few = [grant(1, 'cedar'), grant(2, 'cedar')];
  expect(summarizeSimilar([start, ...many, ...few])).toEqual([
    start,
    waiting('acknowledgement', 'several', { member: 'birch', count: 4, isConnected: true }),
    ...few,
  ]);
});

it('status merges many routes that fail for the same reason into one line', () => {
  const route = (count: number, detail: string) =>
    waiting('route', 'prefix', { prefix: `10.0.${count}.0/24`, detail });
  const [many, one] = [[1, 2, 3, 4].map((count) => route(count, 'no hop')), route(5, 'cut off')];
  const whole = waiting('route-refused', 'all', { detail: 'not permitted' });
  expect(summarizeSimilar([...many, one, whole])).toEqual([
    waiting('route', 'several', { count: 4, detail: 'no hop' }),
    one,
    whole,
  ]);
});
