// Which addresses are probed, on a mocked network. tests/network/holdDownProbe.system.test.ts sends real packets.

import { EventEmitter } from 'node:events';
import { prefixOf } from '@hedgerow/core/address';
import { durableKey } from '@hedgerow/core/internal/estate';
import { Pools } from '@hedgerow/core/internal/membership';
import { afterEach, expect, it, vi } from 'vitest';
import type { Host } from '../../containers/host.ts';
import type { ProbeTarget } from '../../containers/lan/index.ts';
import { probeHoldDowns } from '../../containers/tasks/probeHoldDowns.ts';
import { createProbeRoutes } from './probeRoutes.ts';

vi.mock('../../containers/lan/probe.ts', () => ({
  filterCorrectlyRouted: async (all: ProbeTarget[]) =>
    all.filter(({ text }) => !['10.2.0.5', '10.3.255.255'].includes(text)),
  probe: async (all: ProbeTarget[]) =>
    all
      .filter(
        ({ text, via }) => text === '10.1.31.7' || (via === '10.0.0.3' && text === '10.8.0.9'),
      )
      .map(({ text }) => text),
}));
vi.mock('../../containers/networks/networks.ts', async (original) => ({
  ...(await original<object>()),
  interfaceAddresses: async () => [
    { device: 'lo', prefix: prefixOf('10.0.0.0/14'), address: prefixOf('10.0.0.2/32') },
  ],
  hostRouters: async () => [],
}));
vi.mock('../../member/status/localPools.ts', () => ({
  withHostsExcluded: (_: Host, pools: unknown) => pools,
}));
vi.mock('@hedgerow/core/internal/cluster', () => ({
  holdingsToProbe: ({ register }: Host['shell']['state']) =>
    register.value.estate.holdings.filter(({ use }) => use === 'resting'),
  prefixesToProbeFirst: () => wanted.map(prefixOf),
}));
const wanted = vi.hoisted((): string[] => []);
const noAuthorities = { current: [], ever: new Set<string>() };
const info = vi.fn();
const probeExempt: Host['probeExempt'] = new Map();
afterEach(() => {
  vi.useRealTimers();
  info.mockClear();
  probeExempt.clear();
  wanted.length = 0;
});
vi.mock('@hedgerow/core/internal/entries', async (original) => ({
  ...(await original<object>()),
  recordId: () => 'r',
}));
vi.mock('@hedgerow/core/internal/register', async (original) => ({
  ...(await original<object>()),
  decodeProof: () => ({ ok: true, value: { owner: 'former' } }),
}));

/** What the probe found in all batches: the first failure, or else the addresses that answered. */
async function probed(...given: Parameters<typeof reports>): Promise<unknown> {
  const all = await reports(...given);
  expect(all).not.toEqual([]);
  const failed = all.find(({ failure }) => failure !== undefined);
  return failed?.failure ?? [...new Set(all.flatMap(({ answered }) => answered))];
}

/** The reports for a prefix that was committed with the fields `before`, and is in hold-down after a restart of the agent. */
async function reports(
  prefix: string,
  pool: object = {},
  before: object = {},
  created: object = {},
  inherited: object = {},
): Promise<readonly { prefix: string; answered: string[]; failure?: string }[]> {
  const plain = { name: 'p', prefix: '10.0.0.0/8', blockLength: 32, subnet: 'pool' } as const;
  const pools = new Pools([{ ...plain, ...created }], noAuthorities);
  vi.useFakeTimers();
  const dispatch = vi.fn();
  const notes: Record<string, string> = {};
  const store = {
    note: (name: string) => ({ ok: true, value: notes[name] }),
    putNotes: (more: object) => ({ ok: true, value: Object.assign(notes, more) }),
  };
  const members = new Map([['target', { member: 'target', nodeAddresses: ['10.0.0.3'] }]]);
  for (const phase of [
    { use: 'committed', ...before },
    { use: 'resting', ...inherited },
  ]) {
    const state = {
      holdDownDeadlines: new Map(phase.use === 'resting' ? [[prefix, 0]] : []),
      tuning: { heartbeatMs: 60_000 },
      register: { value: { estate: { holdings: [{ pool: 'p', prefix, record: 'r', ...phase }] } } },
    };
    const task = probeHoldDowns({
      pools: [{ ...plain, ...pool }],
      shell: { state, dispatch },
      state: { store },
      env: {
        replica: { members, pools, ids: () => [] },
        get nowMs() {
          return Date.now();
        },
      },
      routing: { writesRoutes: true, probeRoutes: createProbeRoutes({ setTemporary: vi.fn() }) },
      probeExempt,
      log: { info, warn: vi.fn() },
      options: {},
      events: new EventEmitter(),
    } as unknown as Host);
    task.start?.();
    await vi.advanceTimersByTimeAsync(20_000);
    task.stop?.();
  }
  return dispatch.mock.calls.map(([report]) => report);
}

it.each([{ range: ['10.1.31.1-10.1.31.6'] }, { exclude: ['10.1.31.7/32'] }])(
  'the hold-down probe skips an address that %j has always kept out of the pool',
  async (settings) => {
    expect(await probed('10.1.31.0/28', settings, {}, settings)).toEqual([]);
  },
);

it('the hold-down probe skips an inherited durable address, but not its neighbours', async () => {
  const withOffset = (offset: number) =>
    probed('10.1.31.0/28', {}, {}, {}, { durableKeys: `${durableKey('laptop')}:${offset}` });
  expect(await withOffset(7)).toEqual([]);
  expect(await withOffset(6)).toEqual(['10.1.31.7']);
});

