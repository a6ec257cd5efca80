/**
 * Requests that this node forwards to a guardian of a register that it does not guard: to look up which
 * grants the owner accepted, to collect transfers to this node, or to forget the owner.
 *
 * Guarantees: a value from a guardian counts only with a quorum's votes; if a guardian fails or does not answer,
 * another is asked; an order to forget is sent only right after a read shows that the owner has not started since.
 */

import type { MemberId } from '../../crypto/types.ts';
import type { Estate } from '../../estate/index.ts';
import { type DecidedCell, isDecided, silentHeartbeats } from '../../register/index.ts';
import type { ErrandResult, Message } from '../contract/index.ts';
import { registerRules } from '../guarding/index.ts';
import { mayBeReachable } from '../members/index.ts';
import { estateOf, type ForwardedRequest, send, sliceOf, type Turn } from '../state/index.ts';
import { isSelfGuardian, knownGuardians, maxBackoffMs, startRecovery } from './cases.ts';
import type { ForgetRefusal } from './forgetProblems.ts';
import { laterStartRefusal, promptReadMs } from './knownStarts.ts';
import {
  collectOwnTransfers,
  type RegisterRead,
  recordAcceptedGrants,
  recordSeal,
} from './ownTransfers.ts';
import { reportForgetResult } from './serving.ts';

/**
 * A request that this node forwards to guardians is abandoned after this many failed rounds through all reachable
 * guardians.
 */
const maxFailures = 5;

/** Sends the forwarded requests that are due. */
export function sendForwardedRequests(turn: Turn): void {
  const { state, env } = turn;
  if (!state.booted || state.quarantined) return;
  for (const request of [...sliceOf(state, 'recovery').forwardedRequests.values()]) {
    if (env.nowMs >= request.nextAtMs) sendRequest(turn, request);
  }
}

function sendRequest(turn: Turn, request: ForwardedRequest): void {
  const { state, env } = turn;
  const { owner, kind, tried } = request;
  const to = pickGuardian(turn, request);
  request.nextAtMs = env.nowMs + state.tuning.registerMaxMs * (0.75 + env.random() / 2);
  if (to === undefined) {
    tried.clear();
    request.failures += 1;
    if (kind === 'forget' && tryForgetLocally(turn, request)) return;
    if (request.failures > maxFailures)
      closeRequest(turn, request, { message: request.problem ?? noGuardianMessage(turn, owner) });
    return;
  }
  if (request.asked !== to) request.askedAtMs = env.nowMs;
  request.asked = to;
  request.readAtMs ??= env.nowMs;
  const accepted = estateOf(state).in[owner] ?? 0;
  if (kind === 'forget' && env.replica.registers.isGone(owner)) sendOrder(turn, request, to);
  else send(turn, to, { type: 'errand', owner, errand: { want: 'read', accepted } });
}

/**
 * Sends the order to forget to the guardian that has read the owner's register, unless the owner has started since the
 * order. The guardian cannot check that, because it does not know for how long the order has waited here.
 */
function onReadBeforeOrder(
  turn: Turn,
  request: ForwardedRequest,
  from: MemberId,
  estate: Estate,
): void {
  const { nowMs } = turn.env;
  if (request.readAtMs === undefined || estate.member !== request.owner) return;
  const refusal = laterStartRefusal(turn, estate);
  if (refusal !== undefined) return closeRequest(turn, request, refusal);
  // A late answer may have waited out a partition. Ask only once more, because the network may just be slow.
  request.isReread = !request.isReread && nowMs - request.readAtMs >= promptReadMs;
  request.readAtMs = undefined;
  if (request.isReread) request.nextAtMs = nowMs;
  else sendOrder(turn, request, from);
}

function sendOrder(turn: Turn, request: ForwardedRequest, to: MemberId): void {
  const { owner, now, order, releaseDurable, failures } = request;
  send(turn, to, {
    type: 'errand',
    owner,
    errand: {
      want: 'forget',
      now,
      ...(order === undefined ? {} : { order }),
      ...(releaseDurable ? { releaseDurable } : {}),
      ...(failures === 0 ? {} : { anyway: true }),
    },
  });
}

/**
 * Runs the `forget` locally if this node is a guardian and no other guardian could be the heir. This node accepts the
 * space later, once it is able to.
 */
function tryForgetLocally(
  turn: Turn,
  { owner, now, order, releaseDurable }: ForwardedRequest,
): boolean {
  const set = knownGuardians(turn, owner);
  if (set === undefined || !isSelfGuardian(turn.state, set)) return false;
  if (!startRecovery(turn, owner, 'forget', { now, order, releaseDurable, anyway: true }))
    return false;
  sliceOf(turn.state, 'recovery').forwardedRequests.delete(owner);
  sliceOf(turn.state, 'recovery').recoveries.get(owner)?.operators.add(turn.state.member);
  return true;
}

