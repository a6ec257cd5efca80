import { EventEmitter } from 'node:events';
import type { AddNote } from '@hedgerow/core/internal/claims';
import type { SignedRecord } from '@hedgerow/core/internal/entries';
import { expect, test } from 'vitest';
import type { Status } from '../contract/status.ts';
import type { AgentEvents } from '../member/index.ts';
import { createMetrics, type MeasuredAgent } from './metrics.ts';
import { testAgent } from './testAgent.ts';

const events = new EventEmitter<AgentEvents>();
const adds: AddNote[] = [];
const agent = {
  ...testAgent,
  counts: () => ({
    registerWrites: 7,
    messages: { sent: 2, received: 3 },
    bytes: { sent: 20, received: 30 },
  }),
  takeAdds: () => adds.splice(0),
  poolCounts: async () => [
    { pool: 'default', used: 1, free: 2, reserve: 3, static: 4, withheld: 5, capacity: 6 },
  ],
  podUse: async () => [
    { pod: 'lab/web-1', pool: 'default', addresses: 2 },
    { pod: 'a"b\\c\nd', pool: 'default', addresses: 1 },
    { pod: 'db', pool: 'default', addresses: 1 },
  ],
  on: events.on.bind(events),
  off: events.off.bind(events),
} as unknown as MeasuredAgent;

function grant(writer: string, owner: string): SignedRecord {
  return { writer, body: { kind: 'grant', owner } } as SignedRecord;
}

test('each metrics scrape has the current values, and counts no ADD twice', async () => {
  const metrics = createMetrics(agent, '1.2.3');
  const { member } = testAgent.status();
  events.emit('ownership', [grant(member, 'b'), grant('b', member), grant('b', 'c')]);
  adds.push({ isGiven: true, ms: 1.5 }, { isGiven: true, ms: 2.5 }, { isGiven: false, ms: 5000 });
  const text = await metrics.text();
  for (const line of [
    'hedgerow_info{version="1.2.3",member="12D3a",name="alder"} 1',
    'hedgerow_state{state="ready"} 1',
    'hedgerow_state{state="joining"} 0',
    'hedgerow_members{heard="no"} 1',
    'hedgerow_waiting{code="space"} 1',
    'hedgerow_register_writes_total 7',
    'hedgerow_message_bytes_total{direction="received"} 30',
    'hedgerow_pod_addresses{namespace="lab",pod="web-1",pool="default"} 2',
    'hedgerow_pod_addresses{namespace="",pod="db",pool="default"} 1',
    String.raw`hedgerow_pod_addresses{namespace="",pod="a\"b\\c\nd",pool="default"} 1`,
    'hedgerow_grants_total{direction="given"} 1',
    'hedgerow_grants_total{direction="taken"} 1',
    'hedgerow_add_duration_seconds_bucket{le="0.002",outcome="given"} 1',
    'hedgerow_add_duration_seconds_count{outcome="given"} 2',
    'hedgerow_add_duration_seconds_count{outcome="none"} 1',
  ]) {
    expect(text.split('\n')).toContain(line);
  }
  expect(await metrics.text()).toContain('hedgerow_add_duration_seconds_count{outcome="given"} 2');
  metrics.stop();
  expect(events.listenerCount('ownership')).toBe(0);
});

test("the metrics show the checkpoint's generation, its entries and whether it is overdue", async () => {
  const checkpoint = { generation: 7, entries: 5000, dueAt: 1027, isOverdue: true };
  const status = (): Status => ({ ...testAgent.status(), checkpoint });
  const metrics = createMetrics({ ...agent, status }, '1.2.3');
  const lines = (await metrics.text()).split('\n');
  expect(lines.filter((line) => line.startsWith('hedgerow_checkpoint'))).toEqual([
    'hedgerow_checkpoint_generation 7',
    'hedgerow_checkpoint_entries 5000',
    'hedgerow_checkpoint_overdue 1',
  ]);
  metrics.stop();
});

test('the metrics count both ADD outcomes as 0 before the first ADD', async () => {
  const metrics = createMetrics(agent, '1.2.3');
  const lines = (await metrics.text()).split('\n');
  for (const outcome of ['given', 'none'])
    expect(lines).toContain(`hedgerow_add_duration_seconds_count{outcome="${outcome}"} 0`);
  metrics.stop();
});

test('fenced addresses are counted by pool, and are 0 without a migration', async () => {
  const pool = 'default';
  const free = { committed: 0, reserve: 0 };
  const pools = [{ name: pool, prefix: '10.0.0.0/16', blockLength: 26, holdings: [], free }];
  let status: Status = { ...testAgent.status(), pools };
  const metrics = createMetrics({ ...agent, status: () => status }, '1.2.3');
  expect(await metrics.text()).toContain(`hedgerow_fenced_addresses{pool="${pool}"} 0\n`);
  const fenced = ['10.0.0.0/26'];
  const open = { pool, state: 'open', generation: 1, range: fenced, fenced, members: [] } as const;
  status = { ...status, migrations: [{ ...open, fencedAddresses: 64 }] };
  expect(await metrics.text()).toContain(`hedgerow_fenced_addresses{pool="${pool}"} 64\n`);
  metrics.stop();
});

test('the metrics count durable addresses in ordinary and durable=only pools', async () => {
  const pool = {
    prefix: '10.8.0.0/20',
    blockLength: 26,
    holdings: [],
    free: { committed: 0, reserve: 0 },
  };
  const status = (): Status => ({
    ...testAgent.status(),
    pools: [{ ...pool, name: 'lan', durableAddresses: 2 }],
    sharedNames: {
      state: 'serving',
      voters: [],
      pools: [{ name: 'vpn', prefix: '10.9.0.0/20', names: 3 }],
    },
  });
  const metrics = createMetrics({ ...agent, status }, '1.2.3');
  const text = await metrics.text();
  metrics.stop();
  expect(text).toContain('hedgerow_durable_addresses{pool="lan"} 2');
  expect(text).toContain('hedgerow_durable_addresses{pool="vpn"} 3');
});
