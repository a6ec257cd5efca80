/**
 * Acts on the drain order: has this node's register, and those of unreachable members that it guards, move to members
 * that stay. It checks at once after a change, and then less and less often.
 */
import type { MemberId } from '../../crypto/types.ts';
import { cordonedMembers } from '../../entries/drainOrder.ts';
import {
  currentMembers,
  hasActiveDrainOrder,
  isDraining,
  isReachable,
  probeContact,
} from '../members/index.ts';
import { markPeersStale } from '../peering/index.ts';
import { recoverDuringDrain } from '../recovery/index.ts';
import { confirmIfOthersDeleted, markGuardiansStale } from '../register/index.ts';
import { type DrainState, type NodeState, sliceOf, type Turn } from '../state/index.ts';

/** The first pause between two checks. It doubles up to one heartbeat. Milliseconds. */
const firstPauseMs = 500;

/** Derives from the order and the current members which of them drain, are cordoned, are deleted, or stay. */
export function applyDrains(turn: Turn): void {
  const { state, env } = turn;
  const { drains } = sliceOf(state, 'leaving');
  if (drains === undefined) return;
  const { order } = drains;
  const isInForce = env.nowMs < drains.lapsesAtMs && env.replica.admissions.mayOrder(order.by);
  if (!isInForce && !hasActiveDrainOrder(state)) return;
  const living = new Set(currentMembers(turn));
  const isEffective = (member: MemberId): boolean => isInForce && living.has(member);
  const deleted = new Set(order.deleted.filter(isEffective));
  const listedMembers = new Set([...order.draining.filter(isEffective), ...deleted]);
  const cordoned = new Set(
    cordonedMembers(order).filter((each) => isEffective(each) && !deleted.has(each)),
  );
  const stayingCount = living.size - listedMembers.size;
  if (
    stayingCount === drains.staying &&
    isSameSet(listedMembers, drains.listed) &&
    isSameSet(deleted, drains.deleted) &&
    isSameSet(cordoned, drains.cordoned)
  )
    return;
  const wasDraining = isDraining(state);
  Object.assign(drains, { listed: listedMembers, deleted, cordoned, staying: stayingCount });
  scheduleDrainCheckNow(turn, drains);
  if (isDraining(state) && !wasDraining) drains.beganAtMs = env.nowMs;
  if (isDraining(state) !== wasDraining)
    turn.effects.push({ type: 'event', event: { type: 'draining', isDraining: !wasDraining } });
}

function isSameSet(one: ReadonlySet<MemberId>, other: ReadonlySet<MemberId>): boolean {
  return one.size === other.size && [...one].every((member) => other.has(member));
}

/** Handles the end of a connection. The member may have been switched off. */
export function onDrainPeerLost(turn: Turn, member: MemberId): void {
  const { drains } = sliceOf(turn.state, 'leaving');
  if (drains?.listed.has(member)) scheduleDrainCheckNow(turn, drains);
}

function scheduleDrainCheckNow({ env }: Turn, drains: DrainState): void {
  drains.checkAtMs = env.nowMs;
  drains.pauseMs = firstPauseMs;
}

/** Reviews the guardians of this node and of unreachable members, if that is due. Called at every tick. */
export function reviewDrainGuardians(turn: Turn): void {
  const { state, env } = turn;
  const { drains } = sliceOf(state, 'leaving');
  if (drains === undefined || env.nowMs < drains.checkAtMs) return;
  applyDrains(turn);
  // A machine that was switched off stays connected for many seconds.
  const reachableDeletedMembers = [...drains.deleted].filter(
    (each) => each !== state.member && isReachable(state, each),
  );
  drains.unresponsive = new Set(
    reachableDeletedMembers.filter((each) => probeContact(turn, each) === 'absent'),
  );
  confirmIfOthersDeleted(turn);
  markGuardiansStale(turn);
  markPeersStale(turn);
  recoverDuringDrain(turn);
  drains.checkAtMs = hasActiveDrainOrder(state)
    ? env.nowMs + drains.pauseMs
    : Number.POSITIVE_INFINITY;
  drains.pauseMs = Math.min(2 * drains.pauseMs, state.tuning.heartbeatMs);
}

/** The next time at which a drain needs a tick. */
export function drainsWakeMs({ drains }: NodeState, nowMs: number): number {
  if (drains === undefined) return Number.POSITIVE_INFINITY;
  const { checkAtMs, handOverAtMs } = drains;
  return handOverAtMs > nowMs ? Math.min(checkAtMs, handOverAtMs) : checkAtMs;
}
