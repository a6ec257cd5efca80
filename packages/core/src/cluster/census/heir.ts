/**
 * The heir's side of a force-forget. On an authority's order, this node polls all remaining members about the "owners",
 * whose registers have lost their quorum. It then takes the space that the view assigns to the owners and that no
 * answer lists.
 *
 * Guarantees: nothing is taken until every remaining member has answered, rejects the owners permanently, and has the
 * same view of their space as this node. So any space that reached a remaining member from an owner, directly or not,
 * is in an answer or is not the owners' in any view. Remaining members that lost their own guardians ("stuck" members)
 * get their registers back first. An interrupted census can simply be repeated.
 */

import { sha256Hex, utf8 } from '../../crypto/bytes.ts';
import type { MemberId } from '../../crypto/types.ts';
import type { GiveUpOrder } from '../../entries/order.ts';
import { isReleaseConfirmed } from '../../estate/durable.ts';
import {
  consented,
  encodeOverride,
  isOverrideValid,
  isStuckSigned,
  type Override,
  type Stuck,
} from '../../register/index.ts';
import { isRetired } from '../../replica/checkpoints.ts';
import type { CensusAnswer, CensusScope, Input } from '../contract/index.ts';
import { countDurableAtRisk, isPublishingProof, publishProof } from '../guarding/index.ts';
import { isOwnRegisterSealed, mayBeReachable } from '../members/index.ts';
import {
  emitForgotten,
  type ForgetRefusal,
  forgetRefusal,
  recordForgetConfirmation,
} from '../recovery/index.ts';
import { waiveConfirmation } from '../register/index.ts';
import { requestDiff } from '../replication/index.ts';
import {
  type Census,
  estateOf,
  isLargeCluster,
  type NodeState,
  send,
  sliceOf,
  type Turn,
} from '../state/index.ts';
import { isChangePending, isIntentPending } from '../writes/index.ts';
import {
  censusParticipants,
  censusTimeoutMs,
  forceForgetProblem,
  hasLeftoverSpace,
  isLastMember,
} from './conditions.ts';
import { findContradiction } from './contradiction.ts';
import { inheritSpace } from './inheritance.ts';
import { onCensus, ownershipHash } from './participant.ts';
import { publishPoolAdditions } from './poolAdditions.ts';

type ForceForgetInput = Extract<Input, { type: 'giveUp' }>;

/** How many members a census polls at a time in a large cluster, where each poll needs a new connection. */
const maxConcurrentPolls = 64;

/** An operator force-forgets members: checks the conditions, and starts the census. */
export function onForceForget(
  turn: Turn,
  { orders, now, allDestroyed, releaseDurable }: ForceForgetInput,
): void {
  const membersToForget = [...new Set(orders.map(({ member }) => member))].sort();
  // An operator may repeat the command after it timed out. The running census then continues.
  const { taken } = turn.state.censuses;
  if (taken?.named.join() === membersToForget.join() && taken.now === now) return;
  const problem =
    forceForgetProblem(turn, membersToForget, orders) ??
    durableLossProblem(turn, membersToForget, releaseDurable);
  if (problem !== undefined) {
    const { message, ...cause } = problem;
    for (const each of membersToForget)
      emitForgotten(turn, each, 'refused', `${message}; nothing was changed`, cause);
    return;
  }
  for (const member of membersToForget) recordForgetConfirmation(turn, member, now);
  if (isLastMember(turn, membersToForget)) waiveConfirmation(turn);
  // The census need not reclaim from a member that departed without a force-forget and has no space left. An operator
  // may still name such a member, because the census also restores the registers that lost their quorum with it.
  const { registers } = turn.env.replica;
  const owners = membersToForget.filter(
    (each) =>
      !registers.isGone(each) || registers.isOverridden(each) || hasLeftoverSpace(turn, each),
  );
  startCensus(turn, { named: membersToForget, owners, orders, now, allDestroyed });
}

