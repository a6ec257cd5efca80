/**
 * This node's own register. The node stores it alone at first, and guardians do once there are three members.
 *
 * Guarantees: nothing is proposed before this start has read the decided value; a value that others wrote is adopted,
 * never overwritten; a write by another start of this member quarantines this one.
 */

import type { MemberId } from '../../crypto/types.ts';
import { alarm } from '../../diagnostics/index.ts';
import type { Change, Estate, GuardianSet } from '../../estate/index.ts';
import {
  type Answer,
  bornRecord,
  decideSelf,
  dropSelf,
  type Goal,
  openSelf,
  patience,
  proposeSelf,
  type SelfState,
  type Versioned,
} from '../../register/index.ts';
import { openMissingBlocks, quarantine, updateHoldDownTimers } from '../blocks/index.ts';
import {
  acceptorKey,
  addAcceptor,
  dropUnusedAcceptor,
  publishSeedProof,
  registerRules,
} from '../guarding/index.ts';
import { hasActiveDrainOrder } from '../members/index.ts';
import {
  applyAnswer,
  beginGoal,
  checkTimeout,
  createProposingState,
  fetchPreviousSeed,
  type GoalOutcome,
  hasNewerGuardians,
  initialCell,
  isBusy,
  switchGuardians,
  switchToLatestGuardians,
} from '../proposing/index.ts';
import { isCompleteRecord, isInReplica } from '../replication/index.ts';
import {
  type AppliedIntent,
  type DecidedWrite,
  estateOf,
  type InFlightWrite,
  type NodeState,
  type ProofOfPersist,
  type ProposerWithTimer,
  sliceOf,
  type Turn,
} from '../state/index.ts';
import { requeueIntents } from '../writes/index.ts';
import { adoptDecidedProposal, adoptReadValue } from './adopt.ts';
import { recordCloneReport } from './clones.ts';
import { excludeUnreadyCandidates, recordVotingStatus } from './nonVoting.ts';
import { storesRegisterAlone } from './quorum.ts';

/** A failed reconfiguration is retried after this long, and sooner during a drain. Milliseconds. */
const reconfigureRetryMs = 5_000;

/** A read after which every reachable guardian has the current value under a new ballot. */
const rewriteGoal: Goal<Change> = { kind: 'read', proof: true, sendsValue: true };

/**
 * Opens the register with the latest guardians known from the disk or the replicated set. If there are any, starts
 * reading it from them.
 */
export function openOwnRegister(turn: Turn): void {
  const { state, env } = turn;
  const { member } = state;
  const { register } = sliceOf(state, 'register');
  const stored = estateOf(state).guardians;
  const latestProvenSet = env.replica.registers.latest(member);
  const initialSet = state.acceptors.get(acceptorKey(member, 1))?.record.set;
  const sets = [stored.members.length > 0 ? stored : undefined, latestProvenSet, initialSet];
  let latest: GuardianSet | undefined;
  for (const set of sets) if (set && set.epoch > (latest?.epoch ?? 0)) latest = set;
  if (latest === undefined) {
    register.isRead = true;
    return;
  }
  register.self = undefined;
  const { counter } = register.value.ballot;
  register.proposing = createProposingState(turn, member, state.bootNonce, latest, counter);
  readOwnRegister(turn);
}

/** Rereads this node's register. If a write is under way, sets `wantsRead` so that the read follows the write. */
export function readOwnRegister(turn: Turn): void {
  const slice = sliceOf(turn.state, 'register');
  const { register } = slice;
  const { proposing, writing } = register;
  register.wantsRead = true;
  if (proposing === undefined || isBusy(proposing) || writing !== undefined) return;
  register.wantsRead = false;
  if (register.doubt !== undefined) register.doubt = 'read';
  const needsProof = estateOf(turn.state).sealed === true || hasUnacceptedReclaim(turn);
  const read: Goal<Change> = needsProof ? { kind: 'read', proof: true } : { kind: 'read' };
  const goal = slice.wantsRewrite ? rewriteGoal : read;
  slice.wantsRewrite = false;
  onOwnGoalOutcome(turn, proposing, beginGoal(turn, proposing, goal));
}

