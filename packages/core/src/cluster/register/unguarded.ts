/**
 * Handles a node that stores its register alone although the cluster has three members or more. While enough members
 * are reachable, the node accepts no space until it has guardians, which protect that space against the loss of its
 * disk. With too few reachable members, it accepts space without guardians and reports a warning.
 *
 * Safety does not depend on the waiting time: a register has one history whether its owner or its guardians store it.
 */
import type { MemberId } from '../../crypto/types.ts';
import {
  activeMembers,
  isMemberDeleted,
  isOnlyOneMemberStaying,
  isReachable,
  type NodeContext,
  type NodeWithClock,
  possibleGuardians,
  reachesCordonedMember,
  unreachableMs,
} from '../members/index.ts';
import { isLargeCluster } from '../state/index.ts';
import { minMembersForGuardians } from './guardianChoice.ts';

/**
 * A node stops waiting for a member as its first guardian after it has failed to reach it for this long. Milliseconds.
 */
const firstGuardianTimeoutMs = 3_000;

/** True if this node stores its register alone although it knows three members or more. */
export function lacksGuardians(node: NodeContext): boolean {
  const guardianCount = node.state.register.proposing?.proposer.set.members.length ?? 1;
  return guardianCount < minMembersForGuardians && needsGuardians(node);
}

/**
 * True if `activeMembers` would list at least `minMembersForGuardians`, unless all but one of them drain and none that answers
 * is merely cordoned. It stops counting there, because every status report asks.
 */
export function needsGuardians({ state, env }: NodeContext): boolean {
  if (isOnlyOneMemberStaying(state) && !reachesCordonedMember(state)) return false;
  const { present, admissions } = env.replica;
  const living = new Set([state.member]);
  for (const member of present.keys()) {
    if (admissions.isAdmitted(member) && !isMemberDeleted(state, member)) living.add(member);
    if (living.size >= minMembersForGuardians) return true;
  }
  return false;
}

/**
 * How much longer this node waits for guardians before it accepts space, in milliseconds. It is infinite while enough
 * members are connected.
 */
export function guardiansWaitMs(node: NodeContext & NodeWithClock): number {
  if (!lacksGuardians(node)) return 0;
  const members = possibleGuardians(node, activeMembers(node));
  const absent = members.filter((member) => !isReachable(node.state, member));
  const shortfall = minMembersForGuardians - (members.length - absent.length);
  if (shortfall <= 0) return Number.POSITIVE_INFINITY;
  const absentTimesMs = absent.map((member) => unreachableMs(node, member)).sort((a, b) => a - b);
  return Math.max(0, firstGuardianTimeoutMs - (absentTimesMs[shortfall - 1] as number));
}

/** True unless this node must wait for guardians before its register gains space. */
export function mayAcceptSpace(node: NodeContext & NodeWithClock): boolean {
  return guardiansWaitMs(node) === 0;
}

/** The members that this node cannot reach while it lacks guardians. The list is empty otherwise. */
export function missingGuardians(node: NodeContext): readonly MemberId[] {
  const { state } = node;
  if (!state.booted || state.quarantined || state.isLeaving || !lacksGuardians(node)) return [];
  // In a large cluster, a member is missing only if it was dialled without success.
  return possibleGuardians(node, activeMembers(node)).filter(
    (member) =>
      !isReachable(state, member) && (!isLargeCluster(state) || state.pendingDials.has(member)),
  );
}
