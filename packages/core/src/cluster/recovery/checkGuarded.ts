/**
 * Once per heartbeat, a guardian checks the registers that it guards. If an owner is silent or has departed and there
 * is space to reclaim, deliver or take back, it opens a recovery case. Random delays keep several guardians from
 * starting at once.
 */

import type { MemberId } from '../../crypto/types.ts';
import { recordId } from '../../entries/idsAndSignatures.ts';
import { type Order, signOrder } from '../../entries/order.ts';
import type { SignedRecord } from '../../entries/types.ts';
import type { Estate, GuardianSet } from '../../estate/index.ts';
import { certify, encodeCertificate, silentHeartbeats } from '../../register/index.ts';
import { isRetired } from '../../replica/checkpoints.ts';
import type { Input } from '../contract/index.ts';
import { currentAcceptor, forwardHoldDownReport, isBarredByCensus } from '../guarding/index.ts';
import {
  hasSynchronized,
  isLongSilent,
  isMemberDeleted,
  isOwnRegisterSealed,
  isReachable,
  mayBeReachable,
  mayGuard,
  silentMs,
  unreachableMs,
} from '../members/index.ts';
import {
  planGuardianReplacement,
  planGuardianSubstitution,
  readOwnRegister,
} from '../register/index.ts';
import { isCompleteRecord } from '../replication/index.ts';
import { estateOf, isLargeCluster, send, sliceOf, type Turn } from '../state/index.ts';
import { isChangePending, queueIntent } from '../writes/index.ts';
import { startRecovery } from './cases.ts';
import { recordForgetConfirmation } from './confirmations.ts';
import {
  type ForgetRefusal,
  forgetProblem,
  forgetRefusal,
  hasValidOrder,
  missingOrderRefusal,
  preconditionProblem,
} from './forgetProblems.ts';
import { noteKnownStarts } from './knownStarts.ts';
import { reportForgetResult } from './serving.ts';
import { canSettleGrant, settleGrant } from './settleGrants.ts';

/** The longest time between two runs of `checkGuardedRegisters`, in heartbeats. */
const maxCheckGapHeartbeats = 1.2;

/** Checks every register that this node guards, and its own grants to silent or departed members. */
export function checkGuardedRegisters(turn: Turn): void {
  const { state } = turn;
  if (!state.booted || state.quarantined) return;
  for (const owner of state.keptEpochs.keys()) {
    const record = currentAcceptor(turn, owner)?.record;
    const estate = record?.accepted?.cell.value;
    if (owner === state.member || estate === undefined) continue;
    // An acceptor that has stopped voting has a stale copy, whose work may be long done. Check it only once per reclaim
    // delay.
    if (record?.abstains === undefined || isRecheckDue(turn, owner))
      checkRegister(turn, owner, estate);
  }
  settleOwnGrants(turn, estateOf(state).outbox);
}

/**
 * Completes or takes back a leaving node's grants to departed members, without waiting for a heartbeat. Members that
 * leave together often grant to each other, and each take-back needs four steps. If this node cannot read a recipient's
 * register early in the leave, it retries only at heartbeats.
 */
export function settleGrantsWhileLeaving(turn: Turn): void {
  const { state, env } = turn;
  if (!state.isLeaving || !state.booted || state.quarantined) return;
  if (
    state.queue.length > 0 ||
    state.inFlight !== undefined ||
    state.register.writing !== undefined
  )
    return;
  const isWaitingForEmptyBlocks = env.nowMs < state.gathersUntilMs;
  const grantsToDeparted = estateOf(state).outbox.filter(
    ({ to }) =>
      env.replica.registers.isGone(to) && (isWaitingForEmptyBlocks || state.endedRegisters.has(to)),
  );
  settleOwnGrants(turn, grantsToDeparted);
}

