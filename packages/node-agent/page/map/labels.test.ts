import { expect, test } from 'vitest';
import { placeLabel, shortenName } from './labels.ts';

const area = { x: 100, y: 100, width: 120, height: 120 };
const label = { width: 50, height: 18 };
/** The area is a grid of three by three blocks. */
const grid = Array.from({ length: 9 }, (_, at) => ({
  x: 100 + 40 * (at % 3),
  y: 100 + 40 * Math.floor(at / 3),
  width: 40,
  height: 40,
}));

test('a label goes in the corner of its area, and moves right or down to avoid open blocks', () => {
  expect(placeLabel(area, label, [])).toMatchObject({ x: 104, y: 104 });
  expect(placeLabel(area, label, grid.slice(0, 1))).toMatchObject({ x: 144, y: 104 });
  expect(placeLabel(area, label, grid.slice(0, 2))).toMatchObject({ x: 104, y: 144 });
});

test.each([
  ['shop/db', 'shop/db'],
  ['monitoring/grafana-0', 'grafana-0'],
  ['shop/orders-7c9f8d-x4k2p', 'orders-7c9…'],
  ['WWWWWWiiiiiiiiiiiiiiiiii', 'WWWWW…'],
])('in 68 pixels, the name %s reads %s', (name, shown) => {
  const ruler = {
    measureText: (text: string) => ({ width: 6 * text.replaceAll('W', 'VV').length }),
  };
  expect(shortenName(ruler, name, 68)).toBe(shown);
});

test('whichever blocks are open, a label covers none, and is left out only for lack of room', () => {
  for (let open = 0; open < 2 ** grid.length; open++) {
    const isOpen = (at: number): boolean => ((open >> at) & 1) === 1;
    const blocks = grid.filter((_, at) => isOpen(at));
    const place = placeLabel(area, label, blocks);
    const hasRoom = [0, 1, 3, 4, 6, 7].some((at) => !isOpen(at) && !isOpen(at + 1));
    expect(place !== undefined).toBe(hasRoom);
    if (place === undefined) continue;
    const { x, y, width, height } = place;
    const covered = blocks.filter(
      (block) =>
        block.x < x + width && x < block.x + 40 && block.y < y + height && y < block.y + 40,
    );
    expect(covered).toEqual([]);
    expect(Math.max(x + width, y + height)).toBeLessThanOrEqual(220);
  }
});
