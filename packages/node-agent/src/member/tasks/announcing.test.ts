import { EventEmitter } from 'node:events';
import type { Cidr } from '@hedgerow/core/address';
import type { Input } from '@hedgerow/core/internal/cluster';
import { featureLevel } from '@hedgerow/core/internal/membership';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { silentLog } from '../../contract/log.ts';
import { noBlockUser } from '../feature.ts';
import type { Parts } from '../runtime/parts.ts';
import { announceAddresses } from './announcing.ts';

beforeEach(() => {
  vi.useFakeTimers();
});
afterEach(() => {
  vi.useRealTimers();
});

/** A node whose last announcement is `last`, and what it announces while its host has the addresses in `hosts`. */
function node(options: Partial<Parts['options']> = {}, last?: object) {
  const told: Input[] = [];
  const world = {
    hosts: ['192.0.2.1'] as readonly string[],
    inPools: [] as readonly Cidr[],
    rounds: 0,
  };
  const parts = {
    options,
    name: 'alder',
    log: silentLog,
    env: {
      replica: {
        members: new Map(last === undefined ? [] : [['Ka', last]]),
        admissions: { isAdmitted: () => true },
        levels: { needed: 0, of: () => 0 },
      },
    },
    state: { key: { member: 'Ka' }, store: { storeId: 's1' } },
    shell: {
      state: { pools: new Map(), register: { value: { estate: { holdings: [] } } } },
      dispatch: (input: Input) => told.push(input),
    },
    transport: { addresses: () => [] },
    events: new EventEmitter(),
    blocks: noBlockUser,
    features: [{ announcing: { onAnnounced: () => world.rounds++ } }],
  } as unknown as Parts;
  const task = announceAddresses(
    parts,
    () => world.hosts,
    () => world.inPools,
  );
  task.start?.();
  return { told, world, look: task.check, stop: () => task.stop?.(), events: parts.events };
}

const at = (...hosts: readonly string[]) => ({
  type: 'announce',
  level: featureLevel,
  body: {
    name: 'alder',
    zone: '',
    store: 's1',
    nodeAddresses: hosts,
    dial: hosts.map((host) => `/ip4/${host}/tcp/4710`),
  },
});

it('a node announces its addresses at the start, and again only when they change', () => {
  const { told, world, stop } = node();
  vi.advanceTimersByTime(120_000);
  expect(told).toEqual([at('192.0.2.1')]);
  world.hosts = ['192.0.2.22'];
  vi.advanceTimersByTime(120_000);
  expect(told).toEqual([at('192.0.2.1'), at('192.0.2.22')]);
  expect(world.rounds).toBe(2);
  stop();
  world.hosts = ['192.0.2.3'];
  vi.advanceTimersByTime(120_000);
  expect(told).toHaveLength(2);
});

it('a node keeps its last announced addresses while its host has none', () => {
  const known = { nodeAddresses: ['192.0.2.9'], dial: ['/ip4/192.0.2.9/tcp/4710'] };
  const { told, world } = node({}, known);
  world.hosts = [];
  vi.advanceTimersByTime(60_000);
  expect(told.at(-1)).toEqual(at('192.0.2.9'));
});

it('a node announces the configured addresses, whichever ones its host has', () => {
  const dial = ['/dns4/alder.example/tcp/4710'];
  const { told, world } = node({ advertise: dial, nodeAddresses: ['203.0.113.1'], zone: 'z1' });
  world.hosts = ['192.0.2.2'];
  vi.advanceTimersByTime(60_000);
  const body = { ...at('203.0.113.1').body, zone: 'z1', dial };
  expect(told).toEqual([{ type: 'announce', body, level: featureLevel }]);
});

it("a node announces its host's addresses inside pools, even if its node addresses are configured", () => {
  const { told, world, events } = node({ nodeAddresses: ['203.0.113.1'] });
  world.inPools = ['192.0.2.1/32'];
  events.emit('pools', []);
  expect(told.at(-1)).toMatchObject({
    body: { nodeAddresses: ['203.0.113.1'], inPools: ['192.0.2.1/32'] },
  });
});

it('an address that flaps for a day causes fewer than 100 announcements, and the final state is announced', () => {
  const { told, world } = node();
  for (let at = 0; at < 2_880; at += 1) {
    world.hosts = at % 2 === 0 ? ['192.0.2.1', '192.0.2.9'] : ['192.0.2.1'];
    vi.advanceTimersByTime(30_000);
  }
  expect(told.length).toBeLessThan(100);
  world.hosts = ['192.0.2.5'];
  vi.advanceTimersByTime(3_600_000);
  expect(told.at(-1)).toEqual(at('192.0.2.5'));
});

it('announces a new address at once, but not the brief loss of one', () => {
  const { told, world, look, stop } = node();
  world.hosts = ['192.0.2.1', '192.0.2.9'];
  look();
  world.hosts = ['192.0.2.9'];
  look();
  stop();
  expect(told).toEqual([at('192.0.2.1'), at('192.0.2.1', '192.0.2.9')]);
});
