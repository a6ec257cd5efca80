import { prefixOf } from '@hedgerow/core/address';
import { expect, test } from 'vitest';
import type { Snapshot } from '../../src/map/snapshot.ts';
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

test('a search finds addresses, prefixes, members and containers', () => {
  const web = { address: '10.0.0.9', pool: 'default', block: '10.0.0.0/26', network: 'pods' };
  const held = [
    { ...web, container: 'web-1', interface: 'eth0', node: { member: 'a', name: 'alder' } },
  ];
  const titles = (text: string) =>
    find(text, snapshot, held).map(({ title, description }) => `${title}: ${description}`);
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

test('the map formats percentages, unknown members and times for reading', () => {
  expect([0, 0.0001, 0.125, 1].map(percentText)).toEqual(['0 %', '< 0.1 %', '12.5 %', '100 %']);
  expect(nameOf(snapshot, '12D3KooWnobodyknows')).toBe('12D3KooWnobo');
  expect(clockText(new Date(2026, 0, 1, 9, 5, 7).getTime(), true)).toBe('09:05:07');
});