function durableLossProblem(
  { state, env }: Turn,
  members: readonly MemberId[],
  confirmedCount?: number,
): ForgetRefusal | undefined {
  const count = countDurableAtRisk(state, env, members);
  return isReleaseConfirmed(count, confirmedCount)
    ? undefined
    : forgetRefusal('durable', { members, count });
}

/** Starts a census. `named` are the members for which the outcome is reported. */
export function startCensus(
  turn: Turn,
  options: Pick<Census, 'named' | 'owners' | 'orders' | 'now' | 'allDestroyed'>,
): void {
  const { state, env } = turn;
  sliceOf(state, 'census').censuses.taken = {
    ...options,
    deadlineMs: env.nowMs + censusTimeoutMs(turn),
    nextAtMs: env.nowMs,
    stuck: [],
    answers: new Map(),
    added: new Set(),
    inherits: undefined,
  };
}

/** Records a member's answer to this node's census. */
export function onCensusAnswer(turn: Turn, from: MemberId, answer: CensusAnswer): void {
  const census = sliceOf(turn.state, 'census').censuses.taken;
  if (census === undefined || census.inherits !== undefined) return;
  if (!matchesCensus(answer, census)) return;
  if (answer.problem !== undefined) return failCensus(turn, census, answer.problem);
  census.answers.set(from, answer);
}

/** Records this node's answer to its own census. If it is the last one missing, the census continues at once. */
export function recordOwnAnswer(turn: Turn, answer: CensusAnswer | undefined): void {
  if (answer === undefined) return;
  onCensusAnswer(turn, turn.state.member, answer);
  const census = sliceOf(turn.state, 'census').censuses.taken;
  if (census === undefined) return;
  const isComplete = censusParticipants(turn, census.owners).every((each) =>
    census.answers.has(each),
  );
  if (isComplete) census.nextAtMs = turn.env.nowMs;
}

function matchesCensus(answer: CensusScope, { owners, stuck }: Census): boolean {
  const scopeKey = (scope: CensusScope): string =>
    [...scope.owners, '', ...scope.stuck.flatMap(({ member, epoch }) => [member, epoch])].join(' ');
  return scopeKey(answer) === scopeKey({ owners, stuck });
}

/**
 * Repeats the poll of this node's census, continues once all members have answered, and fails at the deadline. Called
 * in every step.
 */
export function advanceCensus(turn: Turn): void {
  const { state, env } = turn;
  const census = sliceOf(state, 'census').censuses.taken;
  if (census === undefined) return;
  if (census.inherits !== undefined) return finishCensus(turn, census, census.inherits);
  // Wait while disk writes are failing, because each round ends in a write.
  if (state.retryAtMs !== undefined && env.nowMs < census.deadlineMs) return;
  // In a large cluster, evaluate the answers on a timer instead of after each one.
  if (isLargeCluster(state) && env.nowMs < censusWakeMs(state)) return;
  const participants = censusParticipants(turn, census.owners);
  if (env.nowMs >= census.deadlineMs) {
    const silentMembers = participants.filter((member) => !census.answers.has(member));
    const memberNames = silentMembers.length > 0 ? silentMembers.join(', ') : 'some hosts';
    return failCensus(turn, census, `no complete answer from ${memberNames}`);
  }
  if (env.nowMs >= census.nextAtMs) {
    census.nextAtMs = env.nowMs + 2 * state.tuning.registerMs * (0.75 + env.random() / 2);
    const { owners, stuck, orders } = census;
    const question = { type: 'census', owners, stuck, orders } as const;
    const silent = participants.filter((member) => !census.answers.has(member));
    for (const member of isLargeCluster(state) ? silent.slice(0, maxConcurrentPolls) : silent) {
      if (member === state.member) recordOwnAnswer(turn, onCensus(turn, member, question));
      else send(turn, member, question);
    }
  }
  if (participants.every((member) => census.answers.has(member)))
    evaluateRound(turn, census, participants);
}

