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
const minCell = 12;
/** The side, in pixels, of one address at the maximum zoom. */
const maxCell = 140;

/** Centres the pool on the screen, at the largest scale that fits. */
export function frameOf(pool: Prefix, { width, height }: Size): Frame {
  const shape = rectOf(pool, pool);
  const unit = Math.max(1, Math.min(width - 2 * margin, (height - 2 * margin) / shape.height));
  return { left: (width - unit) / 2, top: (height - unit * shape.height) / 2, unit };
}

/** Converts a rectangle from map units to screen pixels. */
export function onScreen({ left, top, unit }: Frame, { x, y, k }: Transform, rect: Rect): Rect {
  return {
    x: (left + rect.x * unit) * k + x,
    y: (top + rect.y * unit) * k + y,
    width: rect.width * unit * k,
    height: rect.height * unit * k,
  };
}

/** True if any part of the rectangle is on the screen. */
export function isVisible({ x, y, width, height }: Rect, size: Size): boolean {
  return x < size.width && y < size.height && x + width > 0 && y + height > 0;
}

/** Converts a point from screen pixels to map units. */
export function onMap(
  { left, top, unit }: Frame,
  { x, y, k }: Transform,
  atX: number,
  atY: number,
): Point {
  return { x: ((atX - x) / k - left) / unit, y: ((atY - y) / k - top) / unit };
}

/** The transform that centres `rect` and makes it fill the fraction `part` of the screen, up to the scale `maxZoom`. */
export function closeUp(
  frame: Frame,
  size: Size,
  rect: Rect,
  part: number,
  maxZoom: number,
): Transform {
  const fits = Math.min(size.width / rect.width, size.height / rect.height) / frame.unit;
  const middle = { x: rect.x + rect.width / 2, y: rect.y + rect.height / 2 };
  return centred(frame, size, middle, Math.min(Math.max(1, fits * part), maxZoom));
}

/** The transform of this scale that puts a point of the map in the middle. */
export function centred({ left, top, unit }: Frame, size: Size, at: Point, k: number): Transform {
  return {
    x: size.width / 2 - (left + at.x * unit) * k,
    y: size.height / 2 - (top + at.y * unit) * k,
    k,
  };
}

/** How far one can zoom into a pool. */
export function maxScale({ pool }: Scene, { unit }: Frame): number {
  return Math.max(1, maxCell / (sideOf(pool, bitsOf(pool.family)) * unit));
}

/** The prefix length that is selectable at this zoom: parts of the pool, then blocks, then addresses. */
export function lengthAt({ pool, blockLength }: Scene, { unit }: Frame, scale: number): number {
  const bits = bitsOf(pool.family);
  const isSeen = (length: number): boolean => sideOf(pool, length) * unit * scale >= minCell;
  if (isSeen(bits)) return bits;
  let length = blockLength;
  while (length > pool.length && !isSeen(length)) length -= 1;
  return length;
}

/** The shorter side of a prefix of this length, in units of the map. */
export function sideOf(pool: Prefix, length: number): number {
  const { width, height } = rectOf(pool, { ...pool, length });
  return Math.min(width, height);
}
