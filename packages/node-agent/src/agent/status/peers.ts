/** What this node knows about another member: its name, and the contact with it. */
import { seemsAlive } from '@hedgerow/core/cluster';
import type { MemberId } from '@hedgerow/core/crypto';
import type { NamedMember } from '../../contract/members.ts';
import type { Parts } from '../runtime/parts.ts';

/** True for a member of a large cluster that this node neither stays connected to nor has failed to reach. It may be alive or not. */
export function isApart(
  { shell: { state }, env }: Pick<Parts, 'shell' | 'env'>,
  member: MemberId,
): boolean {
  const { stayConnectedTo } = state;
  const isLetGo = stayConnectedTo !== undefined && !stayConnectedTo.has(member);
  return isLetGo && seemsAlive({ state, env }, member);
}

/** The members to which this node should be connected, and is not. */
export function unreachableMembers(parts: Pick<Parts, 'shell' | 'env'>): readonly MemberId[] {
  const { member: self, peers } = parts.shell.state;
  return [...parts.env.replica.present.keys()].filter(
    (member) => member !== self && !peers.get(member)?.connected && !isApart(parts, member),
  );
}

/** Milliseconds since the member's last message or disconnection, whichever is later. `null` if never in contact. */
export function silentFor(
  { shell, env }: Pick<Parts, 'shell' | 'env'>,
  member: MemberId,
): number | null {
  const { lastHeardMs, lostAtMs = lastHeardMs } = shell.state.peers.get(member) ?? {};
  if (lastHeardMs === undefined || lostAtMs === undefined) return null;
  return Math.round(env.nowMs - Math.max(lastHeardMs, lostAtMs));
}

/** A member with its announced name, which is empty until it has started. */
export function namedIn({ replica }: Parts['env'], member: MemberId): NamedMember {
  return { member, name: replica.members.get(member)?.name ?? '' };
}