/**
 * Evaluates a census round that all members have answered. The heir then polls again, returns registers to the members
 * that lost their quorum, or inherits the space.
 */
function evaluateRound(turn: Turn, census: Census, participants: readonly MemberId[]): void {
  const { state } = turn;
  const ownHash = ownershipHash(turn, census);
  for (const [member, { owned }] of census.answers) {
    if (owned === ownHash) continue;
    census.answers.delete(member);
    if (member !== state.member) requestDiff(turn, member);
  }
  if (!participants.every((member) => census.answers.has(member))) return;
  if (publishPoolAdditions(turn, census)) return startRound(census, census.stuck);
  if (census.stuck.length > 0) return restoreRegisters(turn, census);
  const unbarredAnswers = [...census.answers].filter(([, { isShut }]) => !isShut);
  if (unbarredAnswers.length > 0) return retryUnbarredMembers(turn, census, unbarredAnswers);
  census.inherits = inheritSpace(turn, census);
  // With nothing to inherit, no write follows whose result would end the census.
  finishCensus(turn, census, census.inherits);
}

/**
 * Handles members whose census answers show that they could not yet bar the force-forgotten members. If some have lost
 * their quorum, starts a round that makes each of those its own only guardian. Otherwise polls them again.
 */
function retryUnbarredMembers(
  { state, env }: Turn,
  census: Census,
  unbarredAnswers: readonly (readonly [MemberId, CensusAnswer])[],
): void {
  const { registers } = env.replica;
  const lostQuorumStatements = unbarredAnswers.flatMap(([member, { own }]) => {
    const isOwn = own?.member === member && isStuckSigned(state.network, env.verify, own);
    return isOwn && (registers.givenBack(member)?.epoch ?? 0) <= own.epoch ? [own] : [];
  });
  if (lostQuorumStatements.length > 0) return startRound(census, lostQuorumStatements);
  for (const [member] of unbarredAnswers) census.answers.delete(member);
}

function startRound(census: Census, stuck: readonly Stuck[]): void {
  census.stuck = stuck;
  census.answers.clear();
  census.nextAtMs = 0;
}

/**
 * Publishes the overrides that make each running member without a quorum its own only guardian. The census has already
 * ensured that the member's old guardians can decide nothing more.
 */
function restoreRegisters(turn: Turn, census: Census): void {
  const { state, env } = turn;
  const isRestored = ({ member, epoch }: Stuck): boolean =>
    (env.replica.registers.givenBack(member)?.epoch ?? 0) > epoch;
  const unrestoredRegisters = census.stuck.filter((each) => !isRestored(each));
  const overrides = unrestoredRegisters.flatMap(
    (each) => buildSoleGuardianOverride(turn, census, each) ?? [],
  );
  // Restart the poll if a member that reported a lost quorum has not consented to becoming its own only guardian. It
  // may have moved to other guardians meanwhile, and would lose the writes that they decided.
  if (overrides.length < unrestoredRegisters.length) return startRound(census, []);
  const conflict = findContradiction(env.replica.view, census.stuck, census.answers);
  sliceOf(state, 'census').censuses.contradicted = conflict?.member;
  if (conflict !== undefined) return failCensus(turn, census, conflict.problem);
  for (const override of overrides) {
    if (isPublishingProof(state, override.owner)) continue;
    publishProof(turn, override.owner, encodeOverride(override));
  }
  if (unrestoredRegisters.length === 0) startRound(census, []);
}

/**
 * Builds the override that makes `stuck`, a running member that has lost its quorum, its own only guardian. Returns
 * undefined unless its answer in this round of the census has a valid consent for the same epoch.
 */
