/**
 * The one place that decides how missing members are removed. Every screen renders this plan. The Kubernetes manager,
 * the library and the simulator execute it. It changes nothing.
 *
 * Guarantees: it has a force-forget only where a plain `forget` cannot help. It removes no member whose agent answers,
 * and none at all while a running member is unknown to this node. No node can tell a dead member from a partitioned
 * one, so each step needs a confirmation that its members are off.
 */
import type { MemberId } from '../../crypto/types.ts';
import { quorumOf, silentHeartbeats } from '../../register/index.ts';
import { departedPins } from '../blocks/index.ts';
import { canBeForgotten, hasSpaceNeedingCensus, seemsToHaveQuorum } from '../census/index.ts';
import {
  hasSynchronized,
  isOwnRegisterSealed,
  isReachable,
  knownMembers,
  msUntilPresumedStopped,
  type NodeContext,
  type NodeWithClock,
  seemsAlive,
  silentMs,
} from '../members/index.ts';
import { nonVotersIn } from '../register/index.ts';
import { estateOf, hasUnadoptedCheckpoint, isSetOutdated } from '../state/index.ts';

/** The state and environment of a node, as they are available between two reducer steps. */
export type Node = NodeContext & NodeWithClock;

/** What the caller knows about members, and the reducer does not. */
export interface RemovalFacts {
  /** The members to remove, even if a connection has outlasted them. By default, all that are unreachable. */
  readonly lost?: readonly MemberId[] | undefined;
  /** Members that are not connected, although their agents answer. */
  readonly answering?: readonly MemberId[] | undefined;
  /** Members that run according to a join token or the manager's roster. This node need not know them. */
  readonly live?: readonly MemberId[] | undefined;
}

/** One command of a plan. */
export interface Removal {
  /** `revoke` is for a member that never started, and `end-pins` for a departed one that still pins blocks. */
  readonly action: 'forget' | 'force-forget' | 'revoke' | 'end-pins';
  /** Only a force-forget names more than one. */
  readonly members: readonly MemberId[];
  /** The command may be refused for this many more milliseconds, because of recent contact. */
  readonly waitMs: number;
  /** The time since the last contact with any of the members, in milliseconds. */
  readonly silentMs: number;
  /** What happens if a member still runs: it is barred, its addresses are duplicated, or the cluster splits in two. */
  readonly risk: 'shut-out' | 'duplicate' | 'split';
  /** True for a `forget` that has failed here before. It may be repeated, but is no longer advised. */
  readonly hasFailed: boolean;
}

/** How to remove the lost members. */
interface RemovalPlan {
  /** The commands, in order. */
  readonly steps: readonly Removal[];
  /** The remaining members whose registers have no quorum. */
  readonly withoutQuorum: readonly MemberId[];
  /** The live members that this node does not know. If there are any, its knowledge is outdated, and there are no steps. */
  readonly unknown: readonly MemberId[];
}

const riskByAction = {
  forget: 'duplicate',
  'force-forget': 'split',
  revoke: 'shut-out',
  'end-pins': 'duplicate',
} as const;

/** A running member reconnects within 30 s. Until this much silence, no program counts on its absence. Milliseconds. */
export const minSilenceMs: number = 35_000;

/** Plans the removal of the lost members from this node. */
export function planRemoval(node: Node, facts: RemovalFacts = {}): RemovalPlan {
  const unknown = unknownMembersAmong(node, facts.live ?? []);
  if (unknown.length > 0 || !canRemoveMembers(node))
    return { steps: [], withoutQuorum: [], unknown };
  const loss = assessLoss(node, facts.lost);
  const answeringMembers = new Set(facts.answering);
  const steps = removalSteps(node, loss).filter(
    ({ members }) => !members.some((each) => answeringMembers.has(each)),
  );
  const withoutQuorum = knownMembers(node).filter(
    (each) => !loss.isAbsent(each) && absentGuardians(node, each, loss).length > 0,
  );
  return { steps, withoutQuorum, unknown };
}

/** The steps that a program may take without an operator, if it knows that the machines of `destroyed` are off. */
export function unattendedSteps<Step extends Removal>(
  steps: readonly Step[],
  destroyed: ReadonlySet<MemberId>,
): readonly Step[] {
  return steps
    .filter(({ members }) => members.every((member) => destroyed.has(member)))
    .filter((step) => step.action !== 'force-forget' || step.silentMs >= minSilenceMs);
}

