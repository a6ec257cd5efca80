import { prefixOf } from '@hedgerow/core/address';
import { expect, test } from 'vitest';
import type { ClusterAddress } from '../../src/contract/clusterView.ts';
import type { MapAddressPage, Snapshot } from '../../src/map/snapshot.ts';
import { listingOf, noListing } from '../feed/listing.ts';
import { type Scene, sceneOf } from '../map/scene.ts';
import { find } from './find.ts';
import { clockText, nameOf, percentText } from './names.ts';
import { describePlace } from './prefixText.ts';

const piece = (owner: string, disputed = false) => ({ owner, version: 1, disputed });
const snapshot: Snapshot = {
  pools: { default: { prefix: '10.0.0.0/16', blockLength: 26 } },
  members: {
    '12D3KooWAMQhb': { name: 'alder', health: 'here' },
    '12D3KooWBirch': { name: '', health: 'silent' },
  },
  pieces: {
    'default 10.0.0.0/17': piece('12D3KooWAMQhb'),
    'default 10.0.128.0/17': piece('12D3KooWBirch', true),
  },
  blocks: { 'default 10.0.0.0/26': { use: 'committed', used: 3, size: 64, usable: 62 } },
  duplicates: {},
  notices: {},
  durablePools: {},
  pins: {},
  ranges: {},
};
const scene = sceneOf(snapshot, 'default') as Scene;

test.each([
  ['10.0.0.9/32', '10.0.0.9  alder  open, 3 of 62 in use'],
  ['10.0.0.64/26', '10.0.0.64/26  alder'],
  ['10.0.128.0/26', '10.0.128.0/26  12D3KooWBirc  disputed'],
  [
    '10.0.0.0/16',
    '10.0.0.0/16  alder, 12D3KooWBirc  disputed  3 of 62 addresses in use, in 1 block',
  ],
])('the map describes %s in one line', (place, text) => {
  expect(describePlace(scene, snapshot, prefixOf(place))).toBe(text);
});

test.each([
  ['fd00::/64', 'fd00::/64  alder  open, 3 in use'],
  ['fd00::/56', 'fd00::/56  alder  3 addresses in use, in 1 block'],
])('the map gives no capacity for %s', (place, text) => {
  const size = Number.MAX_SAFE_INTEGER;
  const six: Snapshot = {
    ...snapshot,
    pools: { six: { prefix: 'fd00::/56', blockLength: 64 } },
    pieces: { 'six fd00::/56': piece('12D3KooWAMQhb') },
    blocks: { 'six fd00::/64': { use: 'committed', used: 3, size, usable: size - 2 } },
  };
  expect(describePlace(sceneOf(six, 'six') as Scene, six, prefixOf(place))).toBe(text);
});

const web: ClusterAddress = {
  address: '10.0.0.9',
  pool: 'default',
  block: '10.0.0.0/26',
  network: 'pods',
  container: 'web-1',
  interface: 'eth0',
  node: { member: 'a', name: 'alder' },
};

function search(text: string, page: Partial<MapAddressPage> = {}) {
  return find(text, snapshot, listingOf([{ addresses: [web], missing: [], ...page }], noListing));
}

function titles(text: string, page?: Partial<MapAddressPage>): readonly string[] {
  return search(text, page).map(({ title, description }) => `${title}: ${description}`);
}

test('a search finds addresses, prefixes, members and containers', () => {
  expect(titles('10.0.0.9')).toEqual([
    '10.0.0.9: pool default, alder',
    'web-1: 10.0.0.9, pods, alder',
  ]);
  expect(titles('10.0.0.9/16')).toEqual(titles('10.0.0.9'));
  expect(titles('10.0.3.0/24')).toEqual(['10.0.3.0/24: pool default, alder']);
  expect(titles('10.7.0.1')).toEqual(['10.7.0.1: not in any pool']);
  expect(titles('ALD')).toEqual(['alder: host']);
  expect(titles('web')).toEqual(['web-1: 10.0.0.9, pods, alder']);
  expect(titles(' ')).toEqual([]);
});

test('a search names the host of a durable name, unless its pool has durable=only', () => {
  const addresses: ClusterAddress[] = [
    { ...web, pod: 'vm-1', durable: true },
    { ...web, pod: 'vm-2', durable: true, address: '10.8.0.2', container: '' },
  ];
  expect(titles('vm', { addresses })).toEqual([
    'vm-1: 10.0.0.9, durable name, alder',
    'vm-2: 10.8.0.2, durable name',
  ]);
});

test('a search lists the last known containers of a dead host, after their replacements', () => {
  const node = { member: 'b', name: 'birch' };
  const old = { ...web, address: '10.0.128.2', node };
  const page = {
    missing: [{ ...node, reason: 'unreachable' as const }],
    lastKnown: [old, { ...old, address: '10.0.128.3', container: 'db' }],
  };
  expect(titles('web-1', page)).toEqual([
    'web-1: 10.0.0.9, pods, alder',
    'web-1: 10.0.128.2, pods, last seen on birch',
  ]);
  expect(search('web-1', page).map(({ isExact }) => isExact)).toEqual([true, false]);
});

test('only a whole address or name is an exact result, which no later reply can displace', () => {
  const isExact = (text: string) => search(text)[0]?.isExact;
  expect(['10.0.0.9', 'alder', 'web-1'].map(isExact)).toEqual([true, true, true]);
  expect(['ald', 'web', 'mq'].map(isExact)).toEqual([false, false, false]);
});

test('the map formats percentages, unknown members and times for reading', () => {
  expect([0, 0.0001, 0.125, 1].map(percentText)).toEqual(['0 %', '< 0.1 %', '12.5 %', '100 %']);
  expect(nameOf(snapshot, '12D3KooWnobodyknows')).toBe('12D3KooWnobo');
  expect(clockText(new Date(2026, 0, 1, 9, 5, 7).getTime(), true)).toBe('09:05:07');
});
