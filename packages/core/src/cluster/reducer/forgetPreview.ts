/**
 * Predicts how this node would answer a `forget`, so that a command can refuse before it asks for confirmation. It
 * changes nothing.
 */
import type { MemberId } from '../../crypto/types.ts';
import { forgetRefusalText } from '../../diagnostics/index.ts';
import { censusProblem } from '../census/index.ts';
import type { Env } from '../contract/index.ts';
import { hasRecentlyTimedOut, hasSynchronized, msUntilPresumedStopped } from '../members/index.ts';
import { forgetProblem, knownGuardians } from '../recovery/index.ts';
import type { NodeState, Turn } from '../state/index.ts';
import { planRemoval } from './removalPlan.ts';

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
export function previewForget(
  state: NodeState,
  env: Env,
  member: MemberId,
  live: readonly MemberId[] = [],
): ForgetPreview {
  const turn: Turn = {
    state: state,
    env,
    effects: [],
    localMessages: [],
    emit: () => {},
  };
  const guardians = knownGuardians(turn, member)?.members.map((each) => each.member) ?? [];
  return {
    obstacle: forgetProblem(turn, member)?.message ?? predictLateRefusal(turn, member, guardians),
    forceObstacle: censusProblem(turn, [member])?.message,
    forceWith: membersToForceForget(turn, member, live),
    hasGuardians: guardians.some((guardian) => guardian !== member),
    contactLeftMs: msUntilPresumedStopped(turn, member),
  };
}

/** Returns a refusal that would come only once the `forget` has begun. */
function predictLateRefusal(
  turn: Turn,
  member: MemberId,
  guardians: readonly MemberId[],
): string | undefined {
  const self = turn.state.member;
  if (guardians.includes(self) && hasRecentlyTimedOut(turn, member))
    return forgetRefusalText('still-running', { member, seenBy: [self] });
  if (guardians.length > 0) return undefined;
  if (!hasSynchronized(turn)) return forgetRefusalText('never-synchronized', {});
  return turn.env.replica.members.has(member)
    ? undefined
    : forgetRefusalText('never-started', { member });
}

function membersToForceForget(
  turn: Turn,
  member: MemberId,
  live: readonly MemberId[],
): readonly MemberId[] {
  const { steps } = planRemoval(turn, { lost: [member], live });
  const first = steps.find(({ members }) => members.includes(member));
  return first?.action === 'force-forget' ? [...new Set([member, ...first.members])] : [];
}
