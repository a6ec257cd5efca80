/** Opens and closes recovery cases. A case is this node's work on the register of a silent or departed member. */

import type { MemberId } from '../../crypto/types.ts';
import type { Order } from '../../entries/order.ts';
import type { Change, Guardian, GuardianSet } from '../../estate/index.ts';
import { isGuardian, quorumOf } from '../../register/index.ts';
import { isRetired } from '../../replica/checkpoints.ts';
import { currentAcceptor, isBarredByCensus } from '../guarding/index.ts';
import { isReachable, type NodeContext } from '../members/index.ts';
import { createProposingState } from '../proposing/index.ts';
import {
  type NodeState,
  type ProposerWithTimer,
  type RecoveryCase,
  type RecoveryKind,
  sliceOf,
  type Turn,
} from '../state/index.ts';
import { type ForgetRefusal, whyNoHeir } from './forgetProblems.ts';

/**
 * Opens a recovery case that starts after `delayMs`, or forwards the work to a guardian. False if neither is possible,
 * as for a register that never had guardians.
 */
export function startRecovery(
  turn: Turn,
  owner: MemberId,
  kind: RecoveryKind,
  options: {
    readonly now?: boolean;
    readonly delayMs?: number;
    readonly order?: Order | undefined;
    readonly releaseDurable?: number | undefined;
    /** Forget the member even if this node cannot accept its space yet, because no other guardian can either. */
    readonly anyway?: boolean;
  } = {},
): boolean {
  const { state, env } = turn;
  const slice = sliceOf(state, 'recovery');
  const existing = slice.recoveries.get(owner);
  // Repeating the forget without --now restores the hold-down.
  if (kind === 'forget' && existing?.kind === 'forget') {
    existing.now &&= options.now ?? false;
    existing.order ??= options.order;
    existing.releaseDurable = options.releaseDurable ?? existing.releaseDurable;
  }
  // Turn a case that only finishes grants and replaces guardians (`settle`) into a reclaim. The case may still be
  // waiting to replace a guardian when the reclaim delay ends.
  if (kind === 'reclaim' && existing?.kind === 'settle') existing.kind = kind;
  if (existing !== undefined && (kind !== 'forget' || existing.kind === 'forget')) return true;
  const set =
    currentAcceptor(turn, owner)?.record.set ??
    env.replica.registers.latest(owner) ??
    (kind === 'lookUp' ? soleGuardianSet(turn, owner) : undefined);
  if (set === undefined || owner === state.member || isBarredByCensus(state, owner)) return false;
  const needsHeir =
    kind === 'forget' && options.anyway !== true && needsOtherHeir(turn, owner, set);
  if (!isSelfGuardian(state, set) || needsHeir)
    return forwardToGuardian(turn, owner, kind, options);
  slice.recoveries.set(owner, {
    owner,
    kind,
    proposing: createRecoveryProposer(turn, owner, set),
    now: options.now ?? false,
    nextAtMs: env.nowMs + (options.delayMs ?? 0),
    pauseMs: state.tuning.registerMs,
    failures: 0,
    hearing: new Map(),
    waitsSinceMs: undefined,
    lastRead: undefined,
    askers: new Map(existing?.askers),
    operators: new Set(),
    order: options.order,
    releaseDurable: options.releaseDurable,
  });
  return true;
}

/**
 * True if this node could not accept the member's space, so another guardian should be the heir. False if the member's
 * guardians have no reachable quorum, since then none could seal the register.
 */
function needsOtherHeir(turn: Turn, owner: MemberId, set: GuardianSet): boolean {
  if (whyNoHeir(turn, owner) === undefined) return false;
  const reachable = set.members.filter(({ member }) => isReachable(turn.state, member)).length;
  return reachable >= quorumOf(set);
}

/** Creates a proposer for the owner's register, with these guardians. */
function createRecoveryProposer(turn: Turn, owner: MemberId, set: GuardianSet): ProposerWithTimer {
  const nonce = `${turn.state.bootNonce}.${sliceOf(turn.state, 'recovery').nextRecovery++}`;
  const existing = turn.state.seen.get(owner);
  const seenInThisEpoch = existing?.epoch === set.epoch ? existing.seen : undefined;
  return createProposingState(turn, owner, nonce, set, 0, seenInThisEpoch);
}

/** Restarts the recovery of a register with a fresh proposer, as after a crash, among the latest known guardians. */
export function restartRecovery(turn: Turn, recovery: RecoveryCase): void {
  const { owner } = recovery;
  const set = knownGuardians(turn, owner) ?? recovery.proposing.proposer.set;
  recovery.proposing = createRecoveryProposer(turn, owner, set);
  recovery.nextAtMs = turn.env.nowMs + turn.state.tuning.registerMaxMs;
}

