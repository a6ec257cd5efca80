/**
 * Chooses guardians during a drain.
 *
 * Guarantees: the members that stay or are merely cordoned form a quorum of the chosen set if enough of them are
 * candidates, so the register survives the loss of all other draining members at once. While three members answer, a
 * cordon leaves three guardians, so the register survives the loss of any one machine.
 */
import type { MemberId } from '../../crypto/types.ts';
import type { Guardian } from '../../estate/index.ts';
import { fillGuardians } from '../../register/guardians.ts';
import type { Candidate } from '../../register/index.ts';
import {
  activeMembers,
  isCordoned,
  isDrainingOrDeleted,
  isOnlyOneMemberStaying,
  isReachable,
  seemsAlive,
  unreachableMs,
} from '../members/index.ts';
import type { Turn } from '../state/index.ts';

/** The size of the smallest set of guardians that survives the loss of one. */
const minGuardians = 3;

/** A member still counts as answering for this long, so that the restart of an agent shrinks no set. Milliseconds. */
const restartGraceMs = 3_000;

/**
 * The guardians of a register for which fewer than three candidates stay. Empty if it should keep its current ones.
 *
 * - One member stays: it alone, unless three members answer and two of those stay or are merely cordoned.
 * - Otherwise draining members fill the set up to three, cordoned ones first. It survives the loss of a staying member too.
 * - Only two members run: each stores its own register, and both store those of deleted members.
 */
export function chooseDrainGuardians(
  turn: Turn,
  owner: MemberId,
  { staying, draining }: Record<'staying' | 'draining', readonly Candidate[]>,
  current: readonly Guardian[],
): readonly Guardian[] {
  const { state } = turn;
  const toGuardians = (chosen: readonly Candidate[]): readonly Guardian[] =>
    fillGuardians(chosen, [], 0);
  const answering = draining.filter(({ member }) => isAnswering(turn, member));
  const cordoned = answering.filter(({ member }) => isCordoned(state, member));
  const keepsMinGuardians =
    staying.length + answering.length >= minGuardians && staying.length + cordoned.length >= 2;
  if (isOnlyOneMemberStaying(state) && !keepsMinGuardians) return toGuardians(staying);
  const cordonScore = (candidate: Candidate): number => Number(cordoned.includes(candidate));
  const reachableScore = ({ member }: Candidate): number => Number(isReachable(state, member));
  const incumbentScore = ({ member }: Candidate): number =>
    Number(current.some((each) => each.member === member));
  const fallbackGuardians = draining.toSorted(
    (a, b) =>
      cordonScore(b) - cordonScore(a) ||
      reachableScore(b) - reachableScore(a) ||
      incumbentScore(b) - incumbentScore(a),
  );
  const chosenGuardians = [...staying, ...fallbackGuardians].slice(0, minGuardians);
  if (chosenGuardians.length === minGuardians) return toGuardians(chosenGuardians);
  if (staying.length < activeMembers(turn).length) return [];
  return toGuardians(
    isDrainingOrDeleted(state, owner) ? staying : staying.filter(({ member }) => member === owner),
  );
}

function isAnswering(turn: Turn, member: MemberId): boolean {
  return seemsAlive(turn, member) || unreachableMs(turn, member) < restartGraceMs;
}
