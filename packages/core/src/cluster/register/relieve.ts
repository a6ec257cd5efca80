/**
 * Guardians that keep the registers of very many. Example: a thousand nodes join at once. Each needs guardians before it can take any space, and
 * knows a few dozen members by then: so these keep the registers of all, and must stay connected to all.
 *
 * Later each owner looks at its guardians once a heartbeat, and now and then one of those that keep too many is replaced by another. By
 * chance, and as seldom as there are too many: if all owners left at once nobody would be there for the next ones to go to.
 */
import type { Guardian } from '../../estate/index.ts';
import type { Candidate } from '../../register/index.ts';
import { isLargeCluster, sliceOf, type Turn } from '../state/index.ts';

/** Four times the average of six registers per member. */
const mostKept = 24;

/** Picks a guardian of this node that is to make way for another, if there is one. */
export function relieve(turn: Turn): void {
  const { state, env } = turn;
  const set = state.register.proposing?.proposer.set.members ?? [];
  const tooMany = set.find((each) => {
    const kept = env.replica.registers.keptBy(each);
    const isTooMany = kept > mostKept && each.member !== state.member;
    return isTooMany && env.random() < (kept - mostKept) / kept;
  });
  sliceOf(state, 'register').register.relieved = isLargeCluster(state)
    ? tooMany?.member
    : undefined;
}

/** True for somebody who keeps as many registers as one should. In a small cluster there may be nobody else. */
export function hasEnough({ state, env }: Turn, guardian: Guardian): boolean {
  return isLargeCluster(state) && env.replica.registers.keptBy(guardian) >= mostKept;
}

/** Without the one that is to make way, where at least so many others are there. */
export function notRelieved(
  { state }: Turn,
  candidates: readonly Candidate[],
  least: number,
): readonly Candidate[] {
  const others = candidates.filter(({ member }) => member !== state.register.relieved);
  return others.length >= least ? others : candidates;
}
