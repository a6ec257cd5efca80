/** Draws the map's labels where they fit. */
import { formatPrefix } from '@hedgerow/core/address';
import { mapToScreen, type Size, screenToMap, sideLength } from '../map/camera.ts';
import { prefixAt, type Rect, rectOf } from '../map/hilbert.ts';
import { placeLabel, shortenName } from '../map/labels.ts';
import { areasAt, type Block, hasCells, spareUseAt } from '../map/scene.ts';
import { usageText } from '../text/prefixText.ts';
import { overlayColour } from './mapStyle.ts';
import type { Picture, VisibleArea } from './picture.ts';

/** In pixels: the width and height that an area needs for a name, and the side that a block needs for its prefix. */
const [minNameWidth, minNameHeight, minLabelledSide] = [50, 20, 110];
/** Pixels for the three lines of a block's label. */
const labelHeight = 60;

/** The part of a block that its own label leaves free. Only a block without cells has one, and only when zoomed in. */
export function belowLabel(screenRect: Rect, block: Block): Rect {
  if (hasCells(block) || Math.min(screenRect.width, screenRect.height) < minLabelledSide)
    return screenRect;
  return { ...screenRect, y: screenRect.y + labelHeight, height: screenRect.height - labelHeight };
}

/** Labels areas with their owners' names or, when zoomed in, blocks with their prefixes. */
export function paintNames(
  context: CanvasRenderingContext2D,
  picture: Picture,
  visibleAreas: readonly VisibleArea[],
): void {
  const { scene, frame, camera, selectedMember } = picture;
  const side = sideLength(scene.pool, scene.blockLength) * frame.unit * camera.k;
  context.textBaseline = 'top';
  context.fillStyle = overlayColour(0.88);
  if (side >= minLabelledSide) return paintPrefixes(context, picture, side);
  // A range is one block, so its name cannot avoid that.
  const blocks = (scene.rangeAreas ? [] : scene.blocks)
    .filter(({ use }) => use !== 'reserve')
    .map(({ rect }) => mapToScreen(frame, camera, rect));
  const labelled = new Set<number>();
  for (const { area, screenRect } of largestFirst(picture, visibleAreas)) {
    if (
      labelled.has(area.groupId) ||
      (selectedMember !== undefined && selectedMember !== area.owner)
    )
      continue;
    if (paintName(context, picture, area.owner, screenRect, blocks)) labelled.add(area.groupId);
  }
}

/** The visible parts of the areas that are large enough for a name. */
function largestFirst(
  { size }: Picture,
  visibleAreas: readonly VisibleArea[],
): readonly VisibleArea[] {
  return visibleAreas
    .map(({ area, screenRect }) => ({ area, screenRect: clip(screenRect, size) }))
    .filter(
      ({ screenRect }) => screenRect.width >= minNameWidth && screenRect.height >= minNameHeight,
    )
    .sort(
      (a, b) => b.screenRect.width * b.screenRect.height - a.screenRect.width * a.screenRect.height,
    );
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
  const name = shortenName(context, nameOf(owner), area.width - 14);
  const label = { width: context.measureText(name).width + 8, height: size + 5 };
  const at = placeLabel(area, label, blocks);
  if (at === undefined) return false;
  context.fillStyle = 'oklch(1 0 0 / 0.75)';
  context.beginPath();
  context.roundRect(at.x, at.y, at.width, at.height, 3);
  context.fill();
  context.fillStyle = overlayColour(0.88);
  context.fillText(name, at.x + 4, at.y + 3);
  return true;
}

/** The visible part of a rectangle. */
function clip({ x, y, width, height }: Rect, size: Size): Rect {
  const [left, top] = [Math.max(x, 0), Math.max(y, 0)];
  const right = Math.min(x + width, size.width);
  return { x: left, y: top, width: right - left, height: Math.min(y + height, size.height) - top };
}

/** Labels visible blocks with prefix, owner and usage. Skips the open blocks that show their addresses. */
function paintPrefixes(context: CanvasRenderingContext2D, picture: Picture, side: number): void {
  const { scene, frame, camera, size } = picture;
  const inUse = scene.blocks.filter(({ use }) => use === 'committed');
  const blocksInUse = new Map(inUse.map((block) => [block.cidr, block]));
  const labelled = new Set(inUse.filter(hasCells).map(({ cidr }) => cidr));
  for (let y = side / 2; y < size.height + side; y += side) {
    for (let x = side / 2; x < size.width + side; x += side) {
      const point = screenToMap(frame, camera, Math.min(x, size.width), Math.min(y, size.height));
      const block = prefixAt(scene.pool, point.x, point.y, scene.blockLength);
      const text = block === undefined ? '' : formatPrefix(block);
      if (block === undefined || labelled.has(text)) continue;
      labelled.add(text);
      const at = mapToScreen(frame, camera, rectOf(scene.pool, block));
      const [area] = areasAt(scene, block);
      const use = blocksInUse.get(text);
      paintLines(context, picture, at, {
        prefix: text,
        owner: area && (spareUseAt(scene, block) ?? picture.nameOf(area.owner)),
        usage: use && usageText(use),
      });
    }
  }
}

/** Draws the label of a block. Only the name is shortened, because a cut prefix or count would be wrong. */
function paintLines(
  context: CanvasRenderingContext2D,
  { style }: Picture,
  { x, y, width }: Rect,
  {
    prefix,
    owner = '',
    usage = '',
  }: Record<'owner' | 'usage', string | undefined> & { prefix: string },
): void {
  const textWidth = width - 20;
  context.font = `600 12px ${style.font}`;
  context.fillText(prefix, x + 10, y + 10, textWidth);
  context.font = `400 12px ${style.font}`;
  context.fillText(shortenName(context, owner, textWidth), x + 10, y + 27);
  context.fillText(usage, x + 10, y + 44, textWidth);
}