it('the hold-down probe covers all of a small range in a very large prefix', async () => {
  const settings = { range: ['10.1.0.1-10.1.31.9'] };
  expect(await probed('10.0.0.0/15', settings, {}, settings)).toEqual(['10.1.31.7']);
});

it("the hold-down probe covers addresses that were removed from the pool's ranges", async () => {
  expect(await probed('10.1.31.0/28', { range: ['10.1.0.1-10.1.0.9'] })).toEqual(['10.1.31.7']);
});

it('the hold-down probe covers all of a prefix that needs several rounds', async () => {
  expect(await probed('10.1.0.0/19')).toEqual(['10.1.31.7']);
});

it('the hold-down probe reports each batch once, starting with the one that has a requested block', async () => {
  wanted.push('10.1.9.64/26');
  const batches = (await reports('10.1.0.0/20')).map(({ prefix }) => prefix);
  expect(batches).toEqual(['10.1.8.0/22', '10.1.0.0/22', '10.1.4.0/22', '10.1.12.0/22']);
  expect(info).toHaveBeenCalledTimes(4);
});

it('all of a very large prefix stays in hold-down only while an address in its first blocks answers', async () => {
  const promisedTo = { member: 'target', id: '1' };
  expect(await probed('10.8.0.0/15', {}, { promisedTo })).toContain('10.8.0.9 answered');
  expect(await probed('10.10.0.0/15', {}, { promisedTo })).toEqual([]);
  expect(await probed('10.8.0.0/15', { routes: 'none' })).toEqual([]);
});

it('the hold-down probe fails if an on-link address, other than the broadcast address, is routed elsewhere', async () => {
  expect(await probed('10.2.0.0/28')).toContain('`ip route get 10.2.0.5` shows another route');
  expect(await probed('10.3.255.240/28')).toEqual([]);
});

it('the hold-down probe goes via the target of a handover, even after the handover has ended', async () => {
  expect(await probed('10.8.0.9/32')).toContain('is unknown');
  const promisedTo = { member: 'target', id: '1' };
  expect(await probed('10.8.0.9/32', {}, { promisedTo })).toEqual(['10.8.0.9']);
});

it('the hold-down probe includes an excluded address, unless that is routed elsewhere', async () => {
  expect(await probed('10.1.31.0/28', { exclude: ['10.1.31.7/32'] })).toEqual(['10.1.31.7']);
  expect(await probed('10.2.0.0/28', { exclude: ['10.2.0.5/32'] })).toEqual([]);
});

it.each([
  ['holds while the address is excluded', ['10.1.31.7/32'], 'resting', []],
  ['ends with the exclusion', [], 'resting', ['10.1.31.7']],
  ['does not apply to a later hold-down', ['10.1.31.7/32'], 'committed', ['10.1.31.7']],
])("an address's exemption from the hold-down probe %s", async (_, exclude, use, answered) => {
  probeExempt.set('10.1.31.7', prefixOf('10.1.31.7/32'));
  expect(await probed('10.1.31.0/28', { exclude }, { use })).toEqual(answered);
});

it.each([
  ['10.1.31.0/28', /continues: 10.1.31.7 answered the probe on lo$/],
  ['10.1.30.0/28', /ends: no address answered the probe on lo$/],
  ['10.2.0.0/28', /continues, because the probe failed/],
  ['10.8.0.8/32', /ends: no address answered the probe via 10.0.0.3.*misses macvlan/],
])('the hold-down probe logs its result for %s once', async (prefix, result) => {
  await probed(prefix, {}, { promisedTo: { member: 'target', id: '1' } });
  expect(info.mock.calls).toEqual([[{ pool: 'p' }, expect.stringMatching(result)]]);
});

it('the hold-down probe goes via the former owner, even if a checkpoint drops the reclaim record immediately', async () => {
  vi.useFakeTimers();
  const [dispatch, events] = [vi.fn(), new EventEmitter()];
  const holding = { pool: 'p', prefix: '10.8.0.9/32', record: 'r', use: 'resting' };
  const body = { kind: 'reclaim', owner: 'heir', predecessors: [] };
  const entries = [{ type: 'ownership', body, certificate: new Uint8Array(1) }];
  const members = new Map([['former', { member: 'former', nodeAddresses: ['10.0.0.3'] }]]);
  const state = {
    member: 'heir',
    holdDownDeadlines: new Map([[holding.prefix, 0]]),
    tuning: { heartbeatMs: 1_000 },
    register: { value: { estate: { holdings: [holding] } } },
  };
  const task = probeHoldDowns({
    pools: [{ name: 'p', prefix: '10.0.0.0/8', blockLength: 32, subnet: 'pool' }],
    shell: { state, dispatch },
    state: { store: { note: () => ({ ok: true }), putNotes: () => ({ ok: true }) } },
    env: {
      replica: {
        members,
        pools: new Pools([], noAuthorities),
        ids: () => entries.keys(),
        get: (at: number) => entries[at],
      },
    },
    routing: { writesRoutes: true, probeRoutes: createProbeRoutes({ setTemporary: vi.fn() }) },
    probeExempt,
    log: { info, warn: vi.fn() },
    options: {},
    events,
  } as unknown as Host);
  task.start?.();
  events.emit('ownership', entries);
  entries.length = 0;
  await vi.advanceTimersByTimeAsync(1_000);
  task.stop?.();
  expect(dispatch.mock.lastCall?.[0]).toMatchObject({ answered: ['10.8.0.9'] });
});
