/**
 * Deciding the next checkpoint, in rounds of two phases as in Tendermint (Buchman, Kwon and Milosevic, 2018).
 *
 * 1. Members take turns to propose a cut. A member supports one proposal per round, if it computes the same base from
 *    its own logs and nothing that it knows would change.
 * 2. A member votes for a proposal that a quorum supports, unless it has gone on to a later round. A quorum of votes
 *    decides.
 *
 * A member that has voted supports no other base until a quorum has supported one in a later round. Two quorums share
 * an honest member, so one generation has one checkpoint. tests/model/checkpoint checks these rules.
 */

import {
  baseId,
  buildCheckpoint,
  type CheckpointBase,
  checkpointQuorum,
  minVoters,
  type Proposal,
  type ProposalRef,
  type Proposals,
  signCut,
  signSupport,
  signVote,
  voteEnvelopeOwner,
} from '../../checkpoint/index.ts';
import type { MemberId } from '../../crypto/index.ts';
import type { SignedEntry } from '../../entries/index.ts';
import {
  computeBaseInSlices,
  currentCut,
  cutOf,
  entriesAfterBase,
  entriesAfterCut,
  hasEntriesUpToCut,
  isSafeToAdopt,
  publishersAt,
} from '../../replica/checkpoints.ts';
import { decodeVector, encodeVector } from '../../replica/wire.ts';
import { checkpointTuning } from '../contract/index.ts';
import { isPublishingProof } from '../guarding/index.ts';
import { currentMembers, lastingAmong, seemsAlive } from '../members/index.ts';
import { hasOwnQuorum } from '../register/index.ts';
import { type ComputedProposalBase, hasUnadoptedCheckpoint, type Turn } from '../state/index.ts';
import { queueIntent } from '../writes/index.ts';
import { beginCheckpointAdoption } from './adopt.ts';
import {
  allowsEarlyCheckpoint,
  hasLastingSupport,
  isEarly,
  isTooNewToVote,
  wantsEarlyCheckpoint,
} from './early.ts';
import { isComputing, startJob } from './jobs.ts';
import { checkpointState } from './state.ts';
import { isCheckpointDue } from './status.ts';
import { lacksWitnessedCheckpoint } from './trust.ts';

/** The delay between two consecutive members' turns to propose a checkpoint, in milliseconds. */
const proposerDelayMs = 5_000;

/**
 * How long a round of voting on a checkpoint may take before members propose the next round. The unit is the delay
 * between two members' turns to propose.
 */
const proposerDelaysPerRound = 6;

/**
 * That delay for an early checkpoint, per member, in milliseconds. It is short, because new ephemeral members may soon
 * outnumber those that can vote.
 */
const earlyDelayPerMemberMs = 250;

const noDeadline = Number.POSITIVE_INFINITY;

/**
 * Takes the next step towards a checkpoint: takes a decided one, votes, supports a proposal or proposes. Returns the
 * time of the next check. If a check starts a long computation, this node signs nothing, and repeats all checks after it.
 */
export function advanceVoting(turn: Turn, proposals: Proposals): number {
  const { state, env } = turn;
  const all = proposals.all();
  if (all.some((proposal) => adoptIfDecided(turn, proposal))) return noDeadline;
  const slice = checkpointState(turn);
  const early = isEarly(turn);
  if (early && !allowsEarlyCheckpoint(turn)) {
    cancelProposalTurn(turn);
    return slice.regularAtMs;
  }
  if (!early && all.length === 0 && !isCheckpointDue(turn)) return noDeadline;
  const notBeforeMs = Math.max(slice.notBeforeMs, early ? 0 : slice.regularAtMs);
  if (env.nowMs < notBeforeMs) return notBeforeMs;
  if (isComputing(turn)) return noDeadline;
  if (!mayVote(turn)) return cancelProposalTurn(turn);
  const round = proposals.roundOf(state.member);
  const lastVote = proposals.latestOf(state.member);
  const supportedProposal = all.find((each) => hasQuorumSupport(turn, each));
  if (isComputing(turn)) return noDeadline;
  const newerProposal =
    supportedProposal && supportedProposal.round > (lastVote?.round ?? 0)
      ? supportedProposal
      : undefined;
  if (
    newerProposal !== undefined &&
    newerProposal.round >= round &&
    mayVoteFor(turn, newerProposal)
  )
    return publish(turn, [signVote(env.signer, state.network, newerProposal)]);
  const lockedProposal =
    newerProposal ?? (lastVote && canStillWin(turn, lastVote) ? lastVote : undefined);
  if (env.nowMs < (slice.supported?.nextAtMs ?? 0)) return slice.supported?.nextAtMs ?? noDeadline;
  // Ignore implausibly high rounds. A faulty member could otherwise use up all round numbers with one proposal.
  const plausibleProposals = all.filter((each) => each.round <= proposals.size);
  const proposalToSupport = plausibleProposals.find(
    (each) => each.round > round && maySupportProposal(turn, each, lockedProposal),
  );
  if (isComputing(turn)) return noDeadline;
  if (proposalToSupport !== undefined) return publishSupport(turn, proposalToSupport, []);
  return proposeIfDue(
    turn,
    proposals,
    Math.max(plausibleProposals[0]?.round ?? 0, round),
    lockedProposal,
  );
}

