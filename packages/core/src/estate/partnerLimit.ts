/**
 * Limits the number of members that an estate exchanges grants with. Each costs up to 180 bytes until its counters are
 * dropped, and the whole estate must fit into one message when the guardians change.
 *
 * The limit does not apply to a dead member's grants in flight, or to the space that a leaving member hands over.
 */
import type { MemberId } from '../crypto/types.ts';
import type { Estate } from './types.ts';

/**
 * Maximum number of members that an estate has grant counters for. An estate at this limit that also has 1,000 open
 * blocks takes 90% of the maximum message size.
 */
export const mostTraded = 4096;

/**
 * True if the estate has reached `mostTraded`, so its owner exchanges grants only with members that it has counters
 * for.
 */
export function isTradedOut({ in: inCounters, out: outCounters }: Estate): boolean {
  const recipients = Object.keys(outCounters);
  const donorCount = Object.keys(inCounters).length;
  if (recipients.length + donorCount < mostTraded) return false;
  return (
    recipients.filter((member) => inCounters[member] === undefined).length + donorCount >=
    mostTraded
  );
}

/** True if the estate may exchange grants with this member: it has a counter for it, or room for another. */
export function mayTrade(estate: Estate, member: MemberId): boolean {
  const isKnown = estate.in[member] !== undefined || estate.out[member] !== undefined;
  return isKnown || !isTradedOut(estate);
}
