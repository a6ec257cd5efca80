/**
 * Removes a member that was admitted, and never announced itself. It has no register that guardians could seal, so `forget`
 * revokes it instead. That frees no space, so it duplicates no address even if the member runs out of this node's reach.
 */
import { planRemoval } from '@hedgerow/core/internal/cluster';
import type { MemberId, Signer } from '@hedgerow/core/internal/crypto';
import { signRevocation } from '@hedgerow/core/internal/entries';
import type { Parts } from '../runtime/parts.ts';
import { storedAuthority } from '../runtime/storedAuthority.ts';

type Deps = Pick<Parts, 'env' | 'options' | 'shell' | 'state'>;

/** True for a member that never started and is revoked. Nothing of it remains to be removed. */
export function isRevokedUnstarted(parts: Deps, member: MemberId): boolean {
  const { admissions, members, view } = parts.env.replica;
  if (members.has(member) || !admissions.isRevoked(member)) return false;
  return [...view.ownedBy(member)].length === 0 && plannedActions(parts, member).length === 0;
}

/** True for a member that never started, and that a revocation would remove. */
export function isUnstarted(parts: Deps, member: MemberId): boolean {
  if (parts.env.replica.members.has(member) || parts.shell.state.peers.get(member)?.connected)
    return false;
  return plannedActions(parts, member).includes('revoke');
}

/** The authority with which this node removes the member. Undefined if the member has started, or this node lacks the key. */
export function unstartedRevoker(parts: Deps, member: MemberId): Signer | undefined {
  return isUnstarted(parts, member) ? storedAuthority(parts) : undefined;
}

/** Revokes the member if it never started. Returns true if it needs no further removal. */
export function removeIfUnstarted(parts: Deps, member: MemberId): boolean {
  const authority = unstartedRevoker(parts, member);
  if (authority === undefined) return isRevokedUnstarted(parts, member);
  const { network } = parts.state.store.identity;
  const revocation = signRevocation(authority, { network, member, sequence: 1 });
  parts.shell.dispatch({ type: 'membership', entries: [revocation] });
  return true;
}

function plannedActions({ env, shell }: Deps, member: MemberId): readonly string[] {
  const { steps } = planRemoval({ state: shell.state, env }, { lost: [member] });
  return steps.filter(({ members }) => members.includes(member)).map(({ action }) => action);
}
