import { expect, test } from 'vitest';
import { createTestbed, smallPool } from '../testbed.ts';
import { type AgentFile, readAgentFile, readHeartbeatLink, writeAgentFile } from './agentFile.ts';

const file: Omit<AgentFile, 'layout'> = {
  member: '12D3a',
  name: 'alder',
  bootId: '',
  uptimeSeconds: 12.5,
  confirmedSeconds: 7,
  ready: true,
  wasReady: true,
  reasons: [],
  forgetRestMs: 60_000,
  pools: {},
};

function written(change: Partial<AgentFile>) {
  const { files, place } = createTestbed({ pools: [smallPool()] });
  const bootId = place.boot.slice(place.root.length + 1);
  expect(writeAgentFile(files, place.root, { ...file, bootId, ...change })).toBeUndefined();
  const read = readAgentFile(files, place.root);
  if (typeof read === 'string' || !read.ok) throw new Error('it cannot be read');
  return { read: read.value, times: readHeartbeatLink(files, place) };
}

test('agent.json truncates a thousand long reasons, and says how many it omits', () => {
  const reasons = Array.from({ length: 1000 }, (_, at) => `${at}: ${'\u0007'.repeat(5_000)}`);
  const names = Array.from({ length: 60 }, (_, at) => `pool${at}`);
  const pools = Object.fromEntries(names.map((name) => [name, { reason: reasons.join() }]));
  const { read } = written({ reasons, pools });
  expect(read.reasons).toHaveLength(9);
  expect(read.reasons[0]).toHaveLength(300);
  expect(read.reasons[8]).toBe('and 992 more, see `hedgerow status`');
  expect(Object.keys(read.pools)).toEqual(names);
  expect(read.pools['pool0']?.reason).toMatch(/^0: /);
});

test('readHeartbeatLink returns the times that were written with agent.json', () => {
  const { times } = written({});
  expect(times).toMatchObject({ uptimeSeconds: 12.5, confirmedSeconds: 7, forgetRestMs: 60_000 });
});
