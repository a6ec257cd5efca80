/** Per-member state for the members that this node grants space to or accepts space from. */

import type { MemberId } from '../../crypto/types.ts';
import { isRetired } from '../../replica/checkpoints.ts';
import { ensurePeer } from '../members/index.ts';
import { estateOf, type GrantPartner, sliceOf, type Turn } from '../state/index.ts';

/** The state for a member, created on first use with a full token bucket. */
export function grantPartnerState(turn: Turn, member: MemberId): GrantPartner {
  const { state, env } = turn;
  const { partners } = sliceOf(state, 'exchange');
  const existing = partners.get(member);
  if (existing !== undefined) return existing;
  ensurePeer(turn, member);
  const partner: GrantPartner = {
    tokens: state.tuning.grantBurst,
    tokensAtMs: env.nowMs,
    resendAtMs: 0,
    resendPauseMs: state.tuning.resendMs,
    waitingGrants: new Map(),
    askedAgainAtMs: Number.NEGATIVE_INFINITY,
    isDoubtRead: false,
  };
  partners.set(member, partner);
  return partner;
}

/** Drops partners that are retired, or have departed and have no grant in flight with this node. */
export function pruneDepartedPartners({ state, env }: Turn): void {
  for (const member of state.waitingFrom)
    if (isRetired(env.replica, member)) sliceOf(state, 'exchange').waitingFrom.delete(member);
  for (const [member, { waitingGrants }] of state.partners) {
    if (isRetired(env.replica, member)) sliceOf(state, 'exchange').partners.delete(member);
    if (state.peers.has(member) || !env.replica.registers.isGone(member)) continue;
    const hasPendingGrant = estateOf(state).outbox.some(({ to }) => to === member);
    if (!hasPendingGrant && waitingGrants.size === 0)
      sliceOf(state, 'exchange').partners.delete(member);
  }
}