function cancelProposalTurn(turn: Turn): number {
  checkpointState(turn).turn = undefined;
  return noDeadline;
}

function publish(turn: Turn, entries: readonly SignedEntry[]): number {
  queueIntent(turn, { kind: 'publish', entries });
  return noDeadline;
}

/**
 * Returns the members that may vote on a proposed checkpoint, or undefined unless at least two of the signing `keys`
 * were admitted. Finding the voters means computing the checkpoint's base, and non-members must not be able to cause
 * that work.
 */
function votersIfMembersSigned(
  turn: Turn,
  proposal: Proposal,
  keys: Iterable<MemberId>,
): readonly MemberId[] | undefined {
  const { admissions } = turn.env.replica;
  const members = [...keys].filter((key) => admissions.wasAdmitted(key));
  return members.length > 1 ? votersOf(turn, proposal) : undefined;
}

function adoptIfDecided(turn: Turn, proposal: Proposal): boolean {
  const voters = new Set(votersIfMembersSigned(turn, proposal, proposal.votes.keys()));
  const votes = [...proposal.votes].filter(([member]) => voters.has(member));
  if (votes.length < checkpointQuorum(voters.size)) return false;
  const base = computedBase(turn, proposal)?.base;
  if (base !== undefined)
    beginCheckpointAdoption(turn, buildCheckpoint(base, proposal.round, new Map(votes)), true);
  return true;
}

/**
 * True if this node may vote on checkpoints. It must have booted, because until then it may be running on a rolled-back
 * disk that has lost an earlier vote.
 */
export function mayVote(turn: Turn): boolean {
  const { state, env } = turn;
  if (!state.booted || state.quarantined || isPublishingProof(state, voteEnvelopeOwner))
    return false;
  if (lacksWitnessedCheckpoint(turn) || env.replica.view.disputes().length > 0) return false;
  return knowsCheckpointHistory(turn);
}

/**
 * False if this node may have missed the first checkpoint: it is offered one, or has no entry about a founder. Such a
 * node cannot read the logs that the checkpoint has cut, and would count the members that it knows as the whole cluster.
 *
 * Even an unconfirmed offer counts here, because no previous voters keep those members from forming a second quorum.
 */
function knowsCheckpointHistory({ state, env }: Turn): boolean {
  const { checkpoint, admissions, members, registers } = env.replica;
  if (checkpoint !== undefined) return true;
  if (hasUnadoptedCheckpoint(state)) return false;
  return admissions.roots.founders.some(
    ({ member }) => members.has(member) || registers.isGone(member),
  );
}

/**
 * True if a quorum of a checkpoint's `voters` satisfies `passes`. The voters that do not satisfy it must also include
 * fewer than half of the previous checkpoint's voters. Without that rule, each side of a partition could admit members
 * until it has a quorum.
 */
function isQuorum(
  turn: Turn,
  voters: readonly MemberId[],
  passes: (member: MemberId) => boolean,
): boolean {
  const others = new Set(voters.filter((member) => !passes(member)));
  if (voters.length - others.size < checkpointQuorum(voters.length)) return false;
  return areFewPreviousVoters(turn, others) && hasPreviousMajority(turn, passes);
}

/**
 * True if a majority of the previous checkpoint's voters satisfies `passes`, or if too few of them remain to form one.
 * Without this rule, each side of a partition could reach a quorum by forgetting a few members of the other.
 */