/** True if this node, with its current database, is in the set of guardians. Only they and the owner may propose. */
export function isSelfGuardian({ member, store }: NodeState, set: GuardianSet): boolean {
  return isGuardian(set, { member, store });
}

/**
 * Asks a guardian of the owner's register to run a recovery case for this node. Returns false for the kinds that
 * guardians only start themselves: reclaiming the reserve (`reclaim`), and finishing the owner's grants (`settle`).
 */
function forwardToGuardian(
  turn: Turn,
  owner: MemberId,
  kind: RecoveryKind,
  {
    now = false,
    order,
    releaseDurable,
  }: Partial<Pick<RecoveryCase, 'now' | 'order' | 'releaseDurable'>>,
): boolean {
  const { state, env } = turn;
  const { forwardedRequests } = sliceOf(state, 'recovery');
  if (kind === 'reclaim' || kind === 'settle') return false;
  const existing = forwardedRequests.get(owner);
  if (kind === 'forget' && existing?.kind === 'forget') {
    existing.now &&= now;
    existing.order ??= order;
  }
  if (existing !== undefined && releaseDurable !== undefined)
    existing.releaseDurable = releaseDurable;
  if (existing !== undefined && (kind !== 'forget' || existing.kind === 'forget')) return true;
  forwardedRequests.set(owner, {
    owner,
    kind,
    now,
    order,
    releaseDurable,
    asked: undefined,
    askedAtMs: env.nowMs,
    tried: new Set(),
    nextAtMs: env.nowMs,
    pauseMs: state.tuning.registerMs,
    failures: 0,
    seen: undefined,
    problem: undefined,
  });
  return true;
}

/**
 * Drops the recovery case of a force-forgotten owner without notifying its requesters. Without `owner`, drops all
 * cases.
 */
export function dropRecovery({ state }: Turn, owner?: MemberId): void {
  for (const cases of [
    sliceOf(state, 'recovery').recoveries,
    sliceOf(state, 'recovery').forwardedRequests,
  ]) {
    if (owner === undefined) cases.clear();
    else cases.delete(owner);
  }
}

/** The guardians of a register, as far as this node knows. */
export function knownGuardians(turn: Turn, owner: MemberId): GuardianSet | undefined {
  const { registers } = turn.env.replica;
  return (
    currentAcceptor(turn, owner)?.record.set ??
    registers.latest(owner) ??
    soleGuardianSet(turn, owner)
  );
}

/**
 * The one-member guardian set of a member that left while it stored its register alone. It can be asked as long as it
 * still runs.
 */
function soleGuardianSet({ env }: Turn, owner: MemberId): GuardianSet | undefined {
  const store = env.replica.members.get(owner)?.store;
  if (store === undefined || !env.replica.registers.isGone(owner)) return undefined;
  return { epoch: 1, members: [{ member: owner, store }] };
}

/** The next step of a recovery case. */
export type RecoveryCaseStep =
  | { readonly kind: 'write'; readonly changes: readonly Change[] }
  | { readonly kind: 'move'; readonly members: readonly Guardian[] }
  | { readonly kind: 'wait'; readonly reason: string }
  /** The operator's `forget` is refused. */
  | { readonly kind: 'refused'; readonly reason: ForgetRefusal }
  | { readonly kind: 'done'; readonly heir?: MemberId };

/** The longest pause before a register is read again, in heartbeats. */
const maxBackoffHeartbeats = 8;

/**
 * The limit of the backoff in the recovery of a register. What the recovery waits for may never happen, and each read
 * costs a round trip to all guardians.
 */
export function maxBackoffMs({ state: { tuning } }: Pick<NodeContext, 'state'>): number {
  return Math.max(tuning.registerMaxMs, maxBackoffHeartbeats * tuning.heartbeatMs);
}

// This node drops its recovery state for a member once a checkpoint retires that member, because no node can verify
// votes on its register any more.

/**
 * Drops the cached registers and the recovery cases of retired members. A running `forget` is kept, because it must
 * still report its outcome to the operator.
 */
export function dropRetiredMembersState({ state, env }: Turn): void {
  if (env.replica.checkpoint === undefined) return;
  const {
    endedRegisters,
    accepted,
    seen,
    failedForgets,
    knownStarts,
    recoveries,
    forwardedRequests,
  } = sliceOf(state, 'recovery');
  for (const cache of [endedRegisters, accepted, seen, failedForgets, knownStarts]) {
    for (const member of cache.keys()) if (isRetired(env.replica, member)) cache.delete(member);
  }
  for (const cases of [recoveries, forwardedRequests]) {
    for (const { owner, kind } of cases.values()) {
      if (kind !== 'forget' && isRetired(env.replica, owner)) cases.delete(owner);
    }
  }
}
