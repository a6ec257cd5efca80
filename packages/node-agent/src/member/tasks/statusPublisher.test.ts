import { EventEmitter } from 'node:events';
import { expect, it } from 'vitest';
import type { AgentEvents } from '../../contract/agent.ts';
import type { Status } from '../../contract/status.ts';
import { createStatusEvents } from './statusPublisher.ts';

/** The events that these statuses cause, in order. */
function told(...looks: readonly (readonly [Status['state'], free: number, reserve: number])[]) {
  const events = new EventEmitter<AgentEvents>();
  const heard: unknown[] = [];
  for (const name of ['state', 'ready', 'full'] as const) {
    events.on(name, (...args: readonly unknown[]) => heard.push([name, ...args]));
  }
  const look = createStatusEvents(events);
  for (const [state, committed, reserve] of looks) {
    const prefix = '10.0.0.0/24';
    const pool = { name: 'a', prefix, blockLength: 26, holdings: [], free: { committed, reserve } };
    const waiting = committed > 0 ? [] : [{ code: 'space' as const, pool: 'a', message: 'none' }];
    look({ state, pools: [pool], waiting });
  }
  return heard;
}

it('the agent emits state for each change of state, and ready when it becomes able to allocate', () => {
  expect(told(['joining', 1, 0], ['ready', 1, 0], ['isolated', 1, 0], ['ready', 1, 0])).toEqual([
    ['state', 'joining', undefined],
    ['state', 'ready', 'joining'],
    ['ready'],
    ['state', 'isolated', 'ready'],
    ['state', 'ready', 'isolated'],
  ]);
  expect(told(['ready', 1, 0], ['quarantined', 1, 0], ['ready', 1, 0])).toContainEqual(['ready']);
});

it('the agent emits full once for a full pool, and again only after the pool had free addresses', () => {
  const full = (...free: readonly number[]) =>
    told(...free.map((each) => ['ready', each, 0] as const)).filter((each) =>
      (each as readonly unknown[]).includes('full'),
    );
  expect(full(0, 0)).toEqual([['full', 'a', 'none']]);
  expect(full(0, 3, 0)).toHaveLength(2);
  expect(told(['ready', 0, 64])).not.toContainEqual(['full', 'a', 'none']);
});
