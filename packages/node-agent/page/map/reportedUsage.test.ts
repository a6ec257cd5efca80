import { prefixOf } from '@hedgerow/core/address';
import { expect, test } from 'vitest';
import { blockAt, describePlace, usageText } from '../text/prefixText.ts';
import { withReportedBlocks } from './reportedUsage.ts';
import { type Scene, sceneOf, usedAddressCount } from './scene.ts';

const piece = (owner: string) => ({ owner, version: 1, disputed: false });
const snapshot = {
  pools: { default: { prefix: '10.0.0.0/16', blockLength: 26 } },
  members: { a: { name: 'alder', health: 'here' }, b: { name: 'birch', health: 'heard' } },
  pieces: { 'default 10.0.0.0/17': piece('a'), 'default 10.0.128.0/17': piece('b') },
  blocks: { 'default 10.0.0.0/26': { use: 'committed', used: 3, size: 64 } },
  duplicates: {},
  notices: {},
  durablePools: {},
  pins: {},
  ranges: {},
} as const;
const own = sceneOf(snapshot, 'default') as Scene;
const blocks = [
  { prefix: '10.0.128.0/26', use: 'committed', used: 12, usable: 62 },
  { prefix: '10.0.128.64/26', use: 'committed', closed: true, used: 5, usable: 64 },
  { prefix: '10.0.129.0/26', use: 'committed', used: 1_000_000, usable: 64 },
  { prefix: '10.0.192.0/18', use: 'reserve', used: 0, usable: 16_384 },
] as const;
const pool = { used: 17, free: 50, blocks };
const pools = [
  { pool: 'default', ...pool },
  { pool: 'other', ...pool },
];
const scene = withReportedBlocks(own, new Map([['b', { atMs: 7, pools }]]));

test('the map includes the blocks of other members, with the sender and time of each report', () => {
  expect(scene.blocks).toHaveLength(5);
  expect(blockAt(scene, prefixOf('10.0.128.9/32'))?.reportedBy).toEqual({ member: 'b', atMs: 7 });
  expect(blockAt(scene, prefixOf('10.0.0.9/32'))?.reportedBy).toBeUndefined();
});

test("the map shows a member's reported usage, which is unknown and not zero without a report", () => {
  expect(['a', 'b'].map((member) => usedAddressCount(scene, snapshot, member))).toEqual([3, 17]);
  expect(['a', 'b'].map((member) => usedAddressCount(own, snapshot, member))).toEqual([
    3,
    undefined,
  ]);
  const idle = { atMs: 7, pools: [{ pool: 'default', used: 0, free: 0, blocks: [] }] };
  expect(usedAddressCount(withReportedBlocks(own, new Map([['b', idle]])), snapshot, 'b')).toBe(0);
});

test.each([
  ['10.0.128.0/26', 'open, 12 of 62 in use'],
  ['10.0.128.64/26', 'closed, 5 of 64 in use'],
  ['10.0.129.0/26', 'open, 64 of 64 in use'],
  ['10.0.200.0/26', 'in reserve'],
])('the map describes the block %s as: %s', (place, text) => {
  const block = blockAt(scene, prefixOf(place));
  expect(block && usageText(block)).toBe(text);
});

test('the description of a prefix sums the usage of its blocks, and omits usage that was not reported', () => {
  expect(describePlace(scene, snapshot, prefixOf('10.0.128.0/24'))).toBe(
    '10.0.128.0/24  birch  17 of 126 addresses in use, in 2 blocks',
  );
  expect(describePlace(own, snapshot, prefixOf('10.0.128.0/24'))).toBe('10.0.128.0/24  birch');
});
