import { formatPrefix, prefixOf } from '@hedgerow/core/address';
import { expect, test } from 'vitest';
import type { Snapshot } from '../../src/map/snapshot.ts';
import {
  fitFrame,
  mapToScreen,
  maxScale,
  screenToMap,
  selectableLength,
  zoomToRect,
} from './camera.ts';
import { areasAt, cellRects, type Scene, sceneOf, sharesOf, spareUseAt } from './scene.ts';

const piece = (owner: string) => ({ owner, version: 1, disputed: false });
const snapshot: Snapshot = {
  pools: { default: { prefix: '10.0.0.0/16', blockLength: 26 } },
  members: {},
  pieces: {
    'default 10.0.0.0/17': piece('birch'),
    'default 10.0.128.0/18': piece('alder'),
    'default 10.0.192.0/18': piece('birch'),
    'other 10.1.0.0/16': piece('cedar'),
  },
  blocks: { 'default 10.0.128.0/26': { use: 'committed', used: 3, size: 64 } },
  duplicates: {},
  notices: {},
  durablePools: {},
  pins: {},
  ranges: {},
};
const scene = sceneOf(snapshot, 'default') as Scene;
const size = { width: 1000, height: 800 };
const frame = fitFrame(scene.pool, size);

test("the scene of a pool has only that pool's areas and blocks, and each member's share", () => {
  expect(sceneOf(snapshot, 'none')).toBeUndefined();
  expect(scene.areas.map(({ owner }) => owner)).toEqual(['alder', 'birch', 'birch']);
  expect(sharesOf(scene)).toEqual(
    new Map([
      ['alder', 0.25],
      ['birch', 0.75],
    ]),
  );
  expect(cellRects(scene, scene.blocks[0] as Scene['blocks'][0])).toHaveLength(64);
});

test('in a pool of ranges, only the ranges are drawn, and the rest is spare', () => {
  const pools = { default: { prefix: '10.0.0.0/16', blockLength: 26, hasRanges: true } } as const;
  const ranges = { 'default birch': { ranges: ['10.0.0.0/26'], isIncomplete: false } };
  const ofRanges = sceneOf({ ...snapshot, pools, ranges }, 'default') as Scene;
  expect(ofRanges.rangeAreas?.map(({ prefix }) => formatPrefix(prefix))).toEqual(['10.0.0.0/26']);
  const places = ['10.0.0.0/26', '10.0.0.64/26', '10.0.128.0/26'].map(prefixOf);
  expect(places.map((place) => spareUseAt(ofRanges, place))).toEqual([
    undefined,
    'free',
    undefined,
  ]);
  expect(places.flatMap((place) => spareUseAt(scene, place) ?? [])).toEqual([]);
});

test.each([
  ['10.0.4.0/26', 'excluded'],
  ['10.0.9.7/32', 'excluded'],
  ['10.0.5.0/26', 'reserved'],
  ['10.0.4.0/22', 'partly free'],
  ['10.0.9.0/26', 'partly free'],
  ['10.0.6.0/26', 'free'],
])('in a pool of ranges with exclusions and a static area, %s is %s', (place, use) => {
  const pool = {
    prefix: '10.0.0.0/16',
    blockLength: 26,
    hasRanges: true,
    excluded: ['10.0.4.0/24', '10.0.9.7/32'],
    withheld: ['10.0.4.0/23'],
  } as const;
  const ofRanges = sceneOf({ ...snapshot, pools: { default: pool } }, 'default') as Scene;
  expect(spareUseAt(ofRanges, prefixOf(place))).toBe(use);
});

test('areasAt returns the owned areas that overlap a prefix', () => {
  const ownersAt = (text: string) => areasAt(scene, prefixOf(text)).map(({ owner }) => owner);
  expect(ownersAt('10.0.128.64/26')).toEqual(['alder']);
  expect(ownersAt('10.0.128.0/17')).toEqual(['alder', 'birch']);
});

test('the pointer selects longer prefixes as the user zooms in, down to single addresses', () => {
  const lengths = [1, 3, 60].map((scale) => selectableLength(scene, frame, scale));
  expect(lengths).toEqual([26, 26, 32]);
  expect(selectableLength({ ...scene, blockLength: 30 }, frame, 1)).toBe(28);
});

test('a close-up centres the chosen block, and screen coordinates convert back to map coordinates', () => {
  const [block] = scene.blocks as [Scene['blocks'][0]];
  const camera = zoomToRect(frame, size, block.rect, 0.5, maxScale(scene, frame));
  const { x, y, height } = mapToScreen(frame, camera, block.rect);
  expect(y + height / 2).toBeCloseTo(400);
  expect(height).toBeCloseTo(400);
  const point = screenToMap(frame, camera, x, y);
  expect(point.x).toBeCloseTo(block.rect.x, 9);
  expect(formatPrefix(block.prefix)).toBe(block.cidr);
});