function buildSoleGuardianOverride(
  { state, env }: Turn,
  census: Census,
  stuck: Stuck,
): Override | undefined {
  const { own, consent } = census.answers.get(stuck.member) ?? {};
  const [order] = census.orders;
  if (own?.epoch !== stuck.epoch || consent === undefined || order === undefined) return undefined;
  const override = consented(stuck, consent, order);
  const trust = { authorities: env.replica.admissions.authorities.ever, verify: env.verify };
  return isOverrideValid(state.network, trust, override) ? override : undefined;
}

/** Ends a census whose records are all signed, once this node has stored and published them. */
function finishCensus(
  turn: Turn,
  census: Census,
  targetCounters: ReadonlyMap<MemberId, number>,
): void {
  const { state, env } = turn;
  const isWritePending =
    isChangePending(state, 'inherit') || isIntentPending(state, ({ kind }) => kind === 'publish');
  const estate = estateOf(state);
  if (isWritePending || estate.unpublished !== undefined) return;
  const { registers } = env.replica;
  sliceOf(state, 'census').censuses.taken = undefined;
  for (const member of census.named) {
    const count = targetCounters.get(member);
    // A retired member counts as force-forgotten without a proof, because the replicated set ignores proofs about it.
    // The records that transfer its space carry the override themselves.
    const isForceForgotten = registers.isOverridden(member) || isRetired(env.replica, member);
    if (count === undefined) {
      emitForgotten(
        turn,
        member,
        'done',
        'it was already forgotten; no register depends on it now',
      );
    } else if (isForceForgotten && (estate.in[member] ?? 0) >= count) {
      emitForgotten(turn, member, 'done', 'this host now owns its addresses', {
        heir: state.member,
      });
    } else
      emitForgotten(
        turn,
        member,
        'refused',
        'this host could not take over all of its space: repeat the command',
      );
  }
}

function failCensus(turn: Turn, census: Census, problem: string): void {
  sliceOf(turn.state, 'census').censuses.taken = undefined;
  for (const owner of census.named) {
    const message = `${problem}; its addresses have not been reclaimed yet. Hosts that answered now reject it, so it cannot return: fix the cause and repeat the command`;
    emitForgotten(turn, owner, 'refused', message);
  }
}

/** Returns the next time at which a running census has work to do. */
export function censusWakeMs({ censuses }: NodeState): number {
  const census = censuses.taken;
  if (census === undefined || census.inherits !== undefined) return Number.POSITIVE_INFINITY;
  return Math.min(census.nextAtMs, census.deadlineMs);
}

// This section handles space of a force-forgotten member that appears after the census. For example, a grant to that
// member was still in another departed member's register, and is published only now. The heir then repeats the census
// automatically, under the same rules and signed order.

/**
 * Starts a census if force-forgotten members whose heir is this node still own space. Tries once for each such set of
 * pieces.
 */
export function reclaimLeftoverSpace(turn: Turn): void {
  const { state, env } = turn;
  const { registers, view } = env.replica;
  if (!state.booted || state.quarantined || isOwnRegisterSealed(turn)) return;
  if (state.censuses.taken !== undefined || registers.overridden.size === 0) return;
  const orders: GiveUpOrder[] = [];
  const pieces: string[] = [];
  for (const [owner, order] of registers.overridden) {
    if (order.heir !== state.member) continue;
    const leftovers = [...view.ownedBy(owner)].filter(({ disputed }) => !disputed);
    if (leftovers.length > 0) orders.push(order);
    pieces.push(...leftovers.map(({ pool, prefix, record }) => `${pool} ${prefix} ${record}`));
  }
  const hash = sha256Hex(utf8(pieces.sort().join('\n')));
  if (orders.length === 0 || hash === state.censuses.leftovers) return;
  const owners = orders.map(({ member }) => member).sort();
  if (!censusParticipants(turn, owners).every((member) => mayBeReachable(turn, member))) return;
  sliceOf(state, 'census').censuses.leftovers = hash;
  startCensus(turn, { named: [], owners, orders, now: false });
}
