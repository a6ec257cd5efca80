/** Pure functions that compute the visible part of the map and its scale. */
import { bitsOf, type Prefix } from '@hedgerow/core/address';
import { type Rect, rectOf } from './hilbert.ts';
import type { Scene } from './scene.ts';

/** A size in CSS pixels. */
export interface Size {
  readonly width: number;
  readonly height: number;
}

/** What d3-zoom calls a transform. */
export interface Transform {
  readonly x: number;
  readonly y: number;
  readonly k: number;
}

/** A point of the map. */
export interface Point {
  readonly x: number;
  readonly y: number;
}

/** The position and scale of the whole pool before any zoom. */
export interface Frame {
  readonly left: number;
  readonly top: number;
  /** Pixels for one unit of the map. */
  readonly unit: number;
}

const margin = 10;
/** The side, in pixels, of the smallest selectable cell. */
const minCellPx = 12;
/** The side, in pixels, of one address at the maximum zoom. */
const maxCellPx = 140;

/** Centres the pool on the screen, at the largest scale that fits. */
export function fitFrame(pool: Prefix, { width, height }: Size): Frame {
  const shape = rectOf(pool, pool);
  const unit = Math.max(1, Math.min(width - 2 * margin, (height - 2 * margin) / shape.height));
  return { left: (width - unit) / 2, top: (height - unit * shape.height) / 2, unit };
}

/** Converts a rectangle from map units to screen pixels. */
export function mapToScreen({ left, top, unit }: Frame, { x, y, k }: Transform, rect: Rect): Rect {
  return {
    x: (left + rect.x * unit) * k + x,
    y: (top + rect.y * unit) * k + y,
    width: rect.width * unit * k,
    height: rect.height * unit * k,
  };
}

/** Larger than any screen, and small enough for a canvas, which computes with 32-bit floats. In pixels. */
const maxCoordinate = 2 ** 15;

/** Cuts off what lies far outside the screen. At the zoom of one IPv6 address, an owner's area spans 10^14 pixels. */
export function clipForCanvas({ x, y, width, height }: Rect): Rect {
  const clip = (at: number): number => Math.min(Math.max(at, -maxCoordinate), maxCoordinate);
  return {
    x: clip(x),
    y: clip(y),
    width: clip(x + width) - clip(x),
    height: clip(y + height) - clip(y),
  };
}

/** True if any part of the rectangle is on the screen. */
export function isVisible({ x, y, width, height }: Rect, size: Size): boolean {
  return x < size.width && y < size.height && x + width > 0 && y + height > 0;
}

/** Converts a point from screen pixels to map units. */
export function screenToMap(
  { left, top, unit }: Frame,
  { x, y, k }: Transform,
  atX: number,
  atY: number,
): Point {
  return { x: ((atX - x) / k - left) / unit, y: ((atY - y) / k - top) / unit };
}

/** The transform that centres `rect` and makes it fill the fraction `screenFraction` of the screen, up to the scale `maxZoom`. */
export function zoomToRect(
  frame: Frame,
  size: Size,
  rect: Rect,
  screenFraction: number,
  maxZoom: number,
): Transform {
  const fitScale = Math.min(size.width / rect.width, size.height / rect.height) / frame.unit;
  const middle = { x: rect.x + rect.width / 2, y: rect.y + rect.height / 2 };
  return centreOn(frame, size, middle, Math.min(Math.max(1, fitScale * screenFraction), maxZoom));
}

/** The transform of this scale that puts a point of the map in the middle. */
export function centreOn({ left, top, unit }: Frame, size: Size, at: Point, k: number): Transform {
  return {
    x: size.width / 2 - (left + at.x * unit) * k,
    y: size.height / 2 - (top + at.y * unit) * k,
    k,
  };
}

/** How far one can zoom into a pool. */
export function maxScale({ pool }: Scene, { unit }: Frame): number {
  return Math.max(1, maxCellPx / (sideLength(pool, bitsOf(pool.family)) * unit));
}

/** The prefix length that is selectable at this zoom: parts of the pool, then blocks, then addresses. */
export function selectableLength(
  { pool, blockLength }: Scene,
  { unit }: Frame,
  scale: number,
): number {
  const bits = bitsOf(pool.family);
  const isLargeEnough = (length: number): boolean =>
    sideLength(pool, length) * unit * scale >= minCellPx;
  if (isLargeEnough(bits)) return bits;
  let length = blockLength;
  while (length > pool.length && !isLargeEnough(length)) length -= 1;
  return length;
}

/** The shorter side of a prefix of this length, in units of the map. */
export function sideLength(pool: Prefix, length: number): number {
  const { width, height } = rectOf(pool, { ...pool, length });
  return Math.min(width, height);
}
