/** How long a census may take. */
import type { Knowledge, Moment } from '../members/index.ts';

/** Milliseconds: at least, and for each member of a large cluster, which the heir has to call in each round. */
const leastMs = 45_000;
const eachMs = 250;

/** Living members that have not answered after so many milliseconds end the census. */
export function patienceMs({ env }: Knowledge): number {
  return Math.max(leastMs, eachMs * env.replica.present.size);
}

/** A census of another heir is refused for so many milliseconds after one was answered, which has ended by then: two would cross. */
export function apartMs(turn: Knowledge): number {
  return (patienceMs(turn) * 4) / 3;
}

/** True while this node runs a census, or would refuse another because it has just answered one. */
export function isCensusRunning(turn: Knowledge & Moment): boolean {
  const { taken, answered } = turn.state.censuses;
  if (taken !== undefined) return true;
  return answered !== undefined && turn.env.nowMs - answered.sinceMs < apartMs(turn);
}