/** Those of `members` of which this node has no record, neither as current nor as departed members. */
function unknownMembersAmong(
  { env }: NodeContext,
  members: readonly MemberId[],
): readonly MemberId[] {
  const { admissions, registers } = env.replica;
  return members.filter((each) => !admissions.wasAdmitted(each) && !registers.isGone(each));
}

function canRemoveMembers(node: Node): boolean {
  const { state } = node;
  return (
    !state.quarantined &&
    !isSetOutdated(state) &&
    !isOwnRegisterSealed(node) &&
    hasSynchronized(node)
  );
}

/** Which members are missing, and what that means for this node. */
interface LossAssessment {
  readonly lost: readonly MemberId[];
  /** The members that have not departed, and on which this node cannot count. */
  readonly absent: readonly MemberId[];
  isAbsent(member: MemberId): boolean;
  /** True if this node cannot write its own register without them. */
  readonly isBlocked: boolean;
}

/** Assesses the loss of these members, by default of all that are unreachable. */
export function assessLoss(node: Node, lost?: readonly MemberId[]): LossAssessment {
  const { state, env } = node;
  const { registers } = env.replica;
  // In a large cluster, this node may not have dialled a lost member yet. Its vote counts until a dial has failed.
  const presumedAbsent = new Set(
    lost?.filter((each) => isReachable(state, each) || registers.isGone(each)),
  );
  const isAbsent = (each: MemberId): boolean => presumedAbsent.has(each) || !seemsAlive(node, each);
  const absentMembers = involvedMembers(node).filter(isAbsent);
  const isBlocked =
    lostGuardians(node, isAbsent).length > 0 || lacksMemberToConfirmState(node, absentMembers);
  return { lost: lost ?? absentMembers, absent: absentMembers, isAbsent, isBlocked };
}

function removalSteps(node: Node, loss: LossAssessment): readonly Removal[] {
  const { state, env } = node;
  const { lost, absent, isAbsent, isBlocked } = loss;
  if (!state.booted && !isBlocked) return [];
  const { registers, members, admissions } = env.replica;
  const lostCurrentMembers = lost.filter((each) => !registers.isGone(each));
  const startedMembers = lostCurrentMembers.filter(
    (each) => members.has(each) || absent.includes(each),
  );
  const neverStartedMembers = lostCurrentMembers.filter(
    (each) => !startedMembers.includes(each) && admissions.isAdmitted(each),
  );
  const pinStatements = departedPins(env).filter(({ member }) => lost.includes(member));
  const hasQuorum = (each: MemberId): boolean =>
    !isBlocked && seemsToHaveQuorum(node, each, isAbsent);
  const needingCensus = startedMembers.filter(
    (each) => !hasQuorum(each) || !canBeForgotten(node, each),
  );
  const toForceForget = hasUnadoptedCheckpoint(state)
    ? []
    : membersToForceForget(node, loss, needingCensus);
  // A force-forget is refused while a plain `forget` can remove one of its members.
  const toForget = [
    ...new Set([...startedMembers, ...(toForceForget.length > 0 ? absent : [])]),
  ].filter(hasQuorum);
  return [
    ...neverStartedMembers.map((each) => buildRemoval(node, 'revoke', [each])),
    ...toForget.sort().map((each) => buildRemoval(node, 'forget', [each])),
    ...pinStatements.map(({ member }) => buildRemoval(node, 'end-pins', [member])),
    ...(toForceForget.length > 0 ? [buildRemoval(node, 'force-forget', toForceForget)] : []),
  ];
}

/** The members that one force-forget must name, or none if none is needed. A plain `forget` cannot remove those in `needingCensus`. */
function membersToForceForget(
  node: Node,
  loss: LossAssessment,
  needingCensus: readonly MemberId[],
): readonly MemberId[] {
  const hasDeparted = (each: MemberId): boolean => node.env.replica.registers.isGone(each);
  const leftoverSpaceOwners = membersWithLeftoverSpace(node);
  // A census that restores a quorum must also name the departed guardians of that register.
  const ownGuardians = lostGuardians(node, loss.isAbsent).filter(hasDeparted);
  const otherGuardians = knownMembers(node)
    .flatMap((each) => absentGuardians(node, each, loss))
    .filter((each) => hasDeparted(each) && loss.lost.includes(each));
  const membersCausingCensus = [
    ...needingCensus,
    ...barredMembers(node),
    ...leftoverSpaceOwners,
    ...ownGuardians,
    ...otherGuardians,
  ];
  if (membersCausingCensus.length === 0 && !loss.isBlocked) return [];
  return [...new Set([...loss.absent, ...membersCausingCensus])].sort();
}

