/**
 * What an operator must do to bring this node, and the space of dead members, back into service. `status`, `doctor` and
 * the simulated operator all read this. It changes nothing.
 *
 * Guarantees: a member is proposed for removal only after three heartbeats without contact, and a force-forget only
 * where a plain `forget` cannot help. No node can tell a dead member from a partitioned one, so the operator must still
 * confirm it: a plan without a quorum, or with a force-forget of unreachable members, starts with that check.
 */

import type { MemberId } from '../../crypto/types.ts';
import type { RecoveryAction, Remedy } from '../../diagnostics/index.ts';
import { quorumOf, silentHeartbeats } from '../../register/index.ts';
import { isRetired } from '../../replica/checkpoints.ts';
import { canBeForgotten, isCensusRunning, isStranded } from '../census/index.ts';
import type { Env } from '../contract/index.ts';
import {
  hasSynchronized,
  isOwnSealed,
  isReachable,
  knownMembers,
  missedMs,
  seemsAlive,
} from '../members/index.ts';
import {
  abstainingOf,
  awaitsConfirmation,
  missingGuardians,
  needsOperator,
} from '../register/index.ts';
import { estateOf, isSetOutdated, mayBeOutdated, type NodeState, stateOf } from '../state/index.ts';

/** The state and environment of a node, as they are available between two reducer steps. */
interface Node {
  readonly state: NodeState;
  readonly env: Pick<Env, 'replica' | 'nowMs'>;
}

/**
 * Returns the steps that an operator must take, in order. The list is empty if nothing needs an operator, or if the
 * node cannot tell yet.
 */
export function remediesOf(state: NodeState, env: Node['env']): readonly Remedy[] {
  const node = { state, env };
  const own = quarantineRemedy(node);
  if (own !== undefined) return [{ action: own, members: [] }];
  // A node with an outdated checkpoint proposes no steps, because its alarm `checkpoint` says what to do first.
  if (isSetOutdated(state)) return [];
  // A node that has left proposes no recovery steps, because it owns nothing and cannot be an heir.
  const hasLeft = isOwnSealed(node) || env.replica.registers.isGone(state.member);
  return hasLeft || isCensusRunning(node) ? [] : clusterRemedies(node);
}

function quarantineRemedy({ state, env }: Node): RecoveryAction | undefined {
  if (!state.quarantined || state.hasLeft) return undefined;
  if (!state.isInDoubt) return 'accept-loss';
  const causes = [...state.alarms.values()].filter(({ countsLive }) => countsLive === true);
  const has = (code: string): boolean => causes.some((each) => each.code === code);
  if (has('revoked')) return 'replace';
  if (has('forgotten') || env.replica.registers.isGone(state.member)) return 'rejoin';
  if (has('rolled-back') || has('frozen')) return 'replace';
  return needsOperator(state) ? 'adopt' : 'stop-copy';
}

function clusterRemedies(node: Node): readonly Remedy[] {
  const { state, env } = node;
  const { heartbeatMs, reclaimMs } = state.tuning;
  const absent = unreachableMembers(node);
  const missedFor = (ms: number) => absent.filter((member) => missedMs(node, member) >= ms);
  const silent = missedFor(silentHeartbeats * heartbeatMs);
  // Joining again would lead to the same offered checkpoint. The alarm `checkpoint` says how to take it.
  if (!hasSynchronized(node) && mayBeOutdated(stateOf(state))) return [];
  if (!hasSynchronized(node)) return step('synchronize', silent);
  const lost = lostGuardians(node);
  const isBlocked = lost.length > 0 || needsAnyMember(node, absent);
  const isWaiting = isBlocked || state.isLeaving || missingGuardians(node).length > 0;
  const due = isWaiting ? silent : missedFor(reclaimMs);
  const check = step('check-others', absent);
  const reconnect = isBlocked ? [...check, ...step('reconnect', absent)] : step('reconnect', due);
  if (!state.booted && !isBlocked)
    return isContradicted(node) ? [{ action: 'replace', members: [] }] : reconnect;

  const fenced = fencedMembers(node);
  const stranded = strandedMembers(node);
  const plain = isBlocked ? [] : due.filter((member) => canBeForgotten(node, member));
  const needsCensus = isBlocked || plain.length < due.length || fenced.length + stranded.length > 0;
  // Propose no force-forget while a member has only just stopped answering, because a census must name every
  // unreachable member.
  if (!needsCensus || silent.length < absent.length || mayBeOutdated(state))
    return [...reconnect, ...step('forget', plain)];

  const first = isBlocked ? [] : absent.filter((member) => canBeForgotten(node, member));
  const departed = lost.filter((member) => env.replica.registers.isGone(member));
  const named = new Set([...absent, ...fenced, ...stranded, ...departed]);
  // A force-forget must name other members, and cannot name this node. If that is impossible, advise replacing this
  // node.
  if (named.size === 0 || named.has(state.member)) return [{ action: 'replace', members: [] }];
  // Find the named members that may still run, because the operator must confirm that all are off. A member that has
  // left keeps running while it is a guardian. A retired member may run without this node seeing it.
  const running = [...named].filter(
    (each) => fenced.includes(each) || isReachable(state, each) || isRetired(env.replica, each),
  );
  return [
    ...check,
    ...step('reconnect', absent),
    ...step('power-off', running),
    ...step('forget', first),
    ...step('force-forget', [...named].sort()),
  ];
}

