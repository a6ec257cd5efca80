/** Fits labels: finds room that hides no block, and shortens names. Pure. */
import type { Size } from './camera.ts';
import type { Rect } from './hilbert.ts';

/** Pixels: the space around a label, and the distance between the rows that are tried. */
const [gap, rowStep] = [4, 4];

/** The topmost, then leftmost place in `area` that touches none of `blocks`; undefined if there is none. */
export function placeLabel(area: Rect, label: Size, blocks: readonly Rect[]): Rect | undefined {
  const inside = blocks.filter((block) => overlaps(block, area)).sort((a, b) => a.x - b.x);
  for (let y = area.y + gap; y + label.height <= area.y + area.height; y += rowStep) {
    let x = area.x + gap;
    for (const block of inside) {
      if (block.x >= x + label.width) break;
      const isInRow = block.y < y + label.height && block.y + block.height + gap > y;
      if (isInRow) x = Math.max(x, block.x + block.width + gap);
    }
    if (x + label.width <= area.x + area.width) return { x, y, ...label };
  }
  return undefined;
}

/** Measures text in its current font, as a canvas does. */
interface Ruler {
  measureText(text: string): { readonly width: number };
}

/** The name, or as much of it as fits into `width` pixels. A pod's name loses its namespace first. */
export function shortenName(ruler: Ruler, fullName: string, width: number): string {
  const widthOf = (text: string): number => ruler.measureText(text).width;
  if (widthOf(fullName) <= width) return fullName;
  const name = fullName.slice(fullName.indexOf('/') + 1);
  if (widthOf(name) <= width) return name;
  let length = Math.max(1, Math.floor((name.length * width) / widthOf(name)));
  while (length > 1 && widthOf(`${name.slice(0, length)}…`) > width) length -= 1;
  return `${name.slice(0, length)}…`;
}

function overlaps(a: Rect, b: Rect): boolean {
  return a.x < b.x + b.width && b.x < a.x + a.width && a.y < b.y + b.height && b.y < a.y + a.height;
}
