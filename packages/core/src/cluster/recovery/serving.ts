/**
 * A guardian's side of forwarded requests: it reads a register for another member, removes the outbox entries that this
 * member has accepted, and forgets the owner for an operator on another node.
 *
 * Guarantee: it trusts a requester's unproven claims only about the requester itself.
 */
import type { MemberId } from '../../crypto/types.ts';
import type { ErrandResult, Message } from '../contract/index.ts';
import { currentAcceptor, isBarredByCensus } from '../guarding/index.ts';
import { isOwnRegisterSealed, isReachable, seemsAlive } from '../members/index.ts';
import { type RecoveryCase, send, sliceOf, type Turn } from '../state/index.ts';
import { isSelfGuardian, type RecoveryCaseStep, startRecovery } from './cases.ts';
import { settleForgetConfirmation } from './confirmations.ts';
import {
  type ForgetRefusal,
  forgetProblem,
  hasValidOrder,
  isForceForgetUseless,
  stillRunningRefusal,
  whyNoHeir,
} from './forgetProblems.ts';
import { noteKnownStarts } from './knownStarts.ts';
import { type RegisterRead, withCertificate } from './ownTransfers.ts';
import { serveOwnRegister } from './servingOwn.ts';
import { buildAckChange } from './settleGrants.ts';

/** Handles a forwarded request about a register that this node guards. */
export function onForwardedRequest(
  turn: Turn,
  from: MemberId,
  { owner, errand }: Extract<Message, { type: 'errand' }>,
): void {
  const { state, env } = turn;
  const answer = (result: ErrandResult): void =>
    send(turn, from, { type: 'errandDone', owner, result });
  if (owner === state.member) return answer(serveOwnRegister(turn, from, errand));
  const record = currentAcceptor(turn, owner)?.record;
  const isGuardian =
    record !== undefined && isSelfGuardian(state, record.set) && !isBarredByCensus(state, owner);
  if (!state.booted || state.quarantined || !isGuardian) {
    return answer({
      outcome: 'failed',
      message: `${state.member} is not a guardian of its register`,
    });
  }
  if (errand.want === 'read') return scheduleRead(turn, from, owner, errand.accepted);
  const hasDeparted = env.replica.registers.isGone(owner);
  if (!hasDeparted && isReachable(state, owner)) {
    const contactReports = new Map([[state.member, { isHeard: true, atMs: env.nowMs }]]);
    return answer({
      outcome: 'refused',
      ...stillRunningRefusal({ owner, hearing: contactReports }),
    });
  }
  const problem = forgetProblem(turn, owner);
  if (problem !== undefined) {
    if (isOwnRegisterSealed(turn)) return answer({ outcome: 'failed', message: problem.message });
    return answer({ outcome: 'refused', ...problem });
  }
  const { now, releaseDurable, anyway = false } = errand;
  const noHeirReason = anyway ? undefined : whyNoHeir(turn, owner);
  if (noHeirReason !== undefined) return answer({ outcome: 'failed', message: noHeirReason });
  // Drop an invalid order, or the running `forget` would keep it in place of a later valid one.
  const order = hasValidOrder(turn, { owner, order: errand.order }) ? errand.order : undefined;
  // The sender repeats its request while it waits, which is no new confirmation that the owner is off.
  const isWaiting = [state.recoveries, state.forwardedRequests].some(
    (work) => work.get(owner)?.kind === 'forget',
  );
  if (!isWaiting) noteKnownStarts(turn, owner);
  if (startRecovery(turn, owner, 'forget', { now, order, releaseDurable, anyway }))
    sliceOf(state, 'recovery').recoveries.get(owner)?.operators.add(from);
}

/**
 * Schedules a read of the register for a member. A paused case waits up to `registerMs`, so repeated requests cannot
 * force constant reads.
 */
