/**
 * Predicts how this node would answer a `forget`, so that a command can refuse before it asks for confirmation. It
 * changes nothing.
 */
import type { MemberId } from '../../crypto/types.ts';
import { notForgotten } from '../../diagnostics/index.ts';
import { quorumOf } from '../../register/index.ts';
import { censusProblem } from '../census/index.ts';
import type { Env } from '../contract/index.ts';
import {
  contactLeftMs,
  hasSynchronized,
  knownMembers,
  mayLive,
  seemsAlive,
} from '../members/index.ts';
import { forgetProblem, guardiansKnown } from '../recovery/index.ts';
import { guardiansOf, isStuck } from '../register/index.ts';
import { type NodeState, stateOf, type Turn } from '../state/index.ts';

/** The predicted outcome of a `forget`. The guardians may still refuse one for which the preview shows no obstacle. */
interface ForgetPreview {
  /** This says why a plain `forget` would be refused. */
  readonly obstacle: string | undefined;
  /** This says why a force-forget of this member alone would be refused. */
  readonly forceObstacle: string | undefined;
  /** A force-forget must name these members. The list is empty if a plain `forget` has its quorums. */
  readonly forceWith: readonly MemberId[];
  /** This is false if only the member's own disk stores its register. */
  readonly hasGuardians: boolean;
  /** A guardian may refuse the `forget` for this many more milliseconds, because of recent contact with the member. */
  readonly contactLeftMs: number;
}

/** Predicts the answer for a member that has neither left nor been forgotten. */
export function previewForget(state: NodeState, env: Env, member: MemberId): ForgetPreview {
  const turn: Turn = { state: stateOf(state), env, effects: [], local: [], happens: () => {} };
  const guardians = guardiansKnown(turn, member)?.members.map((each) => each.member) ?? [];
  return {
    obstacle: forgetProblem(turn, member)?.message ?? laterProblem(turn, member, guardians),
    forceObstacle: censusProblem(turn, [member]),
    forceWith: membersToForce(turn, member),
    hasGuardians: guardians.some((guardian) => guardian !== member),
    contactLeftMs: contactLeftMs(turn, member),
  };
}

/** Returns a refusal that would come only once the `forget` has begun. */
function laterProblem(
  turn: Turn,
  member: MemberId,
  guardians: readonly MemberId[],
): string | undefined {
  const self = turn.state.member;
  if (guardians.includes(self) && mayLive(turn, member))
    return notForgotten('still-running', { member, seenBy: [self] });
  if (guardians.length > 0) return undefined;
  if (!hasSynchronized(turn)) return notForgotten('never-synchronized', {});
  return turn.env.replica.members.has(member)
    ? undefined
    : notForgotten('never-started', { member });
}

function membersToForce(turn: Turn, member: MemberId): readonly MemberId[] {
  const { state, env } = turn;
  if (state.quarantined || !hasSynchronized(turn) || !env.replica.members.has(member)) return [];
  const isAbsent = (each: MemberId): boolean => each === member || !seemsAlive(turn, each);
  const absent = [member, ...knownMembers(turn).filter(isAbsent)];
  // A census that restores this node's own quorum must also name its departed guardians.
  if (isStuck(turn, absent))
    return [...new Set([...absent, ...guardiansOf(turn.state).members.filter(isAbsent)])];
  const set = guardiansKnown(turn, member);
  const voters = set?.members.filter((each) => !isAbsent(each.member)) ?? [];
  return set !== undefined && voters.length >= quorumOf(set) ? [] : [...new Set(absent)];
}