function buildRemoval(
  node: Node,
  action: Removal['action'],
  members: readonly MemberId[],
): Removal {
  // Past contact delays a removal only if the member's guardians can be asked about it.
  const contactCheckedMembers = members.filter(
    (each) => isReachable(node.state, each) || seemsToHaveQuorum(node, each),
  );
  return {
    action,
    members,
    waitMs: Math.max(0, ...contactCheckedMembers.map((each) => msUntilContactExpires(node, each))),
    silentMs: Math.floor(Math.min(...members.map((each) => silentMs(node, each)))),
    risk: riskByAction[action],
    hasFailed: action === 'forget' && !members.every((each) => canBeForgotten(node, each)),
  };
}

/** If this node has had no contact with the member, a guardian may have had some just before this node started. */
function msUntilContactExpires(node: Node, member: MemberId): number {
  const { peers, tuning } = node.state;
  if (peers.get(member)?.lastHeardMs !== undefined) return msUntilPresumedStopped(node, member);
  return Math.ceil((silentHeartbeats + 1) * tuning.heartbeatMs - silentMs(node, member));
}

/** The member's absent guardians, if the others are no quorum. Otherwise none. */
function absentGuardians(
  node: Node,
  owner: MemberId,
  { isAbsent }: LossAssessment,
): readonly MemberId[] {
  const set = node.env.replica.registers.latest(owner);
  if (set === undefined || seemsToHaveQuorum(node, owner, isAbsent)) return [];
  return set.members.map(({ member }) => member).filter(isAbsent);
}

/**
 * Returns the members that have not departed. Guardians and recipients of grants count even if they
 * own nothing, were revoked or never announced themselves. A census must name such a guardian, or the members that it
 * guards do not answer.
 */
function involvedMembers(node: Node): readonly MemberId[] {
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
  return [...all].filter((member) => !registers.isGone(member)).sort();
}

/** This node's guardians that are unreachable or have stopped voting, if the others are no quorum. Otherwise empty. */
function lostGuardians(node: Node, isAbsent: LossAssessment['isAbsent']): readonly MemberId[] {
  const { state, env } = node;
  const set = state.register.proposing?.proposer.set;
  if (set === undefined) return [];
  const nonVoting = nonVotersIn(state, set, env.nowMs);
  const lost = set.members.filter((each) => nonVoting.includes(each) || isAbsent(each.member));
  return set.members.length - lost.length < quorumOf(set) ? lost.map(({ member }) => member) : [];
}

/** True while this node waits for any other member to confirm its state, and none is reachable. */
function lacksMemberToConfirmState(node: Node, absent: readonly MemberId[]): boolean {
  const { booted, needsConfirmation, register, member } = node.state;
  const isUnconfirmed = (!booted && needsConfirmation) || register.doubt !== undefined;
  if (!isUnconfirmed || absent.length === 0) return false;
  return knownMembers(node).every((each) => each === member || absent.includes(each));
}

/** Running members that an unfinished census has barred, or whose register it cannot return to them. */
export function barredMembers(node: Node): readonly MemberId[] {
  const { registers } = node.env.replica;
  const { shut = [] } = estateOf(node.state);
  const { contradicted } = node.state.censuses;
  const all = new Set(contradicted === undefined ? shut : [...shut, contradicted]);
  return [...all].filter((member) => !registers.isGone(member) && seemsAlive(node, member));
}

/** Departed members whose remaining space only a census can reclaim. */
function membersWithLeftoverSpace(node: Node): readonly MemberId[] {
  const { view, registers } = node.env.replica;
  const owners = view.pools.flatMap((pool) => [...view.shares(pool).keys()]);
  const recipients = estateOf(node.state).outbox.map(({ to }) => to);
  const stranded = [...new Set([...owners, ...recipients])].filter((each) =>
    hasSpaceNeedingCensus(node, each),
  );
  // Include the members' earlier heirs. An earlier heir's register may still hold the same space, so the census must
  // bar that heir too.
  return [...stranded, ...stranded.flatMap((each) => registers.overridden.get(each)?.heir ?? [])];
}