function scheduleRead(turn: Turn, from: MemberId, owner: MemberId, accepted: number): void {
  const { state, env } = turn;
  startRecovery(turn, owner, 'lookUp');
  const recovery = sliceOf(state, 'recovery').recoveries.get(owner);
  if (recovery === undefined) return;
  recovery.askers.set(from, accepted);
  const soonMs = env.nowMs + state.tuning.registerMs;
  if (recovery.nextAtMs !== undefined) recovery.nextAtMs = Math.min(recovery.nextAtMs, soonMs);
}

/**
 * Sends the value that was read to the members that requested it. If one has accepted outbox entries, first returns the
 * write that removes them; the register is then read again.
 */
export function answerReadRequests(
  turn: Turn,
  recovery: RecoveryCase,
  read: RegisterRead,
): RecoveryCaseStep | undefined {
  const { owner, epoch, decided } = read;
  const { ballot, cell, votes = [] } = decided;
  for (const [to, accepted] of recovery.askers) {
    const hasAccepted = cell.value.outbox.some(
      (each) => each.to === to && each.counter <= accepted,
    );
    const change = hasAccepted
      ? buildAckChange(turn, cell.value, { to, accepted }, (record) =>
          withCertificate(read, record),
        )
      : undefined;
    if (change !== undefined) return { kind: 'write', changes: [change] };
    const result = { outcome: 'read' as const, epoch, ballot, cell, votes };
    send(turn, to, { type: 'errandDone', owner, result });
    recovery.askers.delete(to);
  }
  return undefined;
}

/** Reports a failure to the members that still wait for a read when this node stops working on the register. */
export function failReadRequests(
  turn: Turn,
  { owner, askers }: RecoveryCase,
  message: string,
): void {
  for (const to of askers.keys()) {
    send(turn, to, { type: 'errandDone', owner, result: { outcome: 'failed', message } });
  }
}

/** Reports the outcome of a forget to each node on which an operator requested it. `problem`: why it failed. */
export function notifyOperators(
  turn: Turn,
  { owner, operators }: RecoveryCase,
  problem: ForgetRefusal | undefined,
  heir: MemberId | undefined,
): void {
  for (const to of operators) {
    if (to === turn.state.member) {
      reportForgetResult(turn, owner, problem, heir);
      continue;
    }
    const result: ErrandResult =
      problem === undefined
        ? { outcome: 'forgotten', ...(heir === undefined ? {} : { heir }) }
        : { outcome: 'refused', ...problem };
    send(turn, to, { type: 'errandDone', owner, result });
  }
}

/**
 * Clears the list of failed forgets when an unreachable member returns, since it may be the guardian that they lacked.
 * Call it before the member counts as connected.
 */
export function resetFailedForgets(turn: Turn, member: MemberId): void {
  if (!seemsAlive(turn, member)) sliceOf(turn.state, 'recovery').failedForgets.clear();
}

/** Tells the operator of this node how a forget ended. */
export function reportForgetResult(
  turn: Turn,
  member: MemberId,
  problem: ForgetRefusal | undefined,
  heir?: MemberId,
): void {
  if (problem !== undefined && isForceForgetUseless(problem))
    sliceOf(turn.state, 'recovery').failedForgets.delete(member);
  const outcome = problem === undefined ? 'done' : 'refused';
  const heirName = heir === turn.state.member ? 'this host' : heir;
  const doneMessage =
    heirName === undefined ? 'it was already forgotten' : `${heirName} now owns its addresses`;
  emitForgotten(turn, member, outcome, problem?.message ?? doneMessage, {
    ...(heir !== undefined && { heir }),
    ...(problem?.cause !== undefined && { cause: problem.cause }),
    ...(problem?.cause === 'restarted' && { hasRestarted: true }),
  });
}

/** Emits the event `forgotten`, which reports how a `forget` ended. `heir` is the new owner of the space, if known. */
export function emitForgotten(
  turn: Turn,
  member: MemberId,
  outcome: 'done' | 'refused',
  message: string,
  details: { readonly heir?: MemberId; readonly hasRestarted?: true; readonly cause?: string } = {},
): void {
  const event = { type: 'forgotten' as const, member, outcome, message, ...details };
  settleForgetConfirmation(turn, member, outcome === 'done');
  turn.effects.push({ type: 'event', event });
}
