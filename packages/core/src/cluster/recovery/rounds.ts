/**
 * Runs recovery cases in rounds. Each round reads the register of a silent or departed member, with its guardians'
 * votes, and takes the next step (see nextStep.ts). The case closes when nothing is left to do.
 *
 * Guarantees: space for this node is accepted in its own register before it leaves the other one; a round that was
 * interrupted at any point can simply be repeated, here or by another guardian.
 */

import type { MemberId } from '../../crypto/types.ts';
import type { Change, Estate } from '../../estate/index.ts';
import {
  type Answer,
  type DecidedCell,
  isGuardian,
  patience,
  type Seen,
} from '../../register/index.ts';
import { publishSeedProof, reportedContact } from '../guarding/index.ts';
import {
  applyAnswer,
  beginGoal,
  checkTimeout,
  type GoalOutcome,
  hasNewerGuardians,
  switchToLatestGuardians,
} from '../proposing/index.ts';
import { type RecoveryCase, send, sliceOf, type Turn } from '../state/index.ts';
import { isBlockReclaimWaiting } from './blockReclaim.ts';
import { isSelfGuardian, maxBackoffMs, restartRecovery, startRecovery } from './cases.ts';
import {
  type ForgetRefusal,
  forgetRefusal,
  guardiansInContact,
  stillRunningRefusal,
} from './forgetProblems.ts';
import { heirOf, nextRecoveryCaseStep } from './nextStep.ts';
import { recordSeal } from './ownTransfers.ts';
import { answerReadRequests, failReadRequests, notifyOperators } from './serving.ts';

/** How many rounds may fail before a recovery case is closed. The guardian's next periodic check opens a new case. */
const maxFailures = 5;

/**
 * The limit on failed rounds of a recovery case that only reads which grants a member accepted. It is lower because
 * many members may look up the same register.
 */
const maxFailedLookups = 1;

/**
 * For how many registers this node caches the last value that it saw. It exceeds what one guardian works on at a time.
 */
const maxCachedRegisters = 1000;

/** Handles a guardian's answer about another member's register. */
export function onRecoveryAnswer(turn: Turn, from: MemberId, answer: Answer<Estate>): void {
  const recovery = sliceOf(turn.state, 'recovery').recoveries.get(answer.owner);
  if (recovery === undefined) return;
  recordContactReport(turn, recovery, from, answer);
  onRecoveryOutcome(turn, recovery, applyAnswer(turn, recovery.proposing, from, answer));
}

function recordContactReport(
  { env }: Turn,
  recovery: RecoveryCase,
  from: MemberId,
  answer: Answer<Estate>,
): void {
  const { set } = recovery.proposing.proposer;
  if (answer.epoch !== set.epoch || !isGuardian(set, answer.guardian)) return;
  const contact = reportedContact(from, answer);
  if (contact === 'unsure') recovery.hearing.delete(from);
  else if (contact !== undefined)
    recovery.hearing.set(from, { isHeard: contact === 'yes', atMs: env.nowMs });
}

/** Begins the next round of the recovery cases whose pause is over, and asks guardians again that have not answered. */
export function advanceRecoveries(turn: Turn): void {
  const { state, env } = turn;
  if (!state.booted || state.quarantined) return;
  for (const recovery of [...sliceOf(state, 'recovery').recoveries.values()]) {
    if (recovery.nextAtMs !== undefined && env.nowMs >= recovery.nextAtMs) {
      if (!isSelfGuardian(state, recovery.proposing.proposer.set)) {
        redirectRecoveryCase(turn, recovery);
        continue;
      }
      recovery.nextAtMs = undefined;
      onRecoveryOutcome(
        turn,
        recovery,
        beginGoal(turn, recovery.proposing, { kind: 'read', proof: true }),
      );
    } else if (isReconfigurationStalled(turn, recovery)) restartRecovery(turn, recovery);
    else {
      const isWriteWaiting = isBlockReclaimWaiting(turn, recovery.owner);
      onRecoveryOutcome(turn, recovery, checkTimeout(turn, recovery.proposing, isWriteWaiting));
    }
  }
}

/**
 * True for a stalled reconfiguration that the other guardians ignore, because the guardian to be replaced is back or
 * the owner has replaced them all. Or another proposer has completed it, and the old guardians no longer answer. It would
 * block all other work on that register.
 */
function isReconfigurationStalled(turn: Turn, { proposing }: RecoveryCase): boolean {
  const { goal, phase, tries } = proposing.proposer;
  if (goal?.kind !== 'move' || tries <= patience) return false;
  return phase.kind === 'accepting' || hasNewerGuardians(turn, proposing);
}

/**
 * Closes a recovery case because this node is no longer a guardian, and redirects its open requests to the new ones.
 */
function redirectRecoveryCase(turn: Turn, recovery: RecoveryCase): void {
  const { owner, kind, now, order, releaseDurable, operators } = recovery;
  const { member } = turn.state;
  const message = `${member} is no longer a guardian of its register`;
  sliceOf(turn.state, 'recovery').recoveries.delete(owner);
  failReadRequests(turn, recovery, message);
  for (const to of operators) {
    if (to === member) startRecovery(turn, owner, kind, { now, order, releaseDurable });
    else send(turn, to, { type: 'errandDone', owner, result: { outcome: 'failed', message } });
  }
  if (kind === 'collect') startRecovery(turn, owner, kind);
}

/** Caches the last value that this node saw of a register. Evicts the oldest entry if the cache is full. */
function cacheLastValue(
  { state }: Turn,
  owner: MemberId,
  last: { epoch: number; seen: Seen<Estate> },
): void {
  const { seen } = sliceOf(state, 'recovery');
  seen.delete(owner);
  seen.set(owner, last);
  const [oldest] = seen.keys();
  if (seen.size > maxCachedRegisters && oldest !== undefined) seen.delete(oldest);
}

