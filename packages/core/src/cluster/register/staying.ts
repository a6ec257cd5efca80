/**
 * Chooses guardians during a drain.
 *
 * Guarantee: the members that stay form a quorum of the chosen set if enough of them are candidates, so the register
 * survives the loss of all draining members at once.
 */
import type { MemberId } from '../../crypto/types.ts';
import type { Guardian } from '../../estate/index.ts';
import { fillGuardians } from '../../register/guardians.ts';
import type { Candidate } from '../../register/index.ts';
import { activeMembers, isOneStaying, isOutgoing, isReachable } from '../members/index.ts';
import type { Turn } from '../state/index.ts';

/** The size of the smallest set of guardians that survives the loss of one. */
const leastSeats = 3;

/**
 * The guardians of a register for which fewer than three candidates stay. Empty if it should keep its current ones.
 *
 * - One member stays: it alone.
 * - Otherwise draining members fill the set up to three, which survives the loss of a staying member too.
 * - Only two members run: each stores its own register, and both store those of deleted members.
 */
export function amongFewStaying(
  turn: Turn,
  owner: MemberId,
  { staying, draining }: Record<'staying' | 'draining', readonly Candidate[]>,
  inOffice: readonly Guardian[],
): readonly Guardian[] {
  const { state } = turn;
  const only = (chosen: readonly Candidate[]): readonly Guardian[] => fillGuardians(chosen, [], 0);
  if (isOneStaying(state)) return only(staying);
  const isUsable = ({ member }: Candidate): number => Number(isReachable(state, member));
  const isSeated = ({ member }: Candidate): number =>
    Number(inOffice.some((each) => each.member === member));
  const spare = draining.toSorted((a, b) => isUsable(b) - isUsable(a) || isSeated(b) - isSeated(a));
  const filled = [...staying, ...spare].slice(0, leastSeats);
  if (filled.length === leastSeats) return only(filled);
  if (staying.length < activeMembers(turn).length) return [];
  return only(
    isOutgoing(state, owner) ? staying : staying.filter(({ member }) => member === owner),
  );
}
