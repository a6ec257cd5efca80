import { expect, test } from 'vitest';
import { assignColours, colourOf, type Theme } from './colours.ts';

const idsOf = (cluster: number, count: number): string[] =>
  Array.from({ length: count }, (_, at) => `12D3KooW${cluster}x${at}`);

/** The smallest distance in OKLab between the colours of two members. People notice about 0.02. */
function closest(members: readonly string[], theme: Theme): number {
  const colours = assignColours(members);
  const points = members.map((member) => {
    const numbers = colourOf(colours, member, theme).match(/[\d.]+/g) ?? [];
    const [lightness = 0, chroma = 0, hue = 0] = numbers.map(Number);
    const angle = (hue * Math.PI) / 180;
    return [lightness, chroma * Math.cos(angle), chroma * Math.sin(angle)] as const;
  });
  const distances = points.flatMap(([l, a, b], at) =>
    points.slice(0, at).map((other) => Math.hypot(l - other[0], a - other[1], b - other[2])),
  );
  return Math.min(...distances);
}

test.each([
  [4, 0.2],
  [12, 0.1],
  [24, 0.05],
])(
  'the map gives %i members colours whose distance from each other exceeds %f',
  (count, distance) => {
    for (let cluster = 0; cluster < 50; cluster++) {
      expect(closest(idsOf(cluster, count), 'light')).toBeGreaterThan(distance);
      expect(closest(idsOf(cluster, count), 'dark')).toBeGreaterThan(distance);
    }
  },
);

test('nodes that list the members in different orders show the same colours', () => {
  const members = idsOf(0, 40);
  expect(assignColours([...members].reverse())).toEqual(assignColours(members));
});

test('a former member gets an unused colour, and changes no other', () => {
  const now = assignColours(idsOf(1, 11));
  const past = assignColours(idsOf(0, 1), now);
  expect([...past].slice(0, 11)).toEqual([...now]);
  expect(new Set(past.values()).size).toBe(12);
});

test('a large cluster uses all colours evenly', () => {
  const colours = [...assignColours(idsOf(0, 1200)).values()];
  const counts = [...new Set(colours)].map((one) => colours.filter((each) => each === one).length);
  expect(counts).toHaveLength(24);
  expect(Math.max(...counts)).toBeLessThan(80);
});

test('no host is red, which is the colour of an alarm', () => {
  const colours = assignColours(idsOf(0, 24));
  for (const member of colours.keys()) {
    const hue = Number(/([\d.]+)\)/.exec(colourOf(colours, member, 'light'))?.[1]);
    expect(hue).toBeGreaterThan(60);
    expect(hue).toBeLessThan(335);
  }
});
