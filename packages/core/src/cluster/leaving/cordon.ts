/** What a merely cordoned node keeps while few members stay, so that the loss of one machine stops no other. */
import type { Pool } from '../../pool/types.ts';
import {
  currentMembers,
  isCordoned,
  isDraining,
  isOnlyOneMemberStaying,
  type NodeContext,
} from '../members/index.ts';
import { minMembersForGuardians } from '../register/index.ts';
import type { NodeState } from '../state/index.ts';

/**
 * True if this node keeps its reserve of the pool, which would otherwise all be on the one member that stays. That
 * member requests what it needs, and reclaims the rest once this node is deleted. The space of a small or sticky pool
 * moves anyway, because the evicted containers need those very addresses.
 */
export function keepsReserve(node: NodeState, pool: Pool): boolean {
  const state = node;
  if (state.small.has(pool.name) || pool.stickyMs) return false;
  return isCordoned(state) && isOnlyOneMemberStaying(state) && hasGuardians(state);
}

/**
 * True if this node's drain ends its vote in the name log. A cordoned node votes while it fills up the guardians of a
 * staying member, so that the name log depends on the same three machines.
 */
export function drainEndsNameLogVote(node: NodeContext): boolean {
  const state = node.state;
  if (!isCordoned(state) || (state.drains?.staying ?? 0) >= minMembersForGuardians)
    return isDraining(state);
  const [staying] = currentMembers(node)
    .filter((member) => !isDraining(state, member))
    .sort();
  const guardians = staying && node.env.replica.registers.latest(staying)?.members;
  // A member that has just joined has no guardians yet.
  if (!guardians) return !hasGuardians(state);
  return !guardians.some(({ member }) => member === state.member);
}

function hasGuardians(state: NodeState): boolean {
  return (state.register.proposing?.proposer.set.members.length ?? 1) >= minMembersForGuardians;
}
