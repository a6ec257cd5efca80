/** The reasons for refusing a `forget`, as messages that say what they mean and what to do. */

import type { MemberId } from '../../crypto/types.ts';
import { forgetRefusalText, type RefusalArguments } from '../../diagnostics/index.ts';
import { isOrdered, type Order } from '../../entries/order.ts';
import { isOwnRegisterSealed, isReachable, mayConnectSoon } from '../members/index.ts';
import { guardiansOf, hasOwnQuorum } from '../register/index.ts';
import type { ReadOnly, RecoveryCase, Turn } from '../state/index.ts';

type ForgetRefusalArguments = RefusalArguments['refused'];

/**
 * Why a `forget` failed. Decisions read only `cause`, which is absent if the guardians merely did not answer or agree.
 */
export interface ForgetRefusal {
  readonly cause?: string;
  readonly message: string;
}

/** Builds the refusal of a `forget`, with the message that the diagnostics catalogue has for the cause. */
export function forgetRefusal<Cause extends keyof ForgetRefusalArguments>(
  cause: Cause,
  args: ForgetRefusalArguments[Cause],
): ForgetRefusal {
  return { cause, message: forgetRefusalText(cause, args) };
}

const unforceableCauses: ReadonlySet<string> = new Set<keyof ForgetRefusalArguments>([
  'still-running',
  'connected',
  'restarted',
  'not-operator',
  'starting',
  'durable',
  'heir-full',
  'quarantined',
]);

/**
 * True if a force-forget would not help with this refusal of a `forget`. The member still runs, has restarted or has
 * durable addresses, the order is not an operator's, or the asked node is starting or quarantined.
 */
export function isForceForgetUseless({ cause }: ForgetRefusal): boolean {
  return cause !== undefined && unforceableCauses.has(cause);
}

/** Why a forget must be refused before any guardian is asked; undefined if it may proceed. */
export function forgetProblem(turn: Turn, member: MemberId): ForgetRefusal | undefined {
  const { state, env } = turn;
  if (member === state.member) return forgetRefusal('self', {});
  // Admission is enough: a member that never announced itself may still have been granted space.
  if (!env.replica.admissions.wasAdmitted(member)) return forgetRefusal('unknown', { member });
  return preconditionProblem(turn, member);
}

/** Why this node cannot act on an operator's confirmation that a member is off; undefined if it can. */
export function preconditionProblem(turn: Turn, member: MemberId): ForgetRefusal | undefined {
  const { state } = turn;
  if (isOwnRegisterSealed(turn)) return forgetRefusal('ended', {});
  if (!state.booted) return forgetRefusal('starting', {});
  if (state.quarantined) return forgetRefusal('quarantined', {});
  if (isReachable(state, member)) {
    return forgetRefusal('connected', { member });
  }
  return undefined;
}

/**
 * Returns a refusal if this node cannot be the heir of `owner`, because it has no quorum to accept the space. Once a
 * seal names this node as the heir, no other member could accept the space instead.
 */
export function whyNoHeir({ state, env }: Turn, owner: MemberId): string | undefined {
  if (hasOwnQuorum(state) || env.replica.registers.isGone(owner)) return undefined;
  const { quorum, members, reachable } = guardiansOf(state);
  const counts = { quorum, guardians: members.length, reachable };
  return forgetRefusalText('no-heir', { member: owner, heir: state.member, ...counts });
}

/**
 * The last check before the seal, after the guardians have answered. One guardian's contact with the owner shows that
 * it is running.
 */
export function sealProblem(turn: Turn, recovery: RecoveryCase): ForgetRefusal | undefined {
  if (isOwnRegisterSealed(turn)) return forgetRefusal('ended', {});
  if (isReachable(turn.state, recovery.owner)) {
    return forgetRefusal('connected', { member: recovery.owner });
  }
  return guardiansInContact(recovery).length > 0 ? stillRunningRefusal(recovery) : undefined;
}

/**
 * The reachable or just dialled guardians that have not said within the last heartbeat whether they are in contact with
 * the owner. A quorum's answers are not enough, because one contact blocks the forget. Older answers do not count,
 * since the owner may have reconnected.
 */
export function awaitedGuardians(turn: Turn, recovery: RecoveryCase): readonly MemberId[] {
  const { state, env } = turn;
  const { hearing, proposing } = recovery;
  const guardians = proposing.proposer.set.members.map(({ member }) => member);
  return guardians.filter((member) => {
    const reportedAtMs = hearing.get(member)?.atMs ?? Number.NEGATIVE_INFINITY;
    const isAwaited = isReachable(state, member) || mayConnectSoon(turn, member);
    return isAwaited && env.nowMs - reportedAtMs >= state.tuning.heartbeatMs;
  });
}

/**
 * The refusal of a forget without a valid order. Guardians vote for a seal only on the order of an operator or an
 * authority.
 */
export function missingOrderRefusal({ env }: Turn, owner: MemberId): ForgetRefusal {
  const { admissions, registers } = env.replica;
  const operators = admissions
    .members()
    .filter(
      (member) => member !== owner && admissions.mayOrder(member) && !registers.isGone(member),
    );
  return forgetRefusal('not-operator', { operators });
}

/** True if an operator or an authority signed the order to forget the owner. */
export function hasValidOrder(
  { state, env }: Turn,
  { owner, order }: { readonly owner: MemberId; readonly order?: Order | undefined },
): boolean {
  const { verify, replica } = env;
  return isOrdered(state.network, { verify, admissions: replica.admissions }, owner, order);
}

/** The guardians that report contact with the owner. */
export function guardiansInContact({
  hearing,
}: Pick<ReadOnly<RecoveryCase>, 'hearing'>): readonly MemberId[] {
  return [...hearing].flatMap(([member, { isHeard }]) => (isHeard ? [member] : [])).sort();
}

/** The refusal that names the guardians in contact with the owner, and says what the operator can do. */
export function stillRunningRefusal(
  recovery: Pick<ReadOnly<RecoveryCase>, 'owner' | 'hearing'>,
): ForgetRefusal {
  return forgetRefusal('still-running', {
    member: recovery.owner,
    seenBy: guardiansInContact(recovery),
  });
}
