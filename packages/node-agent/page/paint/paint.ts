/** Draws the map. Omits details when zoomed out, so that frames stay fast with 10,000 blocks. */
import { isVisible, onScreen } from '../map/camera.ts';
import { colourOf } from '../map/colours.ts';
import { type Rect, rectOf } from '../map/hilbert.ts';
import { paintBlocks } from './blocks.ts';
import { ink } from './look.ts';
import { paintNames } from './names.ts';
import type { Picture, Seen } from './picture.ts';

/** How long an outline takes to fade out before it expires. */
const fadeMs = 3000;
/** The smallest spacing, in pixels, at which the grid is drawn. */
const minStep = 12;

/** Redraws the whole map. `scale`: device pixels per CSS pixel. */
export function paint(context: CanvasRenderingContext2D, picture: Picture, scale: number): void {
  const { size, style } = picture;
  context.setTransform(scale, 0, 0, scale, 0, 0);
  context.fillStyle = style.background;
  context.fillRect(0, 0, size.width, size.height);
  const seen = seenAreas(picture);
  paintAreas(context, picture, seen);
  paintGrid(context, picture);
  paintBlocks(context, picture);
  paintDisputes(context, picture, seen);
  paintNames(context, picture, seen);
  paintHighlights(context, picture);
}

function seenAreas({ scene, frame, camera, size }: Picture): readonly Seen[] {
  const seen: Seen[] = [];
  for (const area of scene.areas) {
    const at = onScreen(frame, camera, area.rect);
    if (isVisible(at, size)) seen.push({ area, at });
  }
  return seen;
}

/**
 * Fills each owner's areas with the background, slightly enlarged, and then with its colour. That leaves a border
 * between two owners, and none between the pieces of one.
 */
function paintAreas(
  context: CanvasRenderingContext2D,
  { style, colours, chosen, isSilent }: Picture,
  seen: readonly Seen[],
): void {
  for (let from = 0; from < seen.length; ) {
    const { owner = '' } = seen[from]?.area ?? {};
    let to = from;
    while (seen[to]?.area.owner === owner) to += 1;
    const own = seen.slice(from, to);
    from = to;
    context.fillStyle = style.background;
    for (const { at } of own) fill(context, at, lineOf(at));
    context.globalAlpha = chosen === undefined || chosen === owner ? 1 : 0.2;
    context.fillStyle = colourOf(colours, owner, style.theme);
    for (const { at } of own) fill(context, at, 0);
    context.fillStyle = style.silent;
    if (isSilent(owner)) for (const { at } of own) fill(context, at, 0);
    context.globalAlpha = 1;
  }
}

/** The width of an area's border. It is thinner for small areas, which it would otherwise hide. */
function lineOf({ width, height }: Rect): number {
  return Math.min(1.5, Math.min(width, height) / 8);
}

/** Fills a rectangle, enlarged by `more` pixels on each side. */
function fill(
  context: CanvasRenderingContext2D,
  { x, y, width, height }: Rect,
  more: number,
): void {
  context.fillRect(x - more, y - more, width + 2 * more, height + 2 * more);
}

/** Lines between blocks, as long as they are far enough from each other. */
function paintGrid(
  context: CanvasRenderingContext2D,
  { scene, frame, camera, size }: Picture,
): void {
  const { pool, blockLength } = scene;
  const block = rectOf(pool, { ...pool, length: blockLength });
  const step = Math.max(block.width, block.height) * frame.unit * camera.k;
  if (step < minStep) return;
  const { x, y, width, height } = onScreen(frame, camera, rectOf(pool, pool));
  const [right, bottom] = [Math.min(x + width, size.width), Math.min(y + height, size.height)];
  const [left, top] = [Math.max(x, 0), Math.max(y, 0)];
  context.fillStyle = ink(0.12);
  for (let at = x + step * Math.max(1, Math.ceil(-x / step)); at < right - 1; at += step) {
    context.fillRect(Math.round(at), top, 1, bottom - top);
  }
  for (let at = y + step * Math.max(1, Math.ceil(-y / step)); at < bottom - 1; at += step) {
    context.fillRect(left, Math.round(at), right - left, 1);
  }
}

function paintDisputes(
  context: CanvasRenderingContext2D,
  { style }: Picture,
  seen: readonly Seen[],
): void {
  for (const { area, at } of seen) {
    if (!area.isDisputed) continue;
    context.fillStyle = style.disputed;
    fill(context, at, 0);
    context.strokeStyle = style.alarm;
    context.lineWidth = 2;
    outline(context, at, 2);
  }
}

function paintHighlights(
  context: CanvasRenderingContext2D,
  { highlights, frame, camera, style }: Picture,
): void {
  for (const { rect, kind, untilMs = Number.POSITIVE_INFINITY } of highlights) {
    const at = onScreen(frame, camera, rect);
    context.globalAlpha = Math.min(1, Math.max(0, (untilMs - Date.now()) / fadeMs));
    // Two contrasting lines, one within the other, are visible on every colour.
    context.strokeStyle = style.background;
    context.lineWidth = kind === 'pointer' ? 3 : 5;
    outline(context, at, 0);
    context.strokeStyle = kind === 'fresh' ? style.highlight : style.text;
    context.lineWidth = kind === 'pointer' ? 1 : 2;
    if (kind === 'pin') context.setLineDash([3, 2]);
    outline(context, at, 0);
    context.setLineDash([]);
  }
  context.globalAlpha = 1;
}

/** Outlines a rectangle, at a size of at least 4 pixels so that it stays visible. */
function outline(context: CanvasRenderingContext2D, at: Rect, inset: number): void {
  const [width, height] = [Math.max(at.width - inset, 4), Math.max(at.height - inset, 4)];
  context.strokeRect(at.x + inset / 2, at.y + inset / 2, width, height);
}
