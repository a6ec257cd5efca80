/** The waiting codes of a start, which needs its guardians or another member to confirm its register. */
import type { MemberId } from '../../crypto/types.ts';
import { waiting } from '../../diagnostics/index.ts';
import { silentHeartbeats } from '../../register/index.ts';
import type { Waiting } from '../contract/index.ts';
import { awaitsOperator, isReachable } from '../members/index.ts';
import { awaitsConfirmation, guardiansOf, nonVotersIn } from '../register/index.ts';
import { isSetOutdated, type NodeState } from '../state/index.ts';
import { isServingOffline } from '../supply/index.ts';

/** Returns the waiting code that says why this start has not booted. `others` lists the other members, if known. */
export function waitingForStart(state: NodeState, others: readonly MemberId[] = []): Waiting {
  if (isSetOutdated(state)) return waiting('start', 'behind', {});
  if (state.register.proposing !== undefined) {
    const nonVoting = nonVotingGuardians(state);
    const { members, quorum } = guardiansOf(state);
    if (members.length - nonVoting.length < quorum)
      return waiting('start', 'guardians-lost', {
        members: nonVoting,
        quorum,
        guardians: members.length,
      });
    const votingGuardians = members.filter(
      (each) => isReachable(state, each) && !nonVoting.includes(each),
    );
    const unconfirmedGuardians = votingGuardians.filter((each) => awaitsOperator(state, each));
    if (votingGuardians.length - unconfirmedGuardians.length < quorum)
      return waiting('start', isServingOffline(state) ? 'offline' : 'no-quorum', {});
    // Report a wait for guardians only if they include another member. In a cluster that shrank below three members, a
    // node is its own only guardian.
    if (!awaitsConfirmation(state) && members.some((each) => each !== state.member)) {
      const waitMs = silentHeartbeats * state.tuning.heartbeatMs;
      return isStartOverdue(state)
        ? waiting('start', 'write-refused', {})
        : waiting('start', 'earlier-start', { waitMs });
    }
  }
  const { doubtedBy } = state.register;
  if (state.needsConfirmation && doubtedBy.size > 0)
    return waiting('start', 'doubted', { members: [...doubtedBy] });
  if (!state.needsConfirmation)
    return waiting('start', state.listensUntilMs > 0 ? 'listening' : 'first-write', {});
  if (isHelloOverdue(state)) return waiting('start', 'no-hello', {});
  if (isServingOffline(state)) return waiting('start', 'offline', {});
  const members = others.filter((each) => !isReachable(state, each));
  return waiting('start', 'confirmation', { members });
}

/**
 * True if a connected member has sent nothing for three heartbeats while this start awaits confirmation. Members send
 * `hello` at once, so this member's `hello` must have gone to a clone.
 */
export function isHelloOverdue(state: NodeState): boolean {
  const { booted, isInDoubt, needsConfirmation, heartbeatAtMs, tuning } = state;
  if (booted || isInDoubt || !needsConfirmation) return false;
  return [...state.peers.values()].some(({ connected, lastHeardMs }) => {
    const silentMs = heartbeatAtMs - (lastHeardMs ?? heartbeatAtMs);
    return connected && silentMs > silentHeartbeats * tuning.heartbeatMs;
  });
}

/** This node's guardians that answer but had stopped voting, as of the last heartbeat. */
function nonVotingGuardians(state: NodeState): readonly MemberId[] {
  const { register, heartbeatAtMs, tuning } = state;
  if (register.proposing === undefined) return [];
  const { set } = register.proposing.proposer;
  return nonVotersIn(state, set, heartbeatAtMs - tuning.heartbeatMs).map(({ member }) => member);
}

/**
 * True once this start has waited six heartbeats for its guardians. They normally accept a new start after the previous
 * one has been silent for three.
 */
function isStartOverdue(state: NodeState): boolean {
  const { heartbeatAtMs, startedAtMs, tuning } = state;
  const heartbeats = (heartbeatAtMs - startedAtMs) / tuning.heartbeatMs;
  return heartbeats > 2 * silentHeartbeats + 1;
}
