import { EventEmitter } from 'node:events';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { testAgent } from '../api/testAgent.ts';
import type { AgentEvents } from '../member/index.ts';
import { HistoryRecorder, type RecordedAgent } from './recorder.ts';
import type { Change } from './snapshot.ts';

beforeEach(() => vi.useFakeTimers());
afterEach(() => vi.useRealTimers());

/** An agent whose pool goes from member to member, and how often it was asked. */
function startAgent() {
  const events = new EventEmitter<AgentEvents>();
  let owner = 'alder';
  const asked = { map: 0, status: 0 };
  const piece = { prefix: '10.0.0.0/16', version: 1, disputed: false };
  const agent: RecordedAgent = {
    status: () => {
      asked.status += 1;
      return testAgent.status();
    },
    members: testAgent.members,
    pools: testAgent.pools,
    planRemoval: testAgent.planRemoval,
    map: () => {
      asked.map += 1;
      const [pool] = testAgent.map().pools;
      if (pool === undefined) throw new Error('the test agent has a pool');
      return { ...testAgent.map(), pools: [{ ...pool, pieces: [{ ...piece, owner }] }] };
    },
    on: events.on.bind(events) as RecordedAgent['on'],
    off: events.off.bind(events) as RecordedAgent['off'],
  };
  const give = (to: string): void => {
    owner = to;
    events.emit('ownership', []);
  };
  return { agent, asked, events, give };
}

const key = 'default 10.0.0.0/16';

test('a viewer of the map gets the history, and then only changes', () => {
  const { agent, asked, give } = startAgent();
  const recorder = new HistoryRecorder(agent);
  const told: Change[] = [];
  const { past, end } = recorder.subscribe((change) => told.push(change));
  expect(past.start.pieces[key]).toMatchObject({ owner: 'alder' });
  vi.advanceTimersByTime(10_000);
  expect(told).toEqual([]);
  expect(asked.map).toBe(1);
  give('birch');
  vi.advanceTimersByTime(1000);
  expect(told).toHaveLength(1);
  expect(told[0]?.set).toEqual({
    pieces: { [key]: { owner: 'birch', version: 1, disputed: false } },
  });
  end();
  give('cedar');
  vi.advanceTimersByTime(60_000);
  expect(told).toHaveLength(1);
  expect(recorder.subscribe(() => {}).past.changes).toHaveLength(2);
  recorder.stop();
});

test("the map's recorder reads the status rarely without viewers, and never after it has stopped", () => {
  const { agent, asked, events } = startAgent();
  const recorder = new HistoryRecorder(agent);
  asked.status = 0;
  vi.advanceTimersByTime(60_000);
  expect(asked.status).toBeLessThanOrEqual(4);
  const { end } = recorder.subscribe(() => {});
  asked.status = 0;
  vi.advanceTimersByTime(60_000);
  expect(asked.status).toBeGreaterThan(20);
  end();
  recorder.stop();
  asked.status = 0;
  vi.advanceTimersByTime(600_000);
  expect(asked.status).toBe(0);
  expect(events.eventNames()).toEqual([]);
});

test("the map's recorder spaces out costly status reads to use 1% of a CPU", () => {
  const { agent, asked } = startAgent();
  let spentMs = 0;
  vi.spyOn(process, 'cpuUsage').mockImplementation((before) => ({
    user: 1000 * spentMs - (before?.user ?? 0),
    system: 0,
  }));
  const status = (): ReturnType<RecordedAgent['status']> => {
    spentMs += 100;
    return agent.status();
  };
  const recorder = new HistoryRecorder({ ...agent, status });
  recorder.subscribe(() => {});
  asked.status = 0;
  vi.advanceTimersByTime(100_000);
  expect(asked.status).toBe(10);
  recorder.stop();
  vi.restoreAllMocks();
});
