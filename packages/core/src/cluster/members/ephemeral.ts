/**
 * Members that may vanish at any time, such as spot machines. While enough lasting members exist, no member depends on an
 * ephemeral one, so any number of them can stop at once. Any choice of guardians or recipients is safe, so nodes need not
 * agree on who is lasting.
 */
import type { MemberId } from '../../crypto/types.ts';
import { isDrainingOrDeleted } from './drained.ts';
import { type NodeContext, type NodeWithClock, seemsAlive } from './reachability.ts';

/** With fewer lasting members, ephemeral guardians are better than none. */
export const minLastingMembers = 3;

/** True if the member, by default this node, was admitted as ephemeral. */
export function isEphemeral({ state, env }: NodeContext, member: MemberId = state.member): boolean {
  return env.replica.admissions.isEphemeral(member);
}

/** Those of `members` that are not ephemeral. */
export function lastingAmong(node: NodeContext, members: readonly MemberId[]): readonly MemberId[] {
  return members.filter((member) => !isEphemeral(node, member));
}

/** True if the lasting members can guard all registers. They count while they are off, but not while they drain. */
export function hasEnoughLasting({ state, env }: NodeContext): boolean {
  const { present, admissions } = env.replica;
  let count = 0;
  for (const member of present.keys()) {
    if (admissions.isEphemeral(member) || !admissions.isAdmitted(member)) continue;
    if (!isDrainingOrDeleted(state, member)) count += 1;
    if (count === minLastingMembers) return true;
  }
  return false;
}

/** True if this node is ephemeral, and draws its guardians from lasting members. No newcomer is then worth waiting for. */
export function reliesOnLasting(node: NodeContext): boolean {
  return isEphemeral(node) && hasEnoughLasting(node);
}

/** False for an ephemeral member other than the owner, while there are enough lasting ones. */
export function mayGuard(node: NodeContext, member: MemberId, owner: MemberId): boolean {
  return member === owner || !isEphemeral(node, member) || !hasEnoughLasting(node);
}

/** Those of `members` that may guard the register of `owner`, by default of this node. */
export function possibleGuardians(
  node: NodeContext,
  members: readonly MemberId[],
  owner: MemberId = node.state.member,
): readonly MemberId[] {
  if (!hasEnoughLasting(node)) return members;
  return members.filter((member) => member === owner || !isEphemeral(node, member));
}

/** The members to which a node gives space that they did not request: the lasting ones, unless none of them seems to run. */
export function preferLasting(
  node: NodeContext & NodeWithClock,
  members: readonly MemberId[],
): readonly MemberId[] {
  const lasting = lastingAmong(node, members);
  return lasting.some((member) => seemsAlive(node, member)) ? lasting : members;
}
