import { EventEmitter } from 'node:events';
import { afterEach, expect, it, vi } from 'vitest';
import { noBlockUser } from '../feature.ts';
import type { Parts } from '../runtime/parts.ts';
import { watchDuplicates } from './watchDuplicates.ts';

const address = '10.1.0.7';
const attachment = { network: 'pods', container: 'c', interface: 'eth0' };
const row = { ...attachment, address, pool: 'default', block: '10.1.0.0/28' };

/** A member's consecutive answers about the address. The last one repeats, and a member without any lists nothing. */
type Answers = (object | undefined)[];

function held(pod: string, more: object = {}): object {
  return { ...attachment, pod, claim: 'first', netnsState: 'present', ...more };
}

/** The task on `a`, which has no address. `b` owns all space. */
function nodeBeside(answers: Record<string, Answers>, removed = '') {
  const names = Object.keys(answers);
  const query = vi.fn(async (member: string, question: Uint8Array) => {
    const next = answers[member] ?? [];
    if (JSON.parse(`${question}`).type === 'list')
      return Buffer.from(JSON.stringify({ rows: next.length > 0 ? [row] : [] }));
    const holder = next.length > 1 ? next.shift() : next[0];
    return Buffer.from(JSON.stringify({ isOwner: member === 'b', holder }));
  });
  const members = new Map(names.map((name) => [name, { name, connected: true }]));
  const replica = {
    members,
    present: members,
    admissions: { members: () => names },
    registers: { isGone: (member: string) => member === removed },
    view: { lookup: () => ({ owner: 'b' }) },
  };
  const parts = {
    env: { replica },
    events: new EventEmitter(),
    blocks: noBlockUser,
    shell: { state: { member: 'a', peers: members, tuning: { heartbeatMs: 60_000 } } },
    transport: { query, connected: () => names },
  } as unknown as Parts;
  const statusPublisher = { publishNow: vi.fn(), publishSoon: vi.fn(), publishLater: vi.fn() };
  return { task: watchDuplicates(parts, { statusPublisher }), query, telling: statusPublisher };
}

afterEach(() => vi.useRealTimers());

it.each([
  ['two containers', {}],
  ['two durable names', { durable: true }],
])(
  "the duplicate check reports %s with one address, and advises keeping the one on the address's owner",
  async (_, more) => {
    const { task } = nodeBeside({ c: [held('web', more)], b: [held('db', more)] });
    const [keep, stop] = [
      { node: 'b', name: 'db' },
      { node: 'c', name: 'web' },
    ];
    const duplicates = [{ address, pool: 'default', keep, stop }];
    expect(await task.compareAll()).toEqual({ duplicates, compared: 3, missing: [] });
  },
);

it.each<[string, Answers, Answers]>([
  ['a migrating VM', [held('vms/virt-launcher-db-bcdfg')], [held('vms/virt-launcher-db-hjklm')]],
  ['a container that ended without a DEL', [held('db')], [held('web', { netnsState: 'gone' })]],
  ['an address that moved during the listing', [held('db')], [undefined]],
  ['an address that moved between two answers', [held('db')], [held('web'), undefined]],
  ['an address that moved back', [held('db')], [held('web'), held('web', { claim: 'second' })]],
  ['an inherited durable name', [held('db', { durable: true })], [held('db', { durable: true })]],
])('the duplicate address check reports no duplicate for %s', async (_, b, c) => {
  expect(await nodeBeside({ b, c }).task.compareAll()).toMatchObject({
    duplicates: [],
    compared: 3,
  });
});

it('the periodic duplicate check queries no current member, and a removed host without addresses only once', async () => {
  vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] });
  const { task, query, telling } = nodeBeside({ b: [held('db')], c: [] }, 'c');
  const reported = new Promise((resolve) => telling.publishSoon.mockImplementation(resolve));
  task.start?.();
  await vi.advanceTimersByTimeAsync(10_000);
  await reported;
  await vi.advanceTimersByTimeAsync(600_000);
  task.stop?.();
  expect(query.mock.calls.map(([member]) => member)).toEqual(['c']);
});
