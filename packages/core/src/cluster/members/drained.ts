/**
 * What the drain order says about each member. It decides where guardian roles and space go, never who owns an address.
 */
import type { MemberId } from '../../crypto/types.ts';
import type { NodeState } from '../state/index.ts';
import {
  currentMembers,
  isReachable,
  type NodeContext,
  type NodeWithClock,
  seemsAlive,
} from './reachability.ts';

/** True while a drain order names any current member. */
export function hasActiveDrainOrder(state: NodeState): boolean {
  return (state.drains?.listed.size ?? 0) > 0;
}

/** True if the member should hand over its guardian roles and space. No member drains unless another one stays. */
export function isDraining(state: NodeState, member: MemberId = state.member): boolean {
  const { drains } = state;
  return drains !== undefined && drains.staying > 0 && drains.listed.has(member);
}

/** True if the member drains only because it is cordoned. Unlike other draining members, it may stay for long. */
export function isCordoned(state: NodeState, member: MemberId = state.member): boolean {
  return isDraining(state, member) && state.drains?.cordoned.has(member) === true;
}

/** True if this node is cordoned, or is connected to a cordoned member. */
export function reachesCordonedMember(state: NodeState): boolean {
  return [...(state.drains?.cordoned ?? [])].some((each) => isReachable(state, each));
}

/** True if the member is reported as deleted, and does not answer this node. */
export function isMemberDeleted(state: NodeState, member: MemberId): boolean {
  const { drains } = state;
  if (!drains?.deleted.has(member)) return false;
  return !isReachable(state, member) || drains.unresponsive.has(member);
}

/** True if the member should guard no register, because it drains or is deleted. */
export function isDrainingOrDeleted(state: NodeState, member: MemberId): boolean {
  return isDraining(state, member) || isMemberDeleted(state, member);
}

/** True during a drain if this node cannot reach the member. Its guardians then move its register without delay. */
export function isAbsentDuringDrain(turn: NodeWithClock, member: MemberId): boolean {
  return (
    hasActiveDrainOrder(turn.state) &&
    (isMemberDeleted(turn.state, member) || !seemsAlive(turn, member))
  );
}

/** The current members, without the deleted ones. A census or a vote must count `currentMembers` instead. */
export function activeMembers(node: NodeContext): readonly MemberId[] {
  const living = currentMembers(node);
  return hasActiveDrainOrder(node.state)
    ? living.filter((each) => !isMemberDeleted(node.state, each))
    : living;
}

/** True if all members but one drain or are deleted. */
export function isOnlyOneMemberStaying(state: NodeState): boolean {
  return hasActiveDrainOrder(state) && state.drains?.staying === 1;
}
