/**
 * Tells whether a member is permanently stopped, off, forgotten or retired. All checkers use these functions, so that
 * they agree. A checker reads a node's replica only to judge what that node can know.
 */

import { isBarredByCensus } from '../../cluster/guarding/index.ts';
import { isShut } from '../../estate/index.ts';
import { isRetired } from '../../replica/checkpoints.ts';
import type { World } from '../contract/index.ts';

/** True if no agent of the member may start again. Its containers may still run. Liveness checks expect nothing of it. */
export function isLost(world: World, member: string): boolean {
  const machines = world.nodesOf(member);
  return machines.length > 0 && machines.every(({ isGone }) => isGone);
}

/** True if no agent of the member runs or may start again. A revoked member's agent still runs for a while. */
export function isStopped(world: World, member: string): boolean {
  return isLost(world, member) && !world.nodesOf(member).some(({ isUp }) => isUp);
}

/** True if all machines of the member are powered off, with their containers. An operator may then forget it. */
export function isOff(world: World, member: string): boolean {
  return world.nodesOf(member).every(({ isDead }) => isDead);
}

/** True if the member has left or was forgotten. */
export function isSealed({ registers }: World, member: string): boolean {
  return registers.of(member).some(({ sealed }) => sealed === true);
}

/** True if a running node has a checkpoint that retires the member. Its register is then deleted. */
export function isRetiredIn({ nodes }: World, member: string): boolean {
  return nodes.some(({ replica }) => replica !== undefined && isRetired(replica, member));
}

/** True if an operator has named the member in a force-forget, whatever the result. */
export function isNamedInCensus({ givenUp }: World, member: string): boolean {
  return givenUp.members.has(member);
}

/** True if some member has barred grants with this one for a census. That is permanent, even if the census fails. */
export function isFenced({ registers }: World, member: string): boolean {
  return registers.all().some((estate) => isShut(estate, member));
}

/** True if the cluster need not preserve the member's register any more. */
export function isRemoved(world: World, member: string): boolean {
  return isNamedInCensus(world, member) || isSealed(world, member);
}

/** True if the member is off and force-forgotten. Its register then loses any space that another register gains. */
export function isWrittenOff(world: World, member: string): boolean {
  if (!isNamedInCensus(world, member) || !isOff(world, member)) return false;
  // The command may have been refused, so look for its effect. Check the nodes' states as well as the registers,
  // because a node without a quorum must regain its register before it can record the census there.
  return (
    isFenced(world, member) ||
    world.nodes.some(({ state }) => state && isBarredByCensus(state, member))
  );
}

/**
 * True if the member may run without knowing of its removal: it was forgotten while it ran, or was switched on again after a
 * force-forget, or after a `forget` with offline blocks.
 */
export function wasGivenUp(world: World, member: string): boolean {
  const { wronglyForgotten, returned } = world;
  if (returned.has(member) && isNamedInCensus(world, member)) return true;
  const isBackWithOfflineBlocks =
    returned.has(member) && world.nodesOf(member).some(({ disk }) => disk.offline);
  return (isBackWithOfflineBlocks || wronglyForgotten.has(member)) && isSealed(world, member);
}
