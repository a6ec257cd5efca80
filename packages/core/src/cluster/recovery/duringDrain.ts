/**
 * During a drain, guardians work on the register of an unreachable member without the usual delays. They replace its
 * outgoing guardians. If it is deleted, they also finish its grants, reclaim its reserve, and seal its register if it
 * has no open block.
 */
import type { MemberId } from '../../crypto/types.ts';
import type { Estate, GuardianSet } from '../../estate/index.ts';
import { currentAcceptor, provesNoContainers } from '../guarding/index.ts';
import {
  hasRecentlyTimedOut,
  isAbsentDuringDrain,
  isDraining,
  isMemberDeleted,
  isOwnRegisterSealed,
  isUnreachableFor,
  mayBeReachable,
} from '../members/index.ts';
import { hasOwnQuorum, planGuardianReplacement } from '../register/index.ts';
import { estateOf, send, sliceOf, type Turn } from '../state/index.ts';
import { startRecovery } from './cases.ts';

/** Each guardian starts this much later than the one before it, so that they do not outbid each other. Milliseconds. */
const guardianStaggerMs = 300;

/** Opens a recovery case for each unreachable member whose register needs one. */
export function recoverDuringDrain(turn: Turn): void {
  const { state, env } = turn;
  if (!state.booted || state.quarantined) return;
  for (const owner of state.keptEpochs.keys()) {
    const { set, accepted, abstains } = currentAcceptor(turn, owner)?.record ?? {};
    if (!set || !accepted || abstains !== undefined) continue;
    const estate = accepted.cell.value;
    const hasDeparted = env.replica.registers.isGone(owner);
    if (!isAbsentDuringDrain(turn, owner) || (hasDeparted && estate.outbox.length === 0)) continue;
    if (isMemberDeleted(state, owner)) deliverOutbox(turn, estate);
    const hasReserve = estate.holdings.some(({ use }) => use === 'reserve');
    const mayReclaim =
      (hasReserve && mayReclaimFromDeletedMember(turn, owner)) ||
      maySealDeletedMember(turn, estate);
    if (mayReclaim || planGuardianReplacement(turn, owner, set) !== undefined)
      startStaggeredRecovery(turn, owner, set);
  }
  for (const { to } of estateOf(state).outbox) lookUpDeletedMember(turn, to);
}

/** True if the owner is deleted, and this node is a suitable heir. */
export function mayReclaimFromDeletedMember(turn: Turn, owner: MemberId): boolean {
  const { state } = turn;
  return (
    isMemberDeleted(state, owner) &&
    !isDraining(state) &&
    hasOwnQuorum(state) &&
    !isOwnRegisterSealed(turn)
  );
}

/** True if this node may seal a deleted member's register. It waits a heartbeat, because the agent may only be restarting. */
export function maySealDeletedMember(turn: Turn, estate: Estate): boolean {
  const { member: owner, sealed } = estate;
  if (sealed || !mayReclaimFromDeletedMember(turn, owner) || !provesNoContainers(turn, estate))
    return false;
  return isUnreachableFor(turn, owner, 1) && !hasRecentlyTimedOut(turn, owner);
}

function deliverOutbox(turn: Turn, { member: owner, outbox }: Estate): void {
  for (const to of new Set(outbox.map((entry) => entry.to))) {
    if (to === turn.state.member) startRecovery(turn, owner, 'collect');
    else if (isMemberDeleted(turn.state, to)) lookUpDeletedMember(turn, to);
    else if (mayBeReachable(turn, to)) send(turn, to, { type: 'collect', owner });
  }
}

/** Reads which grants a deleted member has accepted. It may have been switched off before it could publish them. */
function lookUpDeletedMember(turn: Turn, member: MemberId): void {
  const { state } = turn;
  if (isMemberDeleted(state, member) && !state.accepted.has(member))
    startRecovery(turn, member, 'lookUp');
}

function startStaggeredRecovery(turn: Turn, owner: MemberId, { members }: GuardianSet): void {
  const { state, env } = turn;
  const rank = members
    .filter(
      ({ member }) =>
        member === state.member || (member !== owner && !isMemberDeleted(state, member)),
    )
    .findIndex(({ member }) => member === state.member);
  const delayMs = rank * guardianStaggerMs;
  startRecovery(turn, owner, 'settle', { delayMs });
  const recovery = sliceOf(state, 'recovery').recoveries.get(owner);
  if (recovery?.nextAtMs !== undefined)
    recovery.nextAtMs = Math.min(recovery.nextAtMs, env.nowMs + delayMs);
}