function checkRegister(turn: Turn, owner: MemberId, estate: Estate): void {
  const { state, env } = turn;
  const { registers } = env.replica;
  if (registers.isOverridden(owner) || isRetired(env.replica, owner)) return;
  // A seal counts even without a published proof, since the heir may have died first. Silence cannot be relied on here:
  // the owner may still run in quarantine, and send occasional messages.
  const hasDeparted = registers.isGone(owner) || estate.sealed === true;
  const isOwnerLost =
    hasDeparted ||
    isLongSilent(turn, owner) ||
    isDeadOwnerCheckDue(turn, owner) ||
    isMemberDeleted(state, owner);
  const hasMissedHeartbeats = silentMs(turn, owner) >= silentHeartbeats * state.tuning.heartbeatMs;
  if (!isOwnerLost && !hasMissedHeartbeats) return;
  dialGuardians(turn, owner);
  if (!hasDeparted) forwardHoldDownReport(turn, owner);
  for (const to of new Set(estate.outbox.map((entry) => entry.to))) {
    if (to === state.member && !isOwnRegisterSealed(turn)) startRecovery(turn, owner, 'collect');
    else if (mayBeReachable(turn, to)) send(turn, to, { type: 'collect', owner });
    // Read the departed recipient's register now, because its guardians may leave as soon as its outbox is empty.
    if (registers.isGone(to) && !state.endedRegisters.has(to)) startRecovery(turn, to, 'lookUp');
  }
  scheduleSubstitution(turn, owner);
  if (!isOwnerLost) return scheduleEarlyReplacement(turn, owner);
  const delayMs = env.random() * state.tuning.heartbeatMs;
  const hasReserve = estate.holdings.some(({ use }) => use === 'reserve');
  for (const { to } of estate.outbox) lookUpSilentMember(turn, to);
  // Read the register if its owner has departed but this guardian missed the seal. The other guardians may all be
  // quarantined or dead, and then only this one can deliver the transfers that the seal left in the outbox.
  const mustReadMissedSeal = hasDeparted && estate.sealed !== true && isRecheckDue(turn, owner);
  const hasGrantsToSettle =
    mustReadMissedSeal || estate.outbox.some((entry) => canSettleGrant(turn, estate, entry));
  // Wait until this node itself has tried to reach the owner for the reclaim delay. A guardian that was added after the
  // owner fell silent may never have had contact with it.
  const hasWaitedForOwner =
    isReachable(state, owner) || mayBeDead(turn, unreachableMs(turn, owner));
  const mayReclaim =
    !hasDeparted && isLongSilent(turn, owner) && hasWaitedForOwner && !isOwnRegisterSealed(turn);
  if (mayReclaim && hasReserve) startRecovery(turn, owner, 'reclaim', { delayMs });
  else if (hasGrantsToSettle || hasLostGuardian(turn, owner))
    startRecovery(turn, owner, 'settle', { delayMs });
}

/**
 * Dials the owner's other guardians. In a large cluster they are not connected to each other, so only a dial shows
 * whether a guardian is unreachable.
 */
function dialGuardians(turn: Turn, owner: MemberId): void {
  const { state, env } = turn;
  if (!isLargeCluster(state) || env.replica.registers.isGone(owner)) return;
  for (const { member } of storedGuardianSets(turn, owner).flatMap(({ members }) => members)) {
    if (member === state.member || isReachable(state, member)) continue;
    send(turn, member, { type: 'syncHash', hash: env.replica.mark() });
  }
}

/**
 * Returns the current guardians of a register that this node guards. Also returns the next guardians if this node has
 * accepted a reconfiguration, because the owner may have died before it seeded them.
 */
function storedGuardianSets(turn: Turn, owner: MemberId): readonly GuardianSet[] {
  const { set, accepted } = currentAcceptor(turn, owner)?.record ?? {};
  return [set, accepted?.cell.next].filter((each) => each !== undefined);
}

/**
 * Starts replacing the owner's unreachable guardians. If a recovery of its register is already paused, resumes that.
 */