function hasPreviousMajority(turn: Turn, passes: (member: MemberId) => boolean): boolean {
  const previous = turn.env.replica.checkpoint?.base.voters ?? [];
  if (previous.length === 0) return true;
  if (2 * previous.filter(passes).length > previous.length) return true;
  const living = new Set(currentMembers(turn));
  return 2 * previous.filter((member) => living.has(member)).length <= previous.length;
}

/** True if `others` contains fewer than half of the previous checkpoint's voters. */
function areFewPreviousVoters({ env }: Turn, others: ReadonlySet<MemberId>): boolean {
  const previous = env.replica.checkpoint?.base.voters;
  if (previous === undefined) return true;
  return 2 * previous.filter((member) => others.has(member)).length < previous.length;
}

function hasQuorumSupport(turn: Turn, proposal: Proposal): boolean {
  const { supporters } = proposal;
  // Reject early if half of the previous checkpoint's voters are members that do not support the proposal. `isQuorum`
  // would find the same, since they are voters of every proposal, but only after the base was computed.
  const nonSupporters = new Set(currentMembers(turn).filter((member) => !supporters.has(member)));
  if (!areFewPreviousVoters(turn, nonSupporters)) return false;
  const voters = votersIfMembersSigned(turn, proposal, supporters);
  if (voters === undefined || !canStillWin(turn, proposal)) return false;
  return isQuorum(turn, voters, (member) => supporters.has(member));
}

/** False once so many of a proposal's voters have departed that the rest cannot form a quorum. */
function canStillWin(turn: Turn, proposal: Proposal): boolean {
  const voters = votersOf(turn, proposal);
  const living = new Set(currentMembers(turn));
  return voters === undefined || isQuorum(turn, voters, (member) => living.has(member));
}

function isVoter(turn: Turn, proposal: Proposal): boolean {
  return votersOf(turn, proposal)?.includes(turn.state.member) === true;
}

/** True if this node may vote for a proposal that a quorum supports. */
function mayVoteFor(turn: Turn, proposal: Proposal): boolean {
  if (!isVoter(turn, proposal)) return false;
  return !isEarly(turn) || hasLastingSupport(turn, proposal, votersOf(turn, proposal) ?? []);
}

/**
 * True if this node may support the proposed checkpoint. `lockedProposal` is an earlier proposal that a quorum supported and
 * that binds this node. If it is given, only the same base qualifies. That base is not validated again, because it may
 * be decided already.
 */
function maySupportProposal(
  turn: Turn,
  proposal: Proposal,
  lockedProposal: Proposal | undefined,
): boolean {
  if (lockedProposal !== undefined)
    return proposal.id === lockedProposal.id && isVoter(turn, proposal);
  const slice = checkpointState(turn);
  if (slice.rejected?.has(proposal.id) || proposalPredatesMember(turn, proposal)) return false;
  const computed = computedBase(turn, proposal);
  if (computed === undefined) return false;
  if (isValidBase(turn, computed)) return true;
  if (!isComputing(turn)) slice.rejected = new Set(slice.rejected).add(proposal.id);
  return false;
}

/**
 * True if the proposed checkpoint is too old to include all current members: each of its cuts omits everything that
 * some member has published. Such proposals accumulate while members join. This test rejects them without the slow
 * computation of their bases.
 */
function proposalPredatesMember(turn: Turn, { cuts }: Proposal): boolean {
  const { replica } = turn.env;
  const publishers = publishersAt(replica, currentCut(replica));
  return [...cuts.values()].every((bytes) => {
    const cut = decodeVector(bytes);
    if (!cut.ok) return true;
    const coveredPublishers = publishersAt(replica, cut.value);
    return omitsCurrentMember(
      turn,
      (member) => coveredPublishers.has(member) || !publishers.has(member),
    );
  });
}

function omitsCurrentMember(turn: Turn, has: (member: MemberId) => boolean): boolean {
  return !currentMembers(turn).every(has);
}