function step(action: RecoveryAction, members: readonly MemberId[]): readonly Remedy[] {
  return members.length === 0 ? [] : [{ action, members }];
}

/**
 * Returns the members that are neither reachable nor forgotten. Guardians and recipients of grants count even if they
 * own nothing, were revoked or never announced themselves. A census must name such a guardian, or the members that it
 * guards do not answer.
 */
function unreachableMembers(node: Node): readonly MemberId[] {
  const { registers, admissions } = node.env.replica;
  const recipients = estateOf(node.state).outbox.map(({ to }) => to);
  const known = knownMembers(node);
  const sets = [
    node.state.register.proposing?.proposer.set,
    ...known.map((each) => registers.latest(each)),
  ];
  const guardians = sets.flatMap((set) => set?.members.map(({ member }) => member) ?? []);
  const all = new Set(
    [...known, ...recipients, ...guardians].filter((each) => admissions.wasAdmitted(each)),
  );
  return [...all].filter((member) => !registers.isGone(member) && !seemsAlive(node, member)).sort();
}

/** This node's guardians that are unreachable or have stopped voting, if the others are no quorum. Otherwise empty. */
function lostGuardians(node: Node): readonly MemberId[] {
  const { state, env } = node;
  const set = state.register.proposing?.proposer.set;
  if (set === undefined) return [];
  const abstaining = abstainingOf(state, set, env.nowMs);
  const lost = set.members.filter(
    (each) => abstaining.includes(each) || !seemsAlive(node, each.member),
  );
  return set.members.length - lost.length < quorumOf(set) ? lost.map(({ member }) => member) : [];
}

/** True while this node waits for any other member to confirm its state, and none is reachable. */
function needsAnyMember(node: Node, absent: readonly MemberId[]): boolean {
  const { booted, needsConfirmation, register, member } = node.state;
  const isUnconfirmed = (!booted && needsConfirmation) || register.doubt !== undefined;
  if (!isUnconfirmed || absent.length === 0) return false;
  return knownMembers(node).every((each) => each === member || absent.includes(each));
}

/**
 * True once a start without guardians has waited three heartbeats for a member that counts more grants than this node's
 * disk. Either the disk was rolled back or that member is Byzantine. Proof may never arrive, and rejoining as a new
 * member is safe in both cases.
 */
function isContradicted({ state, env }: Node): boolean {
  const isOverdue = env.nowMs - state.startedAtMs >= silentHeartbeats * state.tuning.heartbeatMs;
  return isOverdue && awaitsConfirmation(state) && state.register.doubtedBy.size > 0;
}

/** Running members that an unfinished census has barred, or whose register it cannot return to them. */
function fencedMembers(node: Node): readonly MemberId[] {
  const { registers } = node.env.replica;
  const { shut = [] } = estateOf(node.state);
  const { contradicted } = node.state.censuses;
  const all = new Set(contradicted === undefined ? shut : [...shut, contradicted]);
  return [...all].filter((member) => !registers.isGone(member) && seemsAlive(node, member));
}

/** Departed members whose remaining space only a census can reclaim. */
function strandedMembers(node: Node): readonly MemberId[] {
  const { view, registers } = node.env.replica;
  const owners = view.pools.flatMap((pool) => [...view.shares(pool).keys()]);
  const recipients = estateOf(node.state).outbox.map(({ to }) => to);
  const stranded = [...new Set([...owners, ...recipients])].filter((each) =>
    isStranded(node, each),
  );
  // Include the members' earlier heirs. An earlier heir's register may still hold the same space, so the census must
  // bar that heir too.
  return [...stranded, ...stranded.flatMap((each) => registers.overridden.get(each)?.heir ?? [])];
}