function scheduleSubstitution(turn: Turn, owner: MemberId): void {
  const { state, env } = turn;
  if (activeGuardianSet(turn, owner) === undefined) return;
  if (
    storedGuardianSets(turn, owner).every(
      (set) => planGuardianSubstitution(turn, owner, set) === undefined,
    )
  )
    return;
  const delayMs = env.random() * state.tuning.heartbeatMs;
  startRecovery(turn, owner, 'settle', { delayMs });
  const recovery = sliceOf(state, 'recovery').recoveries.get(owner);
  if (recovery?.nextAtMs !== undefined)
    recovery.nextAtMs = Math.min(recovery.nextAtMs, env.nowMs + delayMs);
}

/**
 * Starts replacing the departed or ephemeral guardians of a silent owner, without waiting for the reclaim delay. Otherwise
 * the register could lose its quorum when lasting members are replaced one after the other.
 */
function scheduleEarlyReplacement(turn: Turn, owner: MemberId): void {
  const { state, env } = turn;
  if (!env.replica.admissions.hasEphemeral) return;
  const hasUnfitGuardian = activeGuardianSet(turn, owner)?.members.some(
    ({ member }) => env.replica.registers.isGone(member) || !mayGuard(turn, member, owner),
  );
  if (hasUnfitGuardian && hasLostGuardian(turn, owner))
    startRecovery(turn, owner, 'settle', { delayMs: env.random() * state.tuning.heartbeatMs });
}

function hasLostGuardian(turn: Turn, owner: MemberId): boolean {
  const set = activeGuardianSet(turn, owner);
  return set !== undefined && planGuardianReplacement(turn, owner, set) !== undefined;
}

/**
 * Returns the guardians of a register that this node guards. Returns undefined if the owner has departed and its outbox
 * is empty.
 */
function activeGuardianSet(turn: Turn, owner: MemberId): GuardianSet | undefined {
  const record = currentAcceptor(turn, owner)?.record;
  const hasDeparted = turn.env.replica.registers.isGone(owner);
  return hasDeparted && record?.accepted?.cell.value.outbox.length === 0 ? undefined : record?.set;
}

/** Completes or takes back this node's own outstanding grants to silent or departed members. */
function settleOwnGrants(turn: Turn, entries: Estate['outbox']): void {
  const { state, env } = turn;
  const estate = estateOf(state);
  for (const entry of entries) {
    const { to } = entry;
    // Skip a recipient that a pending write bars for a force-forget. That write drops the grant from the outbox, so a
    // take-back that is published now could never be completed.
    if (isChangePending(state, 'shut', ({ member }) => member === to)) continue;
    if (env.replica.registers.isGone(to)) {
      const change = settleGrant(turn, estate, entry, (record) =>
        withOwnGuardiansVotes(turn, record),
      );
      if (change !== undefined) queueIntent(turn, { kind: 'change', change });
    } else lookUpSilentMember(turn, to);
  }
}

/**
 * Attaches the votes of this node's guardians to a record that reclaimed its space. Starts a read if it does not have
 * them yet.
 */
export function withOwnGuardiansVotes(turn: Turn, record: SignedRecord): SignedRecord {
  if (isCompleteRecord(record)) return record;
  const { member, register } = turn.state;
  const { epoch = 0, decided } = register.proven ?? {};
  const { votes = [] } = decided ?? {};
  const certificate =
    decided && certify(member, epoch, { ...decided, votes }, recordId(record.body));
  if (certificate !== undefined) return { ...record, certificate: encodeCertificate(certificate) };
  readOwnRegister(turn);
  return record;
}

/** The longest time between two reads of a silent recipient's register, in reclaim delays. A power of two. */
const maxIntervalsBetweenReads = 8;

/**
 * Reads from the register of a silent member which grants it has accepted, once per reclaim delay. After a read has
 * succeeded, the pauses double: the answer changes only if the member runs where this node cannot reach it.
 */
function lookUpSilentMember(turn: Turn, member: MemberId): void {
  if (turn.env.replica.registers.isGone(member)) return;
  const absentMs = unreachableMs(turn, member);
  const elapsedIntervals = Math.floor(absentMs / turn.state.tuning.reclaimMs);
  const isLookupDue =
    Number.isInteger(Math.log2(elapsedIntervals)) ||
    elapsedIntervals % maxIntervalsBetweenReads === 0;
  if (turn.state.accepted.has(member) && !isLookupDue) return;
  if (mayBeDead(turn, absentMs) && isAtReclaimDelayMultiple(turn, absentMs))
    startRecovery(turn, member, 'lookUp');
}

