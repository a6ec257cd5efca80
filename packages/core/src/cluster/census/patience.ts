/** How long a census may take. */
import type { Turn } from '../state/index.ts';

/** Milliseconds: at least, and for each member of a large cluster, which the heir has to call in each round. */
const leastMs = 45_000;
const eachMs = 250;

/** Living members that have not answered after so many milliseconds end the census. */
export function patienceMs({ env }: Turn): number {
  return Math.max(leastMs, eachMs * env.replica.present.size);
}

/** A census of another heir is refused for so many milliseconds after one was answered, which has ended by then: two would cross. */
export function apartMs(turn: Turn): number {
  return (patienceMs(turn) * 4) / 3;
}
