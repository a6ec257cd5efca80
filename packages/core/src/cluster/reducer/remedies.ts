/**
 * What an operator must do to bring this node, and the space of dead members, back into service. `status`, `doctor` and
 * the simulated operator all read this. It changes nothing.
 *
 * Guarantees: it advises a step of the removal plan only after three heartbeats without contact. Advice without a
 * quorum, or with a force-forget of unreachable members, starts with the check that they are off.
 */

import type { MemberId } from '../../crypto/types.ts';
import type { RecoveryAction, Remedy } from '../../diagnostics/index.ts';
import { silentHeartbeats } from '../../register/index.ts';
import { isRetired } from '../../replica/checkpoints.ts';
import { isCensusRunning } from '../census/index.ts';
import {
  hasSynchronized,
  isOwnRegisterSealed,
  isReachable,
  unreachableMs,
} from '../members/index.ts';
import { awaitsConfirmation, missingGuardians, needsOperator } from '../register/index.ts';
import { hasUnadoptedCheckpoint, isSetOutdated, type NodeState } from '../state/index.ts';
import {
  assessLoss,
  barredMembers,
  type Node,
  planRemoval,
  type Removal,
  type RemovalFacts,
} from './removalPlan.ts';

/**
 * Returns the steps that an operator must take, in order. The list is empty if nothing needs an operator, or if the
 * node cannot tell yet.
 */
export function remediesOf(
  state: NodeState,
  env: Node['env'],
  live: RemovalFacts['live'] = [],
): readonly Remedy[] {
  const node = { state, env };
  const ownAction = quarantineRemedy(node);
  if (ownAction !== undefined) return [{ action: ownAction, members: [] }];
  // A node with an outdated checkpoint proposes no steps, because its alarm `checkpoint` says what to do first.
  if (isSetOutdated(state)) return [];
  // A node that has left proposes no recovery steps, because it owns nothing and cannot be an heir.
  const hasLeft = isOwnRegisterSealed(node) || env.replica.registers.isGone(state.member);
  return hasLeft || isCensusRunning(node) ? [] : clusterRemedies(node, live);
}

function quarantineRemedy({ state, env }: Node): RecoveryAction | undefined {
  if (!state.quarantined || state.hasLeft) return undefined;
  if (!state.isInDoubt) return 'accept-loss';
  const causes = [...state.alarms.values()].filter(({ countsLive }) => countsLive === true);
  const hasAlarm = (code: string): boolean => causes.some((each) => each.code === code);
  if (hasAlarm('revoked')) return 'replace';
  if (hasAlarm('forgotten') || env.replica.registers.isGone(state.member)) return 'rejoin';
  if (hasAlarm('rolled-back') || hasAlarm('frozen')) return 'replace';
  return needsOperator(state) ? 'adopt' : 'stop-copy';
}

function clusterRemedies(node: Node, live: RemovalFacts['live']): readonly Remedy[] {
  const { state } = node;
  const { heartbeatMs, reclaimMs } = state.tuning;
  const { absent, isBlocked } = assessLoss(node);
  const membersAbsentFor = (ms: number) =>
    absent.filter((member) => unreachableMs(node, member) >= ms);
  const silentMembers = membersAbsentFor(silentHeartbeats * heartbeatMs);
  // Joining again would lead to the same offered checkpoint. The alarm `checkpoint` says how to take it.
  if (!hasSynchronized(node) && hasUnadoptedCheckpoint(state)) return [];
  if (!hasSynchronized(node)) return remedyStep('synchronize', silentMembers);
  const isStalledByAbsence =
    isBlocked ||
    state.isLeaving ||
    missingGuardians(node).length > 0 ||
    departedStillGuardsAbsent(node, silentMembers);
  const overdueMembers = isStalledByAbsence ? silentMembers : membersAbsentFor(reclaimMs);
  const checkSteps = [...remedyStep('check-others', absent), ...remedyStep('reconnect', absent)];
  const reconnectSteps = isBlocked ? checkSteps : remedyStep('reconnect', overdueMembers);
  const { steps, unknown } = planRemoval(node, { live, lost: overdueMembers });
  if (unknown.length > 0) return remedyStep('catch-up', unknown);
  if (!state.booted && !isBlocked)
    return isContradictedForTooLong(node) ? [{ action: 'replace', members: [] }] : reconnectSteps;

  const membersForAction = (action: Removal['action']): readonly MemberId[] =>
    steps.flatMap((each) => (each.action === action && !each.hasFailed ? each.members : []));
  const removalStep = (action: RecoveryAction, members: readonly MemberId[]): readonly Remedy[] => {
    const mustWait = steps.some((each) => each.action === action && each.waitMs > 0);
    return remedyStep(action, members).map((each) => (mustWait ? { ...each, mustWait } : each));
  };
  const [toForget, toForceForget] = [membersForAction('forget'), membersForAction('force-forget')];
  const needsCensus = isBlocked || toForceForget.length > 0;
  // Propose no force-forget while a member has only just stopped answering, because a census must name every
  // unreachable member.
  if (!needsCensus || silentMembers.length < absent.length || hasUnadoptedCheckpoint(state)) {
    const overdueToForget = toForget.filter((each) => overdueMembers.includes(each));
    return [...reconnectSteps, ...removalStep('forget', overdueToForget)];
  }
  // A force-forget must name other members, and cannot name this node. If that is impossible, advise replacing this
  // node.
  if (toForceForget.length === 0 || toForceForget.includes(state.member))
    return [{ action: 'replace', members: [] }];
  return [
    ...checkSteps,
    ...remedyStep('power-off', possiblyRunningMembers(node, toForceForget)),
    ...removalStep('forget', toForget),
    ...removalStep('force-forget', toForceForget),
  ];
}

/** True if a member that has left still runs as a guardian of one of `absent`. It cannot advise their removal itself. */
function departedStillGuardsAbsent({ state, env }: Node, absent: readonly MemberId[]): boolean {
  const { registers } = env.replica;
  return absent
    .flatMap((owner) => registers.latest(owner)?.members ?? [])
    .some(({ member }) => registers.isGone(member) && isReachable(state, member));
}

/** Those of `members` that may still run. One that has left keeps running while it is a guardian, and a retired one may run unseen. */
function possiblyRunningMembers(node: Node, members: readonly MemberId[]): readonly MemberId[] {
  const { state, env } = node;
  const barred = barredMembers(node);
  return members.filter(
    (each) => barred.includes(each) || isReachable(state, each) || isRetired(env.replica, each),
  );
}

function remedyStep(action: RecoveryAction, members: readonly MemberId[]): readonly Remedy[] {
  return members.length === 0 ? [] : [{ action, members }];
}

/**
 * True once a start without guardians has waited three heartbeats for a member that counts more grants than this node's
 * disk. Either the disk was rolled back or that member is Byzantine. Proof may never arrive, and rejoining as a new
 * member is safe in both cases.
 */
function isContradictedForTooLong({ state, env }: Node): boolean {
  const isOverdue = env.nowMs - state.startedAtMs >= silentHeartbeats * state.tuning.heartbeatMs;
  return isOverdue && awaitsConfirmation(state) && state.register.doubtedBy.size > 0;
}
