/** Draws the map. Omits details when zoomed out, so that frames stay fast with 10,000 blocks. */
import { clipForCanvas, isVisible, mapToScreen } from '../map/camera.ts';
import { colourOf } from '../map/colours.ts';
import { type Rect, rectOf } from '../map/hilbert.ts';
import { paintBlocks } from './blocks.ts';
import { overlayColour } from './mapStyle.ts';
import { paintNames } from './names.ts';
import type { Picture, VisibleArea } from './picture.ts';

/** How long an outline takes to fade out before it expires. */
const fadeMs = 3000;
/** The smallest spacing, in pixels, at which the grid is drawn. */
const minGridSpacing = 12;

/** Redraws the whole map. `scale`: device pixels per CSS pixel. */
export function paint(context: CanvasRenderingContext2D, picture: Picture, scale: number): void {
  const { size, style } = picture;
  context.setTransform(scale, 0, 0, scale, 0, 0);
  context.fillStyle = style.background;
  context.fillRect(0, 0, size.width, size.height);
  const visibleAreas = findVisibleAreas(picture);
  if (picture.scene.rangeAreas) paintSpareSpace(context, picture);
  paintAreas(context, picture, visibleAreas);
  paintGrid(context, picture);
  paintBlocks(context, picture);
  paintDisputes(context, picture, visibleAreas);
  paintNames(context, picture, visibleAreas);
  paintHighlights(context, picture);
}

function findVisibleAreas({ scene, frame, camera, size }: Picture): readonly VisibleArea[] {
  const visibleAreas: VisibleArea[] = [];
  for (const area of scene.rangeAreas ?? scene.areas) {
    const screenRect = mapToScreen(frame, camera, area.rect);
    if (isVisible(screenRect, size)) visibleAreas.push({ area, screenRect });
  }
  return visibleAreas;
}

/** Any host can get a spare range, so the pool's background has no owner's colour. What is not free is darker. */
function paintSpareSpace(
  context: CanvasRenderingContext2D,
  { scene: { pool, withheld }, frame, camera, style }: Picture,
): void {
  context.fillStyle = style.spare;
  fill(context, mapToScreen(frame, camera, rectOf(pool, pool)), 0);
  context.fillStyle = overlayColour(0.25);
  for (const prefix of withheld) fill(context, mapToScreen(frame, camera, rectOf(pool, prefix)), 0);
}

/**
 * Fills each owner's areas with the background, slightly enlarged, and then with its colour. That leaves a border
 * between two owners, and none between the pieces of one.
 */
function paintAreas(
  context: CanvasRenderingContext2D,
  { style, colours, selectedMember, isUnreachable }: Picture,
  visibleAreas: readonly VisibleArea[],
): void {
  for (let from = 0; from < visibleAreas.length;) {
    const { owner = '' } = visibleAreas[from]?.area ?? {};
    let to = from;
    while (visibleAreas[to]?.area.owner === owner) to += 1;
    const ownerAreas = visibleAreas.slice(from, to);
    from = to;
    context.fillStyle = style.background;
    for (const { screenRect } of ownerAreas) fill(context, screenRect, borderWidth(screenRect));
    context.globalAlpha = selectedMember === undefined || selectedMember === owner ? 1 : 0.2;
    context.fillStyle = colourOf(colours, owner, style.theme);
    for (const { screenRect } of ownerAreas) fill(context, screenRect, 0);
    context.fillStyle = style.unreachablePattern;
    if (isUnreachable(owner)) for (const { screenRect } of ownerAreas) fill(context, screenRect, 0);
    context.globalAlpha = 1;
  }
}

/** The width of an area's border. It is thinner for small areas, which it would otherwise hide. */
function borderWidth({ width, height }: Rect): number {
  return Math.min(1.5, Math.min(width, height) / 8);
}

/** Fills a rectangle, enlarged by `padding` pixels on each side. */
function fill(context: CanvasRenderingContext2D, screenRect: Rect, padding: number): void {
  const { x, y, width, height } = clipForCanvas(screenRect);
  context.fillRect(x - padding, y - padding, width + 2 * padding, height + 2 * padding);
}

/** Lines between blocks, as long as they are far enough from each other. */
function paintGrid(
  context: CanvasRenderingContext2D,
  { scene, frame, camera, size }: Picture,
): void {
  const { pool, blockLength } = scene;
  const block = rectOf(pool, { ...pool, length: blockLength });
  const step = Math.max(block.width, block.height) * frame.unit * camera.k;
  if (step < minGridSpacing) return;
  const { x, y, width, height } = mapToScreen(frame, camera, rectOf(pool, pool));
  const [right, bottom] = [Math.min(x + width, size.width), Math.min(y + height, size.height)];
  const [left, top] = [Math.max(x, 0), Math.max(y, 0)];
  context.fillStyle = overlayColour(0.12);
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
  visibleAreas: readonly VisibleArea[],
): void {
  for (const { area, screenRect } of visibleAreas) {
    if (!area.isDisputed) continue;
    context.fillStyle = style.disputedPattern;
    fill(context, screenRect, 0);
    context.strokeStyle = style.alarm;
    context.lineWidth = 2;
    outline(context, screenRect, 2);
  }
}

function paintHighlights(
  context: CanvasRenderingContext2D,
  { highlights, frame, camera, style }: Picture,
): void {
  for (const { rect, kind, untilMs = Number.POSITIVE_INFINITY } of highlights) {
    const screenRect = mapToScreen(frame, camera, rect);
    context.globalAlpha = Math.min(1, Math.max(0, (untilMs - Date.now()) / fadeMs));
    // Two contrasting lines, one within the other, are visible on every colour.
    context.strokeStyle = style.background;
    context.lineWidth = kind === 'pointer' ? 3 : 5;
    outline(context, screenRect, 0);
    const { text, highlight, alarm } = style;
    context.strokeStyle = {
      pointer: text,
      cursor: text,
      pin: text,
      fresh: highlight,
      conflict: alarm,
    }[kind];
    context.lineWidth = kind === 'pointer' ? 1 : 2;
    if (kind === 'pin') context.setLineDash([3, 2]);
    context.fillStyle = style.disputedPattern;
    if (kind === 'conflict') fill(context, screenRect, 0);
    outline(context, screenRect, 0);
    context.setLineDash([]);
  }
  context.globalAlpha = 1;
}

/** Outlines a rectangle, at a size of at least 4 pixels so that it stays visible. */
function outline(context: CanvasRenderingContext2D, screenRect: Rect, inset: number): void {
  const { x, y, width, height } = clipForCanvas(screenRect);
  context.strokeRect(
    x + inset / 2,
    y + inset / 2,
    Math.max(width - inset, 4),
    Math.max(height - inset, 4),
  );
}
