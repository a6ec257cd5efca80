/** Draws the map's labels where they fit. */
import { formatPrefix } from '@hedgerow/core/address';
import { onMap, onScreen, type Size, sideOf } from '../map/camera.ts';
import { prefixAt, type Rect, rectOf } from '../map/hilbert.ts';
import { placeLabel } from '../map/labels.ts';
import { areasAt, type Block } from '../map/scene.ts';
import { useText } from '../words/place.ts';
import { ink } from './look.ts';
import type { Picture, Seen } from './picture.ts';

/** In pixels: the width and height that an area needs for a name, and the side that a block needs for its prefix. */
const [minNameWidth, line, named] = [50, 20, 110];
/** Pixels for the three lines of a block's label. */
const labelHeight = 60;

/** The part of a block that its own label leaves free. Only other members' blocks have one, and only when zoomed in. */
export function belowLabel(at: Rect, { reportedBy }: Block): Rect {
  if (reportedBy === undefined || Math.min(at.width, at.height) < named) return at;
  return { ...at, y: at.y + labelHeight, height: at.height - labelHeight };
}

/** Labels areas with their owners' names or, when zoomed in, blocks with their prefixes. */
export function paintNames(
  context: CanvasRenderingContext2D,
  picture: Picture,
  seen: readonly Seen[],
): void {
  const { scene, frame, camera, chosen } = picture;
  const side = sideOf(scene.pool, scene.blockLength) * frame.unit * camera.k;
  context.textBaseline = 'top';
  context.fillStyle = ink(0.88);
  if (side >= named) return paintPrefixes(context, picture, side);
  const blocks = scene.blocks
    .filter(({ use }) => use !== 'reserve')
    .map(({ rect }) => onScreen(frame, camera, rect));
  const labelled = new Set<number>();
  for (const { area, at } of largestFirst(picture, seen)) {
    if (labelled.has(area.run) || (chosen !== undefined && chosen !== area.owner)) continue;
    if (paintName(context, picture, area.owner, at, blocks)) labelled.add(area.run);
  }
}

/** The visible parts of the areas that are large enough for a name. */
function largestFirst({ size }: Picture, seen: readonly Seen[]): readonly Seen[] {
  return seen
    .map(({ area, at }) => ({ area, at: clip(at, size) }))
    .filter(({ at }) => at.width >= minNameWidth && at.height >= line)
    .sort((a, b) => b.at.width * b.at.height - a.at.width * a.at.height);
}

/** Returns false, and draws nothing, if the name would cover one of `blocks`. */
function paintName(
  context: CanvasRenderingContext2D,
  { style, nameOf }: Picture,
  owner: string,
  area: Rect,
  blocks: readonly Rect[],
): boolean {
  const size = Math.min(15, 10 + Math.min(area.width, area.height) / 60);
  context.font = `600 ${size}px ${style.font}`;
  const name = fitted(context, nameOf(owner), area.width - 14);
  const label = { width: context.measureText(name).width + 8, height: size + 5 };
  const at = placeLabel(area, label, blocks);
  if (at === undefined) return false;
  context.fillStyle = 'oklch(1 0 0 / 0.75)';
  context.beginPath();
  context.roundRect(at.x, at.y, at.width, at.height, 3);
  context.fill();
  context.fillStyle = ink(0.88);
  context.fillText(name, at.x + 4, at.y + 3);
  return true;
}

/** The visible part of a rectangle. */
function clip({ x, y, width, height }: Rect, size: Size): Rect {
  const [left, top] = [Math.max(x, 0), Math.max(y, 0)];
  const right = Math.min(x + width, size.width);
  return { x: left, y: top, width: right - left, height: Math.min(y + height, size.height) - top };
}

/** The text, or as much of it as there is room for. */
function fitted(context: CanvasRenderingContext2D, text: string, width: number): string {
  if (context.measureText(text).width <= width) return text;
  const part = Math.floor((text.length * width) / context.measureText(text).width) - 1;
  return `${text.slice(0, Math.max(part, 1))}…`;
}

/** Labels visible blocks with prefix, owner and usage. Skips this node's open blocks, which show their addresses. */
function paintPrefixes(context: CanvasRenderingContext2D, picture: Picture, side: number): void {
  const { scene, frame, camera, size } = picture;
  const inUse = scene.blocks.filter(({ use }) => use === 'committed');
  const others = new Map(inUse.flatMap((block) => (block.reportedBy ? [[block.cidr, block]] : [])));
  const done = new Set(inUse.flatMap(({ reportedBy, cidr }) => (reportedBy ? [] : [cidr])));
  for (let y = side / 2; y < size.height + side; y += side) {
    for (let x = side / 2; x < size.width + side; x += side) {
      const point = onMap(frame, camera, Math.min(x, size.width), Math.min(y, size.height));
      const block = prefixAt(scene.pool, point.x, point.y, scene.blockLength);
      const text = block === undefined ? '' : formatPrefix(block);
      if (block === undefined || done.has(text)) continue;
      done.add(text);
      const at = onScreen(frame, camera, rectOf(scene.pool, block));
      const [area] = areasAt(scene, block);
      const use = others.get(text);
      const more = [
        ...(area === undefined ? [] : [picture.nameOf(area.owner)]),
        ...(use === undefined ? [] : [useText(use)]),
      ];
      paintLines(context, picture, at, [text, ...more]);
    }
  }
}

/** Draws lines of text, the first in bold. */
function paintLines(
  context: CanvasRenderingContext2D,
  { style }: Picture,
  { x, y, width }: Rect,
  lines: readonly string[],
): void {
  for (const [row, text] of lines.entries()) {
    context.font = `${row === 0 ? 600 : 400} 12px ${style.font}`;
    context.fillText(text, x + 10, y + 10 + 17 * row, width - 20);
  }
}