/** True if the base may be supported. Also false while that is still being computed. */
function isValidBase(turn: Turn, computed: ComputedProposalBase): boolean {
  const { replica } = turn.env;
  // Every current member must be a voter. An earlier cut could list fewer members, and their quorum might not overlap
  // with the quorum of another proposal.
  const voters = new Set(computed.base.voters);
  if (omitsCurrentMember(turn, (member) => voters.has(member))) return false;
  // The cut must remove at least half of the entries. A faulty member could otherwise waste every generation on a cut
  // that removes nothing.
  if (2 * entriesAfterBase(replica, computed.base) > entriesAfterCut(replica)) return false;
  if (computed.isHarmless === undefined && !isComputing(turn))
    startJob(turn, isSafeToAdopt(replica, computed.base), (_, verdict) => {
      computed.isHarmless = verdict;
    });
  return computed.isHarmless === true;
}

function delayBetweenProposersMs({ state }: Turn): number {
  return Math.min(proposerDelayMs, state.tuning.heartbeatMs);
}

/**
 * Publishes this node's support for a checkpoint proposal. The wait before it supports another round doubles each time,
 * so a faulty member cannot make the others fill their logs.
 */
function publishSupport(turn: Turn, choice: ProposalRef, cut: readonly SignedEntry[]): number {
  const { state, env } = turn;
  const slice = checkpointState(turn);
  const rounds = slice.supported?.rounds ?? 0;
  const { checkpointMs } = checkpointTuning(state.tuning);
  const waitMs = Math.min(
    proposerDelaysPerRound * delayBetweenProposersMs(turn) * 2 ** rounds,
    checkpointMs,
  );
  slice.supported = { rounds: rounds + 1, nextAtMs: env.nowMs + waitMs };
  return publish(turn, [...cut, signSupport(env.signer, state.network, choice)]);
}

/**
 * True if this node misses both a quorum of its guardians and some member. Missing guardians alone are no sign of a
 * partition: they may have been forgotten, and that can happen to all remaining members at once.
 */
function mayBeCutOff(turn: Turn): boolean {
  if (hasOwnQuorum(turn.state)) return false;
  return !currentMembers(turn).every((member) => seemsAlive(turn, member));
}

/** True if a checkpoint is due, and a quorum of these voters is likely to answer. */
function isWorthProposing(turn: Turn, voters: readonly MemberId[]): boolean {
  const early = isEarly(turn);
  const isDue = early
    ? voters.length >= minVoters && wantsEarlyCheckpoint(turn)
    : isCheckpointDue(turn);
  if (!isDue || mayBeCutOff(turn)) return false;
  const willAnswer = (member: MemberId): boolean =>
    seemsAlive(turn, member) && !(early && isTooNewToVote(turn, member));
  return isQuorum(turn, voters, willAnswer);
}

/** How long this node leaves the round after `round` to other proposers. Only lasting members propose early. */
function waitBeforeProposingMs(
  turn: Turn,
  voters: readonly MemberId[],
  generation: number,
  round: number,
): number {
  const rankAmong = (proposers: readonly MemberId[]): number =>
    (proposers.indexOf(turn.state.member) + generation + round) % proposers.length;
  const delayMs = delayBetweenProposersMs(turn);
  if (!isEarly(turn))
    return (rankAmong(voters) + (round > 0 ? proposerDelaysPerRound : 0)) * delayMs;
  const turnsToWait = rankAmong(lastingAmong(turn, voters)) + (round > 0 ? 1 : 0);
  return turnsToWait * Math.min(delayMs, earlyDelayPerMemberMs * voters.length);
}

