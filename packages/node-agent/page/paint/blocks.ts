/** Draws the usage of blocks and, when zoomed in, each address in the local node's blocks. */
import { clipForCanvas, isVisible, mapToScreen } from '../map/camera.ts';
import type { Rect } from '../map/hilbert.ts';
import { shortenName } from '../map/labels.ts';
import { type Block, cellRects, hasCells } from '../map/scene.ts';
import { overlayColour } from './mapStyle.ts';
import { belowLabel } from './names.ts';
import type { Cell, Picture } from './picture.ts';

/** The minimum side, in pixels, at which each detail is drawn. */
const minDetailPx = { level: 9, address: 7, edge: 12, label: 30, holder: 76 } as const;

const freeColour = 'oklch(1 0 0 / 0.35)';

/** Draws each visible block as a dot, a fill level or single addresses, depending on its size on screen. */
export function paintBlocks(context: CanvasRenderingContext2D, picture: Picture): void {
  const { scene, frame, camera, size, style } = picture;
  for (const block of scene.blocks) {
    if (block.use === 'reserve') continue;
    const screenRect = clipForCanvas(mapToScreen(frame, camera, block.rect));
    if (!isVisible(screenRect, size)) continue;
    context.globalAlpha = isFaded(picture, block) ? 0.2 : 1;
    if (block.use === 'resting') {
      context.fillStyle = style.cooldownPattern;
      context.fillRect(screenRect.x, screenRect.y, screenRect.width, screenRect.height);
      continue;
    }
    const side = Math.min(screenRect.width, screenRect.height);
    const showsAddresses =
      hasCells(block) &&
      Math.sqrt((screenRect.width * screenRect.height) / block.size) >= minDetailPx.address;
    const cells = showsAddresses ? picture.cellsIn(block) : undefined;
    if (cells !== undefined) paintAddresses(context, picture, block, cells);
    else if (side >= minDetailPx.level)
      paintFillLevel(context, block, belowLabel(screenRect, block));
    else paintDot(context, block, screenRect);
  }
  context.globalAlpha = 1;
}

/** True if a member other than the block's owner is selected. */
function isFaded({ selectedMember, isLocal }: Picture, { reportedBy }: Block): boolean {
  if (selectedMember === undefined) return false;
  return reportedBy === undefined ? !isLocal(selectedMember) : reportedBy.member !== selectedMember;
}

/** Draws a small block as a dot of at least 2 pixels. The fuller it is, the darker. */
function paintDot(
  context: CanvasRenderingContext2D,
  { used, size }: Block,
  { x, y, width, height }: Rect,
): void {
  context.fillStyle = overlayColour(0.35 + 0.6 * (used / size));
  const gap = Math.min(1, width / 8);
  context.fillRect(x + gap, y + gap, Math.max(width - 2 * gap, 2), Math.max(height - 2 * gap, 2));
}

/** Draws a block as an outlined box that fills from the bottom. A closed block is struck through. */
function paintFillLevel(
  context: CanvasRenderingContext2D,
  { used, size, isClosed }: Block,
  screenRect: Rect,
): void {
  const edge = screenRect.width < 16 ? 2 : 3;
  const [width, height] = [screenRect.width - 2 * edge, screenRect.height - 2 * edge];
  context.strokeStyle = overlayColour(0.6);
  context.lineWidth = 1;
  context.strokeRect(screenRect.x + edge - 0.5, screenRect.y + edge - 0.5, width + 1, height + 1);
  context.fillStyle = freeColour;
  context.fillRect(screenRect.x + edge, screenRect.y + edge, width, height);
  const fillHeight = used === 0 ? 0 : Math.max(1, (height * used) / size);
  context.fillStyle = overlayColour(0.62);
  context.fillRect(
    screenRect.x + edge,
    screenRect.y + edge + height - fillHeight,
    width,
    fillHeight,
  );
  if (!isClosed) return;
  strikeThrough(context, screenRect, 'oklch(1 0 0 / 0.9)', 4);
  strikeThrough(context, screenRect, overlayColour(0.9), 1.5);
}

function paintAddresses(
  context: CanvasRenderingContext2D,
  { scene, frame, camera, size, style }: Picture,
  block: Block,
  cells: readonly Cell[],
): void {
  for (const [offset, rect] of cellRects(scene, block).entries()) {
    const screenRect = mapToScreen(frame, camera, rect);
    const cell = cells[offset];
    if (cell === undefined || !isVisible(screenRect, size)) continue;
    const gap = screenRect.width < 12 ? 1 : 1.5;
    const inner = [
      screenRect.x + gap,
      screenRect.y + gap,
      screenRect.width - 2 * gap,
      screenRect.height - 2 * gap,
    ] as const;
    const state = block.isClosed && cell.state === 'free' ? 'reserved' : cell.state;
    context.fillStyle = {
      free: freeColour,
      used: overlayColour(0.72),
      resting: style.cooldownPattern,
      reserved: overlayColour(0.12),
    }[state];
    context.fillRect(...inner);
    if (state === 'free' && screenRect.width >= minDetailPx.edge) {
      context.strokeStyle = overlayColour(0.3);
      context.lineWidth = 1;
      context.strokeRect(...inner);
    }
    if (state === 'reserved') strikeThrough(context, screenRect, overlayColour(0.6), 1.2);
    if (screenRect.width >= minDetailPx.label)
      paintCellLabel(context, screenRect, cell, style.font);
  }
}

/** Draws the diagonal line that marks a reserved address or a closed block. */
function strikeThrough(
  context: CanvasRenderingContext2D,
  { x, y, width, height }: Rect,
  colour: string,
  lineWidth: number,
): void {
  const inset = width * 0.3;
  context.strokeStyle = colour;
  context.lineWidth = lineWidth;
  context.beginPath();
  context.moveTo(x + inset, y + height - inset);
  context.lineTo(x + width - inset, y + inset);
  context.stroke();
}

function paintCellLabel(
  context: CanvasRenderingContext2D,
  { x, y, width }: Rect,
  { label, state, holder }: Cell,
  font: string,
): void {
  context.fillStyle = state === 'used' ? 'oklch(1 0 0 / 0.95)' : overlayColour(0.85);
  context.font = `500 11px ${font}`;
  context.textBaseline = 'top';
  context.fillText(label, x + 5, y + 5, width - 10);
  if (width < minDetailPx.holder || holder === '') return;
  context.font = `400 11px ${font}`;
  context.fillText(shortenName(context, holder, width - 10), x + 5, y + 21);
}
