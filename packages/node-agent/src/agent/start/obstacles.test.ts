import { afterEach, expect, test, vi } from 'vitest';
import type { BlockUse } from '../../report/index.ts';
import type { Parts } from '../parts/index.ts';
import { obstacleIn, watchObstacles } from './obstacles.ts';

afterEach(() => void vi.useRealTimers());

test.each<[Partial<BlockUse>, string | undefined]>([
  [{ used: 1 }, 'in-use'],
  [{}, 'idle'],
  [{ closed: true }, undefined],
  [{ use: 'resting', prefix: '10.0.0.0/28' }, 'hold-down'],
  [{ use: 'reserve' }, undefined],
  [{ used: 1, prefix: '10.0.0.8/32' }, undefined],
])('an owner that reports %j has the obstacle %s', (block, obstacle) => {
  const blocks = [
    { prefix: '10.0.0.9/32', use: 'committed', used: 0, usable: 1, ...block } as const,
  ];
  const told = { pools: [{ pool: 'lan', used: 0, free: 0, blocks }] };
  expect(obstacleIn(told, 'lan', '10.0.0.9/32')).toBe(obstacle);
});

test('an unreachable owner is reported while the plugin waits, and not for longer', async () => {
  vi.useFakeTimers();
  const sought = { pool: { name: 'lan' }, block: '10.0.0.9/32' };
  const view = { lookup: () => ({ owner: 'b' }) };
  const parts = {
    env: { replica: { view, members: new Map([['b', { name: 'birch' }]]) } },
    state: { key: { member: 'a' } },
    shell: { state: { peers: new Map(), sought: new Map([['', sought]]) } },
  } as unknown as Parts;
  const changed = vi.fn();
  const obstacles = watchObstacles(parts, changed);
  obstacles.look();
  await vi.advanceTimersByTimeAsync(500);
  expect(obstacles.hints('lan')).toMatchObject([{ name: 'birch', obstacle: 'unreachable' }]);
  obstacles.look();
  await vi.advanceTimersByTimeAsync(2_000);
  expect(obstacles.hints('lan')).toEqual([]);
  expect(changed.mock.calls).toEqual([[true], [false]]);
});