/**
 * True if a member reclaimed reserve from this node while it was cut off, and only this node can still finish that: the
 * member has departed or is being force-forgotten, or no other guardian is left. Only votes prove the reclaim.
 */
function hasUnacceptedReclaim(turn: Turn): boolean {
  const { registers } = turn.env.replica;
  const censusOwners = turn.state.censuses.answered?.of.owners ?? [];
  const cannotCollect = (member: MemberId): boolean =>
    registers.isGone(member) || censusOwners.includes(member) || storesRegisterAlone(turn.state);
  return estateOf(turn.state).outbox.some(
    ({ to, record }) =>
      !isCompleteRecord(record) && cannotCollect(to) && !isInReplica(turn, record),
  );
}

/** True when a write may be proposed to the guardians now. */
export function mayWriteRegister({ register }: NodeState): boolean {
  const { proposing, isRead, writing } = register;
  const isCurrentCellKnown = proposing?.proposer.current !== undefined;
  if (proposing === undefined || !isCurrentCellKnown || !isRead) return false;
  return !isBusy(proposing) && writing === undefined;
}

/**
 * Proposes changes on top of the known value. `applied` are the queued writes to carry out once the changes are decided
 * and stored.
 */
export function proposeChanges(
  turn: Turn,
  applied: readonly AppliedIntent[],
  changes: readonly Change[],
): void {
  const { register } = sliceOf(turn.state, 'register');
  const { proposing } = register;
  register.writing = applied;
  const base = proposing?.proposer.current?.digest;
  if (proposing === undefined || base === undefined)
    throw new Error('register: a write before a read');
  const goal: Goal<Change> = { kind: 'write', changes, base };
  onOwnGoalOutcome(turn, proposing, beginGoal(turn, proposing, goal));
}

/**
 * Moves the register to other guardians. If this node stores it alone, it first moves into a local acceptor, which can
 * vote for the reconfiguration. Epoch 1 then ends like every other.
 */
export function changeGuardians(turn: Turn, members: GuardianSet['members']): void {
  const proposing = sliceOf(turn.state, 'register').register.proposing ?? openInitialAcceptor(turn);
  const next = { epoch: proposing.proposer.set.epoch + 1, members };
  onOwnGoalOutcome(turn, proposing, beginGoal(turn, proposing, { kind: 'move', next }));
}

/** Moves the register from plain local storage into a local acceptor, whose signed votes other members can verify. */
export function openInitialAcceptor(turn: Turn): ProposerWithTimer {
  const { state } = turn;
  const { member, store } = state;
  const { register } = sliceOf(state, 'register');
  const cell = initialCell(register.value);
  const guardian = { member, store };
  addAcceptor(state, bornRecord(registerRules(turn), member, guardian, cell));
  const set = { epoch: 1, members: [guardian] };
  const proposing = createProposingState(turn, member, state.bootNonce, set, cell.version);
  register.self = undefined;
  register.proposing = proposing;
  return proposing;
}

/** Handles a guardian's answer about this node's own register. */
export function onOwnRegisterAnswer(turn: Turn, from: MemberId, answer: Answer<Estate>): void {
  const { proposing } = sliceOf(turn.state, 'register').register;
  if (proposing === undefined || answer.guardian.member !== from) return;
  recordVotingStatus(turn, proposing.proposer.set, answer);
  if (answer.type === 'refused' && answer.because === 'nonce') recordCloneReport(turn);
  onOwnGoalOutcome(turn, proposing, applyAnswer(turn, proposing, from, answer));
}

/** True while queued writes wait for the next guardians to enlist. */
export function isEnlistDelayingWrites({ queue, register }: NodeState): boolean {
  return queue.length > 0 && register.proposing?.proposer.phase.kind === 'enlisting';
}

