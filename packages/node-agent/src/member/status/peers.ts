/** What this node knows about another member: its name, and the contact with it. */
import { seemsAlive } from '@hedgerow/core/internal/cluster';
import type { MemberId } from '@hedgerow/core/internal/crypto';
import type { NamedMember } from '../../contract/members.ts';
import type { Parts } from '../runtime/parts.ts';

/** True for a member of a large cluster that this node neither stays connected to nor has failed to reach. It may be alive or not. */
export function isUnconnectedByDesign(
  { shell: { state }, env }: Pick<Parts, 'shell' | 'env'>,
  member: MemberId,
): boolean {
  const { stayConnectedTo } = state;
  const isOutsidePeerSet = stayConnectedTo !== undefined && !stayConnectedTo.has(member);
  return isOutsidePeerSet && seemsAlive({ state, env }, member);
}

/** The members to which this node should be connected, and is not. */
export function unreachableMembers(parts: Pick<Parts, 'shell' | 'env'>): readonly MemberId[] {
  const { member: self, peers } = parts.shell.state;
  return [...parts.env.replica.present.keys()].filter(
    (member) =>
      member !== self && !peers.get(member)?.connected && !isUnconnectedByDesign(parts, member),
  );
}

/** Milliseconds since the member's last message or disconnection, whichever is later. `null` if never in contact. */
export function msSinceContact(
  { shell, env }: Pick<Parts, 'shell' | 'env'>,
  member: MemberId,
): number | null {
  const { lastHeardMs, lostAtMs = lastHeardMs } = shell.state.peers.get(member) ?? {};
  if (lastHeardMs === undefined || lostAtMs === undefined) return null;
  return Math.round(env.nowMs - Math.max(lastHeardMs, lostAtMs));
}

/** A member with its announced name, which is empty until it has started. */
export function namedMember({ replica }: Parts['env'], member: MemberId): NamedMember {
  return { member, name: replica.members.get(member)?.name ?? '' };
}
