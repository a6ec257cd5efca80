import { type Prefix, prefixOf, splitInto } from '@hedgerow/core/address';
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { neighbour, prefixAt, type Rect, rectOf } from './hilbert.ts';

const touches = (a: Rect, b: Rect): boolean => {
  const [across, down] = [
    Math.min(a.x + a.width, b.x + b.width) - Math.max(a.x, b.x),
    Math.min(a.y + a.height, b.y + b.height) - Math.max(a.y, b.y),
  ];
  return (across === 0 && down > 0) || (down === 0 && across > 0);
};

const area = ({ width, height }: Rect): number => width * height;

/** A prefix inside another, by its length and the bits below. */
const inside = (pool: Prefix, length: number, bits: bigint): Prefix => {
  const host = BigInt((pool.family === 4 ? 32 : 128) - length);
  const free = (1n << BigInt(length - pool.length)) - 1n;
  return { ...pool, length, value: pool.value + ((bits & free) << host) };
};

describe('a pool on the map', () => {
  test.each(['10.0.0.0/16', '10.0.0.0/17', 'fd00::/113'])(
    "the consecutive blocks of %s are adjacent, and fill the pool's area",
    (text) => {
      const pool = prefixOf(text);
      const blocks = [...splitInto(pool, pool.length + 7)].map((block) => rectOf(pool, block));
      expect(blocks).toHaveLength(128);
      for (const [at, block] of blocks.entries()) {
        const next = blocks[at + 1];
        if (next !== undefined) expect(touches(block, next)).toBe(true);
      }
      expect(blocks.reduce((sum, block) => sum + area(block), 0)).toBe(area(rectOf(pool, pool)));
    },
  );

  test('has width 1, and height 0.5 if its number of host bits is odd', () => {
    for (const [text, height] of [
      ['10.0.0.0/16', 1],
      ['10.128.0.0/9', 0.5],
    ] as const) {
      expect(rectOf(prefixOf(text), prefixOf(text))).toEqual({ x: 0, y: 0, width: 1, height });
    }
  });
});

test("the centre of a prefix's rectangle maps back to that prefix, in pools of any size", async () => {
  const pools = ['10.0.0.0/8', '10.128.0.0/9', '10.0.3.128/25', 'fd00::/64', 'fd00:0:0:8000::/49'];
  await fc.assert(
    fc.property(
      fc.constantFrom(...pools),
      fc.nat(),
      fc.bigInt(0n, 1n << 90n),
      (text, more, bits) => {
        const pool = prefixOf(text);
        const most = pool.family === 4 ? 32 : 128;
        const prefix = inside(pool, pool.length + (more % (most - pool.length + 1)), bits);
        const { x, y, width, height } = rectOf(pool, prefix);
        expect(prefixAt(pool, x + width / 2, y + height / 2, prefix.length)).toEqual(prefix);
      },
    ),
  );
});

test('the neighbour of a prefix touches it, and no prefix lies outside the pool', () => {
  const pool = prefixOf('10.0.0.0/24');
  const first = prefixOf('10.0.0.0/28');
  const right = neighbour(pool, first, 1, 0);
  expect(touches(rectOf(pool, first), rectOf(pool, right))).toBe(true);
  expect(neighbour(pool, right, -1, 0)).toEqual(first);
  expect(neighbour(pool, first, -1, 0)).toEqual(first);
  expect(prefixAt(pool, 1, 0, 28)).toBeUndefined();
});
