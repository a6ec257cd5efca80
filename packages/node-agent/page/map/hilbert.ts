/**
 * Where addresses lie on the map: along a Hilbert curve, so that neighbours in number are neighbours on the map and each prefix
 * is one square, or two that touch. Positions are exact for pools of up to 100 host bits. Pure functions.
 */
import { bitsOf, type Prefix } from '@hedgerow/core/address';

/** A rectangle in map units, with its top left corner at x, y. The whole pool is 1 wide, and 1 or 0.5 high. */
export interface Rect {
  readonly x: number;
  readonly y: number;
  readonly width: number;
  readonly height: number;
}

/** A square of the Hilbert curve, with the sides `u` and `v`. The curve enters at x, y and leaves at the end of `v`. */
interface CurveSquare {
  readonly x: number;
  readonly y: number;
  readonly u: readonly [number, number];
  readonly v: readonly [number, number];
}

const unitSquare: CurveSquare = { x: 0, y: 0, u: [1, 0], v: [0, 1] };

/** The prefix length of the unit square. A pool with an odd number of host bits is the first half of it. */
function startLength(pool: Prefix): number {
  const fillsSquare = (bitsOf(pool.family) - pool.length) % 2 === 0;
  return fillsSquare ? pool.length : pool.length - 1;
}

/** One of the four quarters, in the order of the curve. */
function quarter({ x, y, u, v }: CurveSquare, at: number): CurveSquare {
  const [a, b] = [half(u), half(v)];
  if (at === 0) return { x, y, u: b, v: a };
  if (at === 1) return { x: x + a[0], y: y + a[1], u: a, v: b };
  if (at === 2) return { x: x + a[0] + b[0], y: y + a[1] + b[1], u: a, v: b };
  return { x: x + a[0] + v[0], y: y + a[1] + v[1], u: [-b[0], -b[1]], v: [-a[0], -a[1]] };
}

function half([x, y]: readonly [number, number]): readonly [number, number] {
  return [x / 2, y / 2];
}

/** The place of a prefix of a pool, or of the pool itself. */
export function rectOf(pool: Prefix, prefix: Prefix): Rect {
  const bits = bitsOf(pool.family);
  const offset = prefix.value - pool.value;
  let square = unitSquare;
  let at = startLength(pool);
  for (; at + 2 <= prefix.length; at += 2) {
    square = quarter(square, Number((offset >> BigInt(bits - at - 2)) & 3n));
  }
  if (at === prefix.length) return boundingRect(square);
  const isSecondHalf = ((offset >> BigInt(bits - at - 1)) & 1n) === 1n;
  const [x, y] = half(square.v);
  const start = isSecondHalf ? { x: square.x + x, y: square.y + y } : square;
  return boundingRect({ ...square, x: start.x, y: start.y, v: [x, y] });
}

function boundingRect({ x, y, u, v }: CurveSquare): Rect {
  const [dx, dy] = [u[0] + v[0], u[1] + v[1]];
  return {
    x: Math.min(x, x + dx),
    y: Math.min(y, y + dy),
    width: Math.abs(dx),
    height: Math.abs(dy),
  };
}

/** The prefix of this length at a point of the map. Undefined outside the pool. */
export function prefixAt(pool: Prefix, x: number, y: number, length: number): Prefix | undefined {
  if (!isInside(rectOf(pool, pool), x, y)) return undefined;
  const { family } = pool;
  const bits = bitsOf(family);
  let square = unitSquare;
  let offset = 0n;
  for (let at = startLength(pool); at < length; at += 2) {
    const quarters = [0, 1, 2, 3].map((each) => quarter(square, each));
    const found = quarters.findIndex((each) => isInside(boundingRect(each), x, y));
    const next = quarters[found];
    if (next === undefined) return undefined;
    offset |= BigInt(found) << BigInt(bits - at - 2);
    square = next;
  }
  const hostBits = BigInt(bits - length);
  return { family, value: pool.value + ((offset >> hostBits) << hostBits), length };
}

function isInside({ x, y, width, height }: Rect, atX: number, atY: number): boolean {
  return atX >= x && atY >= y && atX < x + width && atY < y + height;
}

/**
 * Returns the prefix of the same length that lies `dx` cells to the right and `dy` cells down. Returns `prefix` itself
 * if that place is outside the pool.
 */
export function neighbour(pool: Prefix, prefix: Prefix, dx: number, dy: number): Prefix {
  const { x, y, width, height } = rectOf(pool, prefix);
  const [toX, toY] = [x + (0.5 + dx) * width, y + (0.5 + dy) * height];
  return prefixAt(pool, toX, toY, prefix.length) ?? prefix;
}

/** True if both are the same prefix of one pool, or both are undefined. */
export function isSamePrefix(one: Prefix | undefined, other: Prefix | undefined): boolean {
  return one?.value === other?.value && one?.length === other?.length;
}
