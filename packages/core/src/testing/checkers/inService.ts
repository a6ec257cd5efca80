/** L5: an operator who follows the recovery steps of `status` restores service. This file defines service; run/operator.ts is the operator. */
import { lacksGuardians } from '../../cluster/register/index.ts';
import type { Machine, World } from '../contract/index.ts';
import {
  excusesDoubleGrant,
  isLost,
  isQuorumLost,
  isRetiredIn,
  recordExcuse,
} from '../truth/index.ts';

/**
 * Describes the first problem that keeps the cluster from full service, or returns undefined. In full service, every
 * running member can write its register and has the guardians that it needs, no permanently stopped member has
 * space, and no leaving node is kept as a guardian. Other liveness checkers tolerate states that only an operator can
 * repair. This one does not, because the run simulates that operator.
 */
export function outOfService(cluster: World): string | undefined {
  for (const node of cluster.nodes) {
    const problem = serviceProblem(node) ?? checkDeadMemberSpace(node) ?? checkLeaveFinished(node);
    if (problem !== undefined) return `${node.name} ${problem}`;
  }
  if (cluster.nodes.every(({ state }) => state === undefined || state.hasLeft))
    cluster.excuse('L5', 'no member is left to recover');
  return undefined;
}

function serviceProblem({ cluster, member, state, replica }: Machine): string | undefined {
  if (state === undefined || replica === undefined || state.hasLeft) return undefined;
  if (state.quarantined) return 'is in quarantine';
  if (replica.registers.isGone(member)) return undefined;
  if (!state.booted) return 'has not finished starting';
  if (state.register.doubt !== undefined) return 'has not confirmed its blocks';
  if (isQuorumLost(cluster, member)) return 'has no quorum';
  if (!state.isLeaving && lacksGuardians({ state, env: { replica } })) return 'has no guardians';
  return undefined;
}

/** Reports a leaving node whose register is sealed, and that still waits although another member stays. */
function checkLeaveFinished({ cluster, member, state, replica }: Machine): string | undefined {
  if (!state?.isLeaving || state.hasLeft || !replica?.registers.isGone(member)) return undefined;
  // A Byzantine member can keep its guardians, and a double grant can keep an outbox from emptying.
  if (cluster.liars.size > 0) return void cluster.excuse('L5', 'a Byzantine member');
  const isAnyStaying = cluster.nodes.some(({ isUp, isLeaving }) => isUp && !isLeaving);
  return isAnyStaying
    ? 'has not finished leaving'
    : void cluster.excuse('L5', 'no member is left to recover');
}

/** Describes space that, in this node's view, belongs or is being granted to a member that has stopped permanently. */
function checkDeadMemberSpace({ cluster, member, state, replica }: Machine): string | undefined {
  if (state === undefined || replica === undefined || replica.registers.isGone(member))
    return undefined;
  for (const pool of replica.view.pools) {
    for (const { owner, prefix, disputed } of replica.view.pieces(pool)) {
      if (
        isLost(cluster, owner) &&
        !(disputed && recordExcuse(cluster, 'space that was granted twice', 'L5')) &&
        !excusesDoubleGrant(cluster, 'L5', { pool, prefix }) &&
        !hasDoubleGrantInOutbox(cluster, owner)
      )
        return `lists ${prefix} as owned by ${owner}, which is off`;
    }
  }
  const undeliverableGrant = state.register.value.estate.outbox.find(
    ({ to, record: { body } }) =>
      (isLost(cluster, to) || isRetiredIn(cluster, to)) && !excusesDoubleGrant(cluster, 'L5', body),
  );
  return (
    undeliverableGrant &&
    `has a pending grant of ${undeliverableGrant.record.body.prefix} to ${undeliverableGrant.to}, which is off or retired`
  );
}

/**
 * True if the member's outbox has a grant of addresses that a Byzantine member granted twice. It is a known limit that
 * such a grant blocks the grants that follow it.
 */
function hasDoubleGrantInOutbox(cluster: World, member: string): boolean {
  const outbox = cluster.registers.of(member).flatMap((estate) => estate.outbox);
  return outbox.some(({ record: { body } }) => excusesDoubleGrant(cluster, 'L5', body));
}
