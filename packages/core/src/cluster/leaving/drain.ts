/**
 * Acts on the drain order: has this node's register, and those of unreachable members that it guards, move to members
 * that stay. It looks at once after a change, and then less and less often.
 */
import type { MemberId } from '../../crypto/types.ts';
import { cordonedIn } from '../../entries/drainOrder.ts';
import {
  contactWith,
  hasDrains,
  isDraining,
  isReachable,
  livingMembers,
} from '../members/index.ts';
import { peersChanged } from '../peering/index.ts';
import { watchAway } from '../recovery/index.ts';
import { confirmIfOthersDeleted, membersChanged } from '../register/index.ts';
import { type Drains, type State, sliceOf, type Turn } from '../state/index.ts';

/** The first pause between two looks. It doubles up to one heartbeat. Milliseconds. */
const firstPauseMs = 500;

/** Derives from the order and the current members which of them drain, are cordoned, are deleted, or stay. */
export function applyDrains(turn: Turn): void {
  const { state, env } = turn;
  const { drains } = sliceOf(state, 'leaving');
  if (drains === undefined) return;
  const { order } = drains;
  const isInForce = env.nowMs < drains.lapsesAtMs && env.replica.admissions.mayOrder(order.by);
  if (!isInForce && !hasDrains(state)) return;
  const living = new Set(livingMembers(turn));
  const counts = (member: MemberId): boolean => isInForce && living.has(member);
  const deleted = new Set(order.deleted.filter(counts));
  const listed = new Set([...order.draining.filter(counts), ...deleted]);
  const cordoned = new Set(cordonedIn(order).filter((each) => counts(each) && !deleted.has(each)));
  const staying = living.size - listed.size;
  if (
    staying === drains.staying &&
    isSame(listed, drains.listed) &&
    isSame(deleted, drains.deleted) &&
    isSame(cordoned, drains.cordoned)
  )
    return;
  const wasDraining = isDraining(state);
  Object.assign(drains, { listed, deleted, cordoned, staying });
  lookNow(turn, drains);
  if (isDraining(state) && !wasDraining) drains.beganAtMs = env.nowMs;
  if (isDraining(state) !== wasDraining)
    turn.effects.push({ type: 'event', event: { type: 'draining', isDraining: !wasDraining } });
}

function isSame(one: ReadonlySet<MemberId>, other: ReadonlySet<MemberId>): boolean {
  return one.size === other.size && [...one].every((member) => other.has(member));
}

/** Handles the end of a connection. The member may have been switched off, or may return with an earlier release. */
export function drainPeerLost(turn: Turn, member: MemberId): void {
  const { drains } = sliceOf(turn.state, 'leaving');
  drains?.aware.delete(member);
  if (drains?.listed.has(member)) lookNow(turn, drains);
}

function lookNow({ env }: Turn, drains: Drains): void {
  drains.lookAtMs = env.nowMs;
  drains.pauseMs = firstPauseMs;
}

/** Reviews the guardians of this node and of unreachable members, if that is due. Called at every tick. */
export function drainsDue(turn: Turn): void {
  const { state, env } = turn;
  const { drains } = sliceOf(state, 'leaving');
  if (drains === undefined || env.nowMs < drains.lookAtMs) return;
  applyDrains(turn);
  // A machine that was switched off stays connected for many seconds.
  const connected = [...drains.deleted].filter(
    (each) => each !== state.member && isReachable(state, each),
  );
  drains.unresponsive = new Set(connected.filter((each) => contactWith(turn, each) === 'absent'));
  confirmIfOthersDeleted(turn);
  membersChanged(turn);
  peersChanged(turn);
  watchAway(turn);
  drains.lookAtMs = hasDrains(state) ? env.nowMs + drains.pauseMs : Number.POSITIVE_INFINITY;
  drains.pauseMs = Math.min(2 * drains.pauseMs, state.tuning.heartbeatMs);
}

/** The next time at which a drain needs a tick. */
export function drainsWakeMs({ drains }: State, nowMs: number): number {
  if (drains === undefined) return Number.POSITIVE_INFINITY;
  const { lookAtMs, handOverAtMs } = drains;
  return handOverAtMs > nowMs ? Math.min(lookAtMs, handOverAtMs) : lookAtMs;
}
