/**
 * Badges distinguish members on maps. The letter comes from the member's name and the colour from its id, so both are
 * the same across refreshes, restarts and nodes.
 */
import type { MemberId } from '@hedgerow/core/internal/crypto';

/** The letter and colour that identify a member on a map. */
export interface Badge {
  readonly letter: string;
  /** Index into a palette, from 0. */
  readonly colour: number;
}

const capitals = 'ABCDEFGHIJKLMNOPQRSTUVWXYZ';
const fallbackLetters = 'abcdefghijklmnopqrstuvwxyz0123456789';

/**
 * Assigns badges. If several names share an initial, the first in name order gets it, and the others get a letter
 * derived from their id. From the 63rd member on, letters are shared.
 */
export function badgesOf(
  members: Iterable<MemberId>,
  names: ReadonlyMap<MemberId, string> = new Map(),
): ReadonlyMap<MemberId, Badge> {
  const badges = new Map<MemberId, Badge>();
  const usedLetters = new Set<string>();
  const initials = new Map<MemberId, string>();
  for (const [member, name] of [...names].sort(([a, x], [b, y]) =>
    `${x} ${a}` < `${y} ${b}` ? -1 : 1,
  )) {
    const initial = name.charAt(0).toUpperCase();
    if (!/[A-Z]/.test(initial) || usedLetters.has(initial)) continue;
    initials.set(member, initial);
    usedLetters.add(initial);
  }
  for (const member of [...new Set(members)].sort()) {
    const hash = hashOf(member);
    const at = hash % capitals.length;
    const hashedLetter = capitals.charAt(at);
    const candidates = capitals.slice(at) + capitals.slice(0, at) + fallbackLetters;
    const letter =
      initials.get(member) ??
      [...candidates].find((each) => !usedLetters.has(each)) ??
      hashedLetter;
    usedLetters.add(letter);
    badges.set(member, { letter, colour: Math.floor(hash / capitals.length) });
  }
  return badges;
}

/** FNV-1a, 32 bits: http://www.isthe.com/chongo/tech/comp/fnv */
function hashOf(text: string): number {
  let hash = 0x811c9dc5;
  for (let at = 0; at < text.length; at += 1) {
    hash = Math.imul(hash ^ text.charCodeAt(at), 0x01000193);
  }
  return hash >>> 0;
}