/** Retries this node's unanswered requests to its guardians. If they were replaced, it asks their successors. */
export function retryOwnProposal(turn: Turn): void {
  const { register } = sliceOf(turn.state, 'register');
  const { proposing } = register;
  if (proposing === undefined) return;
  followProvenGuardians(turn, proposing);
  const { proposer } = proposing;
  const outcome = checkTimeout(turn, proposing, isEnlistDelayingWrites(turn.state));
  onOwnGoalOutcome(turn, proposing, excludeUnreadyCandidates(turn, proposer, outcome));
  // A node without guardians accepts no space, so it soon tries others if one candidate has vanished.
  if (outcome?.kind === 'unreachable' && proposer.set.epoch === 1 && proposer.tries < patience)
    register.moveAtMs = turn.env.nowMs + turn.state.tuning.registerMs;
  // Reread the register if the proposer knows no decided value, which can happen after a failed change of guardians.
  if (proposing.proposer.current === undefined) register.wantsRead = true;
  if (register.doubt !== undefined && !isBusy(proposing)) register.wantsRead = true;
  if (register.wantsRead && register.isRead) readOwnRegister(turn);
}

/**
 * For how many timeouts the proposer asks the previous guardians for their final value, before it returns to the latest
 * ones.
 */
const maxSeedFetchTries = 6;

/**
 * Switches to the latest guardians that the replicated set proves. An heir or a guardian may have moved the register to
 * them while this node was suspended or cut off.
 */
function followProvenGuardians(turn: Turn, proposing: ProposerWithTimer): void {
  const { state, env } = turn;
  const latestProvenSet = env.replica.registers.latest(state.member);
  if (latestProvenSet === undefined || latestProvenSet.epoch <= proposing.proposer.set.epoch)
    return;
  if (
    latestProvenSet.epoch <= proposing.unseeded.epoch &&
    proposing.proposer.tries < maxSeedFetchTries
  )
    return;
  switchGuardians(turn, proposing, latestProvenSet);
  sliceOf(state, 'register').register.wantsRead = true;
}

/** Sends the epoch's initial value to guardians that never received it. Until then they answer, but cannot vote. */
export function seedGuardians(turn: Turn): void {
  const { register } = sliceOf(turn.state, 'register');
  const { proposing } = register;
  if (proposing === undefined || isBusy(proposing) || register.writing !== undefined) return;
  const { epoch, guardians } = proposing.unseeded;
  if (epoch !== proposing.proposer.set.epoch || guardians.size === 0) return;
  fetchPreviousSeed(turn, proposing);
  readOwnRegister(turn);
}

/** Handles the outcome of a read, a write or a change of guardians on this node's own register. */
function onOwnGoalOutcome(turn: Turn, proposing: ProposerWithTimer, outcome: GoalOutcome): void {
  if (outcome === undefined) return;
  const { register } = sliceOf(turn.state, 'register');
  const { seed } = proposing.proposer;
  if (seed !== undefined) publishSeedProof(turn, turn.state.member, seed);
  switch (outcome.kind) {
    case 'decided':
      if (register.writing === undefined && hasNewerGuardians(turn, proposing))
        return rereadFromLatestGuardians(turn, proposing);
      return adoptDecidedProposal(turn, outcome.value);
    case 'conflict':
    case 'uncertain': {
      const retryIntents = register.writing?.map((each) => each.intent) ?? [];
      register.writing = undefined;
      requeueIntents(turn, retryIntents);
      return hasNewerGuardians(turn, proposing)
        ? rereadFromLatestGuardians(turn, proposing)
        : adoptReadValue(turn, outcome.value);
    }
    case 'unreachable':
      return postponeReconfiguration(turn);
    case 'frozen':
      quarantine(
        turn,
        '',
        alarm('frozen', 'conflicting-writes', { proposer: outcome.proof.ballot.proposer }),
      );
  }
}

