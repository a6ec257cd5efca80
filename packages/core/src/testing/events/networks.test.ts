import { expect, it } from 'vitest';
import { simulate } from '../run/index.ts';
import { action, actionText } from './action.ts';

it.each([
  [[0], 1],
  [[7], undefined],
  [[0, 1, 2], undefined],
])(
  'a partition of %j from three nodes counts as a fault only if it separates them: count %s',
  (apart, count) => {
    const actions = [action(1_000, 'partition', { apart, lastsMs: 5_000 })];
    const { cluster } = simulate({
      seed: 1,
      nodes: 3,
      lastsMs: 10_000,
      events: { faults: {}, actions },
    });
    expect(cluster.coverage.faults.get('partition')).toBe(count);
  },
);

it('a partition prints its side as a list', () => {
  expect(actionText(action(0, 'partition', { apart: [0, 2] }))).toContain('apart=[0,2]');
});