/** Continues a recovery case after its read or write has succeeded or failed. */
function onRecoveryOutcome(turn: Turn, recovery: RecoveryCase, outcome: GoalOutcome): void {
  if (outcome === undefined) return;
  const { seed, seen, set } = recovery.proposing.proposer;
  // Cache the proposer's evidence even after a failed round, which may have left a value that only this node's acceptor
  // has.
  if (seen !== undefined) cacheLastValue(turn, recovery.owner, { epoch: set.epoch, seen });
  if (seed !== undefined) publishSeedProof(turn, recovery.owner, seed);
  const hasRegisterMoved = !isSelfGuardian(turn.state, recovery.proposing.proposer.set);
  if (hasRegisterMoved && (recovery.kind !== 'forget' || wasReadAsSealed(recovery))) {
    // The register has moved to other guardians, which do the remaining work.
    const { heir } = recovery.lastRead ? heirOf(turn, recovery, recovery.lastRead) : {};
    return closeRecoveryCase(turn, recovery, undefined, heir);
  }
  switch (outcome.kind) {
    case 'decided':
      if (hasNewerGuardians(turn, recovery.proposing)) {
        switchToLatestGuardians(turn, recovery.proposing);
        return scheduleRetry(turn, recovery, 'its guardians have no record of being replaced');
      }
      recovery.failures = 0;
      sliceOf(turn.state, 'recovery').failedForgets.delete(recovery.owner);
      return runNextStep(turn, recovery, outcome.value);
    case 'conflict':
    case 'uncertain':
      return scheduleRetry(turn, recovery, 'other hosts keep writing to its register');
    case 'unreachable': {
      const isOwnerInContact =
        recovery.kind === 'forget' &&
        guardiansInContact(recovery).length > 0 &&
        !wasReadAsSealed(recovery);
      return isOwnerInContact
        ? closeRecoveryCase(turn, recovery, stillRunningRefusal(recovery))
        : scheduleRetry(turn, recovery, outcome.reason);
    }
    case 'frozen':
      sliceOf(turn.state, 'recovery').failedForgets.add(recovery.owner);
      return closeRecoveryCase(turn, recovery, forgetRefusal('frozen', { member: recovery.owner }));
  }
}

/** True once the register was read as sealed. Contact with the owner no longer matters then. */
function wasReadAsSealed({ lastRead }: Pick<RecoveryCase, 'lastRead'>): boolean {
  return lastRead?.cell.value.sealed === true;
}

/** Takes the next step of a recovery after the register was read, or ends the recovery. */
function runNextStep(turn: Turn, recovery: RecoveryCase, decided: DecidedCell<Estate>): void {
  const { state } = turn;
  if (decided.votes === undefined)
    return scheduleRetry(turn, recovery, 'the read of its register has no proof', 0);
  recovery.lastRead = decided;
  const { owner, proposing } = recovery;
  const read = { owner, epoch: proposing.proposer.set.epoch, decided };
  if (decided.cell.value.sealed) recordSeal(turn, read);
  const step =
    answerReadRequests(turn, recovery, read) ?? nextRecoveryCaseStep(turn, recovery, decided);
  switch (step.kind) {
    case 'wait':
      recovery.pauseMs = Math.min(recovery.pauseMs * 2, maxBackoffMs(turn));
      return scheduleRetry(turn, recovery, step.reason, recovery.pauseMs);
    case 'write': {
      const changes: readonly Change[] = step.changes;
      const base = decided.digest;
      recovery.pauseMs = state.tuning.registerMs;
      return onRecoveryOutcome(
        turn,
        recovery,
        beginGoal(turn, proposing, { kind: 'write', changes, base }),
      );
    }
    case 'move': {
      const next = { epoch: proposing.proposer.set.epoch + 1, members: step.members };
      return onRecoveryOutcome(turn, recovery, beginGoal(turn, proposing, { kind: 'move', next }));
    }
    case 'refused':
      return closeRecoveryCase(turn, recovery, step.reason);
    case 'done':
      return closeRecoveryCase(turn, recovery, undefined, step.heir);
  }
}

/**
 * Schedules another round, or closes the case after too many failures. With `pauseMs`, the round only waited and counts
 * as no failure.
 */
function scheduleRetry(turn: Turn, recovery: RecoveryCase, reason: string, pauseMs?: number): void {
  const { state, env } = turn;
  if (pauseMs === undefined) {
    recovery.failures += 1;
    recovery.waitsSinceMs = undefined;
    if (recovery.kind === 'forget') sliceOf(state, 'recovery').failedForgets.add(recovery.owner);
  }
  const failureLimit = recovery.kind === 'lookUp' ? maxFailedLookups : maxFailures;
  if (recovery.failures > failureLimit)
    return closeRecoveryCase(turn, recovery, { message: reason });
  const waitMs = pauseMs ?? state.tuning.registerMs * patience;
  recovery.nextAtMs = env.nowMs + waitMs * (0.5 + env.random());
}

/** Closes a recovery case, and reports its outcome to the members and operators that wait for it. */
function closeRecoveryCase(
  turn: Turn,
  recovery: RecoveryCase,
  problem: ForgetRefusal | undefined,
  heir?: MemberId,
): void {
  const { owner, kind } = recovery;
  sliceOf(turn.state, 'recovery').recoveries.delete(owner);
  failReadRequests(turn, recovery, problem?.message ?? 'its register was not read');
  if (kind === 'forget') notifyOperators(turn, recovery, problem, heir);
}