/**
 * Rereads this node's register from the latest guardians, after former guardians answered as if they had never been
 * replaced. Example: a quorum of the former guardians was restored from day-old snapshots.
 */
function rereadFromLatestGuardians(turn: Turn, proposing: ProposerWithTimer): void {
  switchToLatestGuardians(turn, proposing);
  sliceOf(turn.state, 'register').register.wantsRead = true;
}

/**
 * Abandons this node's first reconfiguration if it is still enlisting guardians, because a proof shows that the
 * register already has some.
 */
export function abortFirstReconfiguration({ state }: Turn): void {
  if (state.register.proposing?.proposer.phase.kind === 'enlisting') revertToLocalStorage(state);
}

/** Makes this node store its register alone again, if its first move to guardians has not written anything yet. */
function revertToLocalStorage(state: NodeState): void {
  const { register } = sliceOf(state, 'register');
  if (register.proposing?.proposer.set.epoch !== 1 || !dropUnusedAcceptor(state)) return;
  register.proposing = undefined;
  register.self = openSelf(register.value);
}

/** Keeps the current guardians and schedules a retry, because some of the proposed guardians did not answer. */
function postponeReconfiguration({ state, env }: Turn): void {
  const { register } = sliceOf(state, 'register');
  const pauseMs = hasActiveDrainOrder(state) ? state.tuning.registerMs : reconfigureRetryMs;
  register.moveAtMs = env.nowMs + pauseMs * (1 + env.random());
  register.isSetStale = true;
  revertToLocalStorage(state);
}

// This section stores this node's register on its disk. Without guardians, a write is decided once it is on disk. With
// guardians, their votes decide the write first, and the node stores it afterwards.

/** Removes and returns the writes that guardians decided and this node has not stored yet, for the next persist. */
export function takeDecidedWrites({ state }: Turn): readonly DecidedWrite[] {
  const { register } = sliceOf(state, 'register');
  const { decided } = register;
  register.decided = [];
  return decided;
}

/** Proposes an estate while this node stores its register alone. Returns the value to persist. */
export function proposeToSelf({ state }: Turn, self: SelfState, estate: Estate): Versioned {
  const next = proposeSelf(self, estate);
  sliceOf(state, 'register').register.self = next;
  return next.proposed;
}

/** Handles a completed disk write. If this node stores its register alone, the written value is now decided. */
export function onRegisterStored(turn: Turn, { isSelf }: InFlightWrite): void {
  if (!isSelf) return;
  const { register } = sliceOf(turn.state, 'register');
  register.self = decideSelf(register.self as SelfState);
  register.value = register.self.value;
  updateHoldDownTimers(turn);
}

/** Handles a failed disk write. Values that the guardians decided stay decided, and the next disk write stores them. */
export function onRegisterStoreFailed({ state }: Turn, { isSelf, decided }: InFlightWrite): void {
  const { register } = sliceOf(state, 'register');
  if (isSelf) register.self = dropSelf(register.self as SelfState);
  register.decided = [...decided, ...register.decided];
}

/**
 * Opens committed blocks that this start does not remember committing: a value read from the guardians may include a
 * write that seemed lost. Waits until that value is stored here.
 */
export function openRediscoveredBlocks(turn: Turn, durable: ProofOfPersist): void {
  const { register } = sliceOf(turn.state, 'register');
  if (!register.mayHoldUnknownCommits || register.decided.length > 0) return;
  register.mayHoldUnknownCommits = false;
  openMissingBlocks(turn, durable);
}

/** Stops all use of the register, because this member was force-forgotten. False if that was already known. */
export function closeOwnRegister({ state }: Turn): boolean {
  const { register } = sliceOf(state, 'register');
  if (register.isGivenUp) return false;
  register.isGivenUp = true;
  register.self = undefined;
  register.proposing = undefined;
  register.writing = undefined;
  return true;
}