/** The guardian to ask: the current one until its time is up, then a random one that has not been tried. */
function pickGuardian(turn: Turn, request: ForwardedRequest): MemberId | undefined {
  const { state, env } = turn;
  const { asked, askedAtMs, kind, tried, owner } = request;
  const { heartbeatMs, registerMaxMs } = state.tuning;
  // Allow extra time for a `forget`, in which the asked guardian may wait three heartbeats for unresponsive ones.
  const extraWaitMs = kind === 'forget' ? (silentHeartbeats + 1) * heartbeatMs : 0;
  const hasTimeLeft = env.nowMs - askedAtMs < extraWaitMs + registerMaxMs / 2;
  if (asked !== undefined && !tried.has(asked)) {
    if (hasTimeLeft && mayBeReachable(turn, asked)) return asked;
    tried.add(asked);
  }
  const { members = [] } = knownGuardians(turn, owner) ?? {};
  const untriedGuardians = members
    .map(({ member }) => member)
    .filter((each) => each !== state.member && mayBeReachable(turn, each) && !tried.has(each));
  return untriedGuardians[Math.floor(env.random() * untriedGuardians.length)];
}

function noGuardianMessage(turn: Turn, owner: MemberId): string {
  const { members = [] } = knownGuardians(turn, owner) ?? {};
  const names = members.map(({ member }) => member).join(', ');
  return `no guardian of its register answers this host: a connection to one of ${names} is required`;
}

/** Handles a guardian's answer to a forwarded request. */
export function onForwardedResult(
  turn: Turn,
  from: MemberId,
  { owner, result }: Extract<Message, { type: 'errandDone' }>,
): void {
  const request = sliceOf(turn.state, 'recovery').forwardedRequests.get(owner);
  if (request === undefined || request.asked !== from) return;
  switch (result.outcome) {
    case 'failed':
      request.problem = result.message;
      request.tried.add(from);
      request.nextAtMs = turn.env.nowMs + turn.state.tuning.registerMs;
      return;
    case 'refused':
      return request.kind === 'forget' ? closeRequest(turn, request, result) : undefined;
    case 'forgotten':
      if (request.kind === 'forget') closeRequest(turn, request, undefined, result.heir);
      return;
    case 'read': {
      if (request.kind === 'forget')
        return onReadBeforeOrder(turn, request, from, result.cell.value);
      const read = verifyRegisterRead(turn, owner, result);
      if (read !== undefined) processRegisterRead(turn, request, read);
    }
  }
}

/**
 * Verifies a value that a guardian read. Undefined unless a quorum of the guardians that this node knows voted for it.
 */
function verifyRegisterRead(
  turn: Turn,
  owner: MemberId,
  { epoch, ballot, cell, votes }: Extract<ErrandResult, { outcome: 'read' }>,
): RegisterRead | undefined {
  const set = knownGuardians(turn, owner);
  if (set?.epoch !== epoch || cell.value.member !== owner) return undefined;
  const rules = registerRules(turn);
  const digest = rules.digest(owner, epoch, cell);
  if (!isDecided(rules.verify, { owner, set, ballot, digest }, votes)) return undefined;
  const decided: DecidedCell<Estate> = { ballot, digest, cell, votes };
  return { owner, epoch, decided };
}

/**
 * Accepts the transfers to this node from the register's outbox, and asks the guardian again as long as any remain
 * there.
 */
function processRegisterRead(turn: Turn, request: ForwardedRequest, read: RegisterRead): void {
  const { env } = turn;
  if (read.decided.cell.value.sealed) recordSeal(turn, read);
  recordAcceptedGrants(turn, read);
  const step = request.kind === 'collect' ? collectOwnTransfers(turn, read) : undefined;
  if (step === undefined) return closeRequest(turn, request, undefined);
  request.failures = 0;
  request.askedAtMs = env.nowMs;
  request.pauseMs = Math.min(request.pauseMs * 2, maxBackoffMs(turn));
  // The next request asks the guardian to remove the accepted grants from the outbox. Back off if the register is
  // unchanged, because the guardian may be unable to write, for example while the owner is in quarantine.
  const { digest } = read.decided;
  const hasProgress = step.kind !== 'wait' && request.seen !== digest;
  request.seen = digest;
  request.nextAtMs = env.nowMs + (hasProgress ? 0 : request.pauseMs);
}

function closeRequest(
  turn: Turn,
  { owner, kind }: ForwardedRequest,
  problem: ForgetRefusal | undefined,
  heir?: MemberId,
): void {
  const { forwardedRequests, failedForgets } = sliceOf(turn.state, 'recovery');
  forwardedRequests.delete(owner);
  if (kind !== 'forget') return;
  if (problem === undefined) failedForgets.delete(owner);
  else failedForgets.add(owner);
  reportForgetResult(turn, owner, problem, heir);
}
