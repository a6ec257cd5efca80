import { encode } from 'cborg';
import { expect, it } from 'vitest';
import type { BlockUse } from '../../contract/status.ts';
import { decodeSummary, encodeSummary } from './nodeSummary.ts';

const rows = [
  ['10.0.0.0/26', 1, 3, 62],
  ['banana', 1, 1, 1],
  ['10.0.0.64/26', 2, 0, 64],
  ['10.0.0.128/26', 3, 5, 64],
  ['10.0.1.0/24', 0, 0, 256],
];

it("decodeSummary decodes the blocks in a member's usage report, and skips a malformed prefix", () => {
  const told = decodeSummary(
    encode(['1.2.3', 60_000, 1_700_000_000_000, [['default', 3, 59, rows]]]),
  );
  expect(told).toEqual({
    version: '1.2.3',
    upMs: 60_000,
    wallMs: 1_700_000_000_000,
    pools: [
      {
        pool: 'default',
        used: 3,
        free: 59,
        blocks: [
          { prefix: '10.0.0.0/26', use: 'committed', used: 3, usable: 62 },
          { prefix: '10.0.0.64/26', use: 'resting', used: 0, usable: 64 },
          { prefix: '10.0.0.128/26', use: 'committed', closed: true, used: 5, usable: 64 },
          { prefix: '10.0.1.0/24', use: 'reserve', used: 0, usable: 256 },
        ],
      },
    ],
  });
});

it.each([
  ['invalid CBOR', new Uint8Array([0xff])],
  ['a missing field', encode(['1', 1, 1])],
  ['an unknown block state', encode(['1', 1, 1, [['p', 0, 0, [['10.0.0.0/26', 4, 0, 1]]]]])],
  ['a negative count', encode(['1', 1, 1, [['default', -1, 0, []]]])],
  [
    'more blocks than a frame has room for',
    encode(['1', 1, 1, [['p', 0, 0, Array(1025).fill(rows[0])]]]),
  ],
])('decodeSummary rejects a usage report with %s', (_name, bytes) => {
  expect(decodeSummary(bytes)).toBeUndefined();
});

it('a usage report with too many blocks for one frame keeps the open blocks of any pool first', () => {
  const blocks = (use: BlockUse['use'], group: string): BlockUse[] =>
    Array.from({ length: 900 }, (_, at) => {
      const prefix = `fd00:1111:2222:3333:4444:${group}:${(at + 0x1000).toString(16)}:7700/120`;
      return { prefix, use, used: 0, usable: Number.MAX_SAFE_INTEGER };
    });
  const pools = [
    { pool: 'kept', used: 0, free: 0, blocks: blocks('reserve', 'aaaa') },
    { pool: 'busy', used: 0, free: 0, blocks: blocks('committed', 'bbbb') },
  ];
  const bytes = encodeSummary({ version: '1', upMs: 1, wallMs: 1, pools });
  expect(bytes.length).toBeLessThan(64 * 1024);
  expect(decodeSummary(bytes)?.pools.map((pool) => pool.blocks.length)).toEqual([124, 900]);
});
