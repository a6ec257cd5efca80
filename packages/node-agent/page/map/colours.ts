/**
 * Assigns colours to members. Up to 24 members all get different colours, and up to 12 get colours that are far apart. The result
 * depends only on the set of members, so all nodes show the same colours. Pure.
 */
import type { MemberId } from '@hedgerow/core/internal/crypto';

/** The palette has two rounds of this many hues. Neighbouring hues differ in lightness, which helps with colour blindness. */
const hues = 12;

/** The hues run from orange to magenta, in degrees. They leave out red, which means an alarm. */
const [firstHue, hueStep] = [65, 24];

/** Palette positions, most distinct first. A tier is used only when those before it are taken. */
const colourTiers: readonly (readonly number[])[] = [
  [0, 3, 6, 9],
  [1, 2, 4, 5, 7, 8, 10, 11],
  Array.from({ length: hues }, (_, at) => hues + at),
];

/** The two levels of lightness in each theme. Dark text is readable on all of them. */
const lightness = { light: [0.7, 0.85], dark: [0.63, 0.78] } as const;

/** The page's colour scheme. */
export type Theme = keyof typeof lightness;

/** Each member's position in the palette. */
export type Colours = ReadonlyMap<MemberId, number>;

/**
 * Each member gets the colour that its id hashes to, or the next unused one. The members in `assigned` keep their colours.
 */
export function assignColours(members: Iterable<MemberId>, assigned: Colours = new Map()): Colours {
  const colours = new Map(assigned);
  const used = new Set(colours.values());
  for (const member of [...members].sort()) {
    if (colours.has(member)) continue;
    const hash = hashOf(member);
    const candidates = colourTiers.flatMap((tier) => {
      const first = hash % tier.length;
      return [...tier.slice(first), ...tier.slice(0, first)];
    });
    const colour = candidates.find((each) => !used.has(each)) ?? hash % (2 * hues);
    colours.set(member, colour);
    used.add(colour);
  }
  return colours;
}

/** The member's colour in CSS; grey if it has none. */
export function colourOf(colours: Colours, member: MemberId, theme: Theme): string {
  const colour = colours.get(member);
  const [darker, lighter] = lightness[theme];
  if (colour === undefined) return `oklch(${darker} 0 0)`;
  const isLighter = (colour + Math.floor(colour / hues)) % 2 === 1;
  return `oklch(${isLighter ? lighter : darker} 0.13 ${firstHue + (colour % hues) * hueStep})`;
}

/** FNV-1a with the finalizer of MurmurHash3, so that similar ids get unrelated hashes. */
function hashOf(text: string): number {
  let hash = 0x811c9dc5;
  for (let at = 0; at < text.length; at++) {
    hash = Math.imul(hash ^ text.charCodeAt(at), 0x01000193);
  }
  hash = Math.imul(hash ^ (hash >>> 16), 0x85ebca6b);
  hash = Math.imul(hash ^ (hash >>> 13), 0xc2b2ae35);
  return (hash ^ (hash >>> 16)) >>> 0;
}