/** Proposes a checkpoint in round `round + 1` if it is this node's turn. Returns the time of the next check. */
function proposeIfDue(
  turn: Turn,
  proposals: Proposals,
  round: number,
  lockedProposal: Proposal | undefined,
): number {
  const { state, env } = turn;
  const slice = checkpointState(turn);
  if (lockedProposal !== undefined && !isVoter(turn, lockedProposal))
    return cancelProposalTurn(turn);
  const voters =
    (lockedProposal && votersOf(turn, lockedProposal)) ?? currentMembers(turn).toSorted();
  const hasAnswered = (member: MemberId): boolean => proposals.roundOf(member) >= round;
  // Propose no new round until a quorum has supported or voted in the current round. Members that are silent now would
  // not answer a new round either.
  if (hasAnswered(state.member) && !isQuorum(turn, voters, hasAnswered))
    return cancelProposalTurn(turn);
  if (!isWorthProposing(turn, voters)) return cancelProposalTurn(turn);
  const generation = (env.replica.checkpoint?.generation ?? 0) + 1;
  // Each new round restarts this node's wait before it proposes, but only up to one round past the last that it
  // supported. A faulty member could otherwise keep it waiting forever by proposing unacceptable rounds.
  const baseRound = Math.min(round, proposals.roundOf(state.member) + 1);
  if (slice.turn?.round !== baseRound) {
    const waitMs = waitBeforeProposingMs(turn, voters, generation, baseRound);
    slice.turn = { round: baseRound, atMs: env.nowMs + waitMs };
  }
  if (env.nowMs < slice.turn.atMs) return slice.turn.atMs;
  const baseToPropose = lockedProposal
    ? computedBase(turn, lockedProposal)?.base
    : computeBaseToPropose(turn);
  if (isComputing(turn)) return noDeadline;
  const retryDelayMs = (voters.length + proposerDelaysPerRound) * delayBetweenProposersMs(turn);
  slice.turn = { round: baseRound, atMs: env.nowMs + retryDelayMs };
  if (baseToPropose === undefined) return slice.turn.atMs;
  const choice = { generation, round: round + 1, id: baseId(baseToPropose) };
  const cut = signCut(env.signer, state.network, choice, encodeVector(cutOf(baseToPropose)));
  return publishSupport(turn, choice, cut);
}

/** The base that this node proposes. It is computed once per turn to propose, although the logs grow meanwhile. */
function computeBaseToPropose(turn: Turn): CheckpointBase | undefined {
  const { replica } = turn.env;
  const slice = checkpointState(turn);
  if (slice.draft?.turn !== slice.turn) {
    slice.draft = undefined;
    startJob(turn, computeBaseInSlices(replica, currentCut(replica)), (laterTurn, base) => {
      slice.draft = {
        turn: slice.turn,
        computed: base && cacheBase(laterTurn, baseId(base), base),
      };
    });
  }
  const computed = slice.draft?.computed;
  return computed && isValidBase(turn, computed) ? computed.base : undefined;
}

// Computes the bases that members propose. A faulty proposer can delay only its own proposals.

/** The most computed checkpoint bases that this node caches. */
const maxCachedBases = 4;

/** The base of a proposal, if this node has the entries before its cut and computes the same id. Undefined until it has. */
export function computedBase(turn: Turn, { id, cuts }: Proposal): ComputedProposalBase | undefined {
  const { state, env } = turn;
  const { computed, wrongCuts, computeAtMs } = checkpointState(turn);
  for (const [proposer, bytes] of cuts) {
    if (computed.has(id) || isComputing(turn)) break;
    if (wrongCuts.has(bytes) || !env.replica.admissions.wasAdmitted(proposer)) continue;
    if (env.nowMs < (computeAtMs.get(proposer) ?? 0)) continue;
    const cut = decodeVector(bytes);
    if (!cut.ok || !hasEntriesUpToCut(env.replica, cut.value)) continue;
    startJob(turn, computeBaseInSlices(env.replica, cut.value), (laterTurn, base) => {
      const matchesId = base !== undefined && baseId(base) === id;
      if (!matchesId || computed.size >= maxCachedBases)
        computeAtMs.set(proposer, laterTurn.env.nowMs + state.tuning.heartbeatMs);
      if (matchesId) cacheBase(laterTurn, id, base);
      else wrongCuts.add(bytes);
    });
  }
  return computed.get(id);
}

/**
 * Returns the voters of a proposed checkpoint, or undefined if this node cannot compute its base.
 *
 * The voters stay cached after the base is evicted. Counting signatures would otherwise recompute each of a faulty
 * member's proposals, and evict the base that a quorum supports.
 */
export function votersOf(turn: Turn, proposal: Proposal): readonly MemberId[] | undefined {
  return checkpointState(turn).voters.get(proposal.id) ?? computedBase(turn, proposal)?.base.voters;
}

/** Keeps a base that this node has computed, and drops the oldest if there are too many. */
export function cacheBase(turn: Turn, id: string, base: CheckpointBase): ComputedProposalBase {
  const { computed, voters } = checkpointState(turn);
  voters.set(id, base.voters);
  const entry = { base };
  const [oldest] = computed.set(id, entry).keys();
  if (computed.size > maxCachedBases && oldest !== undefined) computed.delete(oldest);
  return entry;
}
