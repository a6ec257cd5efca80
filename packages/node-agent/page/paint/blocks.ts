/** Draws the usage of blocks and, when zoomed in, each address in the local node's blocks. */
import { isVisible, onScreen } from '../map/camera.ts';
import type { Rect } from '../map/hilbert.ts';
import { type Block, cellsOf } from '../map/scene.ts';
import { ink } from './look.ts';
import { belowLabel } from './names.ts';
import type { Cell, Picture } from './picture.ts';

/** The minimum side, in pixels, at which each detail is drawn. */
const from = { level: 9, address: 7, edge: 12, label: 30, holder: 76 } as const;

const free = 'oklch(1 0 0 / 0.35)';

/** Draws each visible block as a dot, a fill level or single addresses, depending on its size on screen. */
export function paintBlocks(context: CanvasRenderingContext2D, picture: Picture): void {
  const { scene, frame, camera, size, style } = picture;
  for (const block of scene.blocks) {
    if (block.use === 'reserve') continue;
    const at = onScreen(frame, camera, block.rect);
    if (!isVisible(at, size)) continue;
    context.globalAlpha = isFaded(picture, block) ? 0.2 : 1;
    if (block.use === 'resting') {
      context.fillStyle = style.cooldownPattern;
      context.fillRect(at.x, at.y, at.width, at.height);
      continue;
    }
    const side = Math.min(at.width, at.height);
    const isNear = Math.sqrt((at.width * at.height) / block.size) >= from.address;
    const cells = isNear ? picture.cellsIn(block) : undefined;
    if (cells !== undefined) paintAddresses(context, picture, block, cells);
    else if (side >= from.level) paintLevel(context, block, belowLabel(at, block));
    else paintDot(context, block, at);
  }
  context.globalAlpha = 1;
}

/** True if a member other than the block's owner is selected. */
function isFaded({ chosen, isHere }: Picture, { reportedBy }: Block): boolean {
  if (chosen === undefined) return false;
  return reportedBy === undefined ? !isHere(chosen) : reportedBy.member !== chosen;
}

/** Draws a small block as a dot of at least 2 pixels. The fuller it is, the darker. */
function paintDot(
  context: CanvasRenderingContext2D,
  { used, size }: Block,
  { x, y, width, height }: Rect,
): void {
  context.fillStyle = ink(0.35 + 0.6 * (used / size));
  const gap = Math.min(1, width / 8);
  context.fillRect(x + gap, y + gap, Math.max(width - 2 * gap, 2), Math.max(height - 2 * gap, 2));
}

/** Draws a block as an outlined box that fills from the bottom. A closed block is struck through. */
function paintLevel(
  context: CanvasRenderingContext2D,
  { used, size, isClosed }: Block,
  at: Rect,
): void {
  const edge = at.width < 16 ? 2 : 3;
  const [width, height] = [at.width - 2 * edge, at.height - 2 * edge];
  context.strokeStyle = ink(0.6);
  context.lineWidth = 1;
  context.strokeRect(at.x + edge - 0.5, at.y + edge - 0.5, width + 1, height + 1);
  context.fillStyle = free;
  context.fillRect(at.x + edge, at.y + edge, width, height);
  const full = used === 0 ? 0 : Math.max(1, (height * used) / size);
  context.fillStyle = ink(0.62);
  context.fillRect(at.x + edge, at.y + edge + height - full, width, full);
  if (!isClosed) return;
  strike(context, at, 'oklch(1 0 0 / 0.9)', 4);
  strike(context, at, ink(0.9), 1.5);
}

function paintAddresses(
  context: CanvasRenderingContext2D,
  { scene, frame, camera, size, style }: Picture,
  block: Block,
  cells: readonly Cell[],
): void {
  for (const [offset, rect] of cellsOf(scene, block).entries()) {
    const at = onScreen(frame, camera, rect);
    const cell = cells[offset];
    if (cell === undefined || !isVisible(at, size)) continue;
    const gap = at.width < 12 ? 1 : 1.5;
    const inner = [at.x + gap, at.y + gap, at.width - 2 * gap, at.height - 2 * gap] as const;
    const state = block.isClosed && cell.state === 'free' ? 'reserved' : cell.state;
    context.fillStyle = {
      free,
      used: ink(0.72),
      resting: style.cooldownPattern,
      reserved: ink(0.12),
    }[state];
    context.fillRect(...inner);
    if (state === 'free' && at.width >= from.edge) {
      context.strokeStyle = ink(0.3);
      context.lineWidth = 1;
      context.strokeRect(...inner);
    }
    if (state === 'reserved') strike(context, at, ink(0.6), 1.2);
    if (at.width >= from.label) write(context, at, cell, style.font);
  }
}

/** Draws the diagonal line that marks a reserved address or a closed block. */
function strike(
  context: CanvasRenderingContext2D,
  { x, y, width, height }: Rect,
  colour: string,
  line: number,
): void {
  const inset = width * 0.3;
  context.strokeStyle = colour;
  context.lineWidth = line;
  context.beginPath();
  context.moveTo(x + inset, y + height - inset);
  context.lineTo(x + width - inset, y + inset);
  context.stroke();
}

function write(
  context: CanvasRenderingContext2D,
  { x, y, width }: Rect,
  { label, state, holder }: Cell,
  font: string,
): void {
  context.fillStyle = state === 'used' ? 'oklch(1 0 0 / 0.95)' : ink(0.85);
  context.font = `500 11px ${font}`;
  context.textBaseline = 'top';
  context.fillText(label, x + 5, y + 5, width - 10);
  if (width < from.holder || holder === '') return;
  context.font = `400 11px ${font}`;
  context.fillText(holder, x + 5, y + 21, width - 10);
}
