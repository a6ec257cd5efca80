import { afterEach, expect, test, vi } from 'vitest';
import type { Host } from '../host.ts';
import { watchGrantObstacles } from './ownerHints.ts';

afterEach(() => void vi.useRealTimers());

test('the reason why an address request waits is written for plugins only when it changes, and removed when the request ends', () => {
  vi.useFakeTimers();
  const request = { pool: 'lan', block: '10.0.0.9/32', owner: 'b', obstacle: { kind: 'pending' } };
  const requests = new Map([['', request]]);
  const parts = {
    env: { replica: { members: new Map([['b', { name: 'birch' }]]), pins: { inForce: () => [] } } },
    shell: { state: { requests } },
  } as unknown as Host;
  const changed = vi.fn();
  const obstacles = watchGrantObstacles(parts, changed);
  const writesAfterStep = (): number => {
    obstacles.check();
    vi.advanceTimersByTime(100);
    return changed.mock.calls.length;
  };
  expect([writesAfterStep(), writesAfterStep()]).toEqual([1, 1]);
  request.obstacle = { kind: 'unreachable' };
  expect(writesAfterStep()).toBe(2);
  expect(obstacles.hints('lan')).toMatchObject([{ name: 'birch', obstacle: 'unreachable' }]);
  expect(obstacles.hints('other')).toEqual([]);
  requests.clear();
  expect([writesAfterStep(), writesAfterStep()]).toEqual([3, 3]);
  expect(obstacles.hints('lan')).toEqual([]);
});

test.each(['own', 'hold-down'])(
  'plugins are told that a forgotten host pinned the requested block, in place of the reason %s',
  (kind) => {
    const request = { pool: 'lan', block: '10.0.0.9/32', owner: 'b', obstacle: { kind } };
    const hints = (prefix: string, isGone: boolean) => {
      const pins = { inForce: () => [{ member: 'c', blocks: [{ pool: 'lan', prefix }] }] };
      const members = new Map([['c', { name: 'cedar' }]]);
      const replica = { members, pins, registers: { isGone: () => isGone } };
      const state = { requests: new Map([['key', request]]) };
      const parts = { shell: { state }, env: { replica } } as unknown as Host;
      return watchGrantObstacles(parts, () => undefined).hints('lan');
    };
    expect(hints(request.block, true)).toMatchObject([
      {
        obstacle: 'hold-down',
        detail: expect.stringContaining('kept for an earlier host named cedar (c)'),
      },
    ]);
    expect(hints(request.block, false)[0]).not.toHaveProperty('detail');
    expect(hints('10.0.0.8/32', true)[0]).not.toHaveProperty('detail');
  },
);