/**
 * True if a member has been silent or unreachable for the reclaim delay. That is reason enough to read its register,
 * because a read takes no space from it.
 */
function mayBeDead({ state }: Turn, silenceMs: number): boolean {
  return silenceMs >= state.tuning.reclaimMs;
}

/**
 * True once per reclaim delay for an owner that has been silent that long, even if this node reaches too few peers to
 * reclaim. Finishing the owner's grants and replacing its guardians is still safe: that takes no space from the owner,
 * and needs a quorum.
 */
function isDeadOwnerCheckDue(turn: Turn, owner: MemberId): boolean {
  return mayBeDead(turn, silentMs(turn, owner)) && isRecheckDue(turn, owner);
}

/**
 * True if a silent member's register is due for another check, which happens once per reclaim delay. A dead member
 * accepts nothing more, so rare checks suffice.
 */
function isRecheckDue(turn: Turn, member: MemberId): boolean {
  return isAtReclaimDelayMultiple(turn, silentMs(turn, member));
}

function isAtReclaimDelayMultiple({ state }: Turn, silenceMs: number): boolean {
  const { heartbeatMs, reclaimMs } = state.tuning;
  return silenceMs % reclaimMs < heartbeatMs * maxCheckGapHeartbeats;
}

/** Handles a guardian's notice that a transfer to this node waits in the register of `owner`. */
export function onCollectNotice(turn: Turn, owner: MemberId): void {
  const { state, env } = turn;
  if (!state.booted || state.quarantined || owner === state.member || isOwnRegisterSealed(turn))
    return;
  // Ignore an owner that was never admitted, because any member could invent an id and prove guardians for it.
  if (env.replica.admissions.wasAdmitted(owner)) startRecovery(turn, owner, 'collect');
}

/** An operator forgets a permanently stopped member: starts the recovery case, or reports the refusal. */
export function onForget(turn: Turn, input: Extract<Input, { type: 'forget' }>): void {
  const { member, now, releaseDurable } = input;
  const { registers, view } = turn.env.replica;
  const order = input.order ?? signForgetOrder(turn, member);
  recordForgetConfirmation(turn, member, now, order);
  // A member that has departed and owns nothing needs only the confirmation, also if its register is long deleted.
  if (now && registers.isGone(member) && [...view.ownedBy(member)].length === 0) {
    const isOrdered = hasValidOrder(turn, { owner: member, order });
    const refusal = isOrdered ? undefined : missingOrderRefusal(turn, member);
    return reportForgetResult(turn, member, preconditionProblem(turn, member) ?? refusal);
  }
  const problem = forgetProblem(turn, member);
  if (problem === undefined && !(input.isRetry && turn.state.knownStarts.has(member)))
    noteKnownStarts(turn, member);
  if (
    problem === undefined &&
    startRecovery(turn, member, 'forget', { now, order, releaseDurable })
  ) {
    sliceOf(turn.state, 'recovery').recoveries.get(member)?.operators.add(turn.state.member);
    return;
  }
  reportForgetResult(turn, member, problem ?? noGuardiansRefusal(turn, member));
}

function noGuardiansRefusal(turn: Turn, member: MemberId): ForgetRefusal {
  const { state, env } = turn;
  if (!hasSynchronized(turn)) return forgetRefusal('never-synchronized', {});
  if (isBarredByCensus(state, member)) return forgetRefusal('census-begun', { member });
  const cause = env.replica.members.has(member) ? 'no-guardians' : 'never-started';
  return forgetRefusal(cause, { member });
}

/** Signs the order to forget a member, if this node is an operator. */
export function signForgetOrder({ state, env }: Turn, member: MemberId): Order | undefined {
  if (!env.replica.admissions.mayOrder(state.member)) return undefined;
  return signOrder(state.network, env.signer, member);
}
