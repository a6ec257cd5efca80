/** Per-member state for the members that this node grants space to or accepts space from. */

import type { MemberId } from '../../crypto/types.ts';
import { isRetired } from '../../replica/checkpoints.ts';
import { meet } from '../members/index.ts';
import { estateOf, type Partner, sliceOf, type Turn } from '../state/index.ts';

/** The state for a member, created on first use with a full token bucket. */
export function partnerOf(turn: Turn, member: MemberId): Partner {
  const { state, env } = turn;
  const { partners } = sliceOf(state, 'exchange');
  const known = partners.get(member);
  if (known !== undefined) return known;
  meet(turn, member);
  const partner: Partner = {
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
export function dropPastPartners({ state, env }: Turn): void {
  for (const member of state.waitingFrom)
    if (isRetired(env.replica, member)) sliceOf(state, 'exchange').waitingFrom.delete(member);
  for (const [member, { waitingGrants }] of state.partners) {
    if (isRetired(env.replica, member)) sliceOf(state, 'exchange').partners.delete(member);
    if (state.peers.has(member) || !env.replica.registers.isGone(member)) continue;
    const isOwed = estateOf(state).outbox.some(({ to }) => to === member);
    if (!isOwed && waitingGrants.size === 0) sliceOf(state, 'exchange').partners.delete(member);
  }
}
