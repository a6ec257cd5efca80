/**
 * Keeps a waiting `forget` from removing a member that has started since the order. The operator confirmed that the
 * machine was off at that time, which says nothing about a later start.
 *
 * Each completed start writes its boot nonce to the member's register. This node therefore notes the nonces that it knows
 * when it gets the order, and refuses the order if it reads another one.
 */

import type { MemberId } from '../../crypto/types.ts';
import type { Estate } from '../../estate/index.ts';
import { currentAcceptor } from '../guarding/index.ts';
import { sliceOf, type Turn } from '../state/index.ts';
import { type ForgetRefusal, forgetRefusal } from './forgetProblems.ts';

/**
 * A read that ends within this many milliseconds shows the register as it was when the read began. This node may have
 * missed the member's last start, and a machine does not boot, start containers and stop again in that time.
 */
export const promptReadMs = 2_000;

/** Notes which starts of the member precede the order that this node has just got. */
export function noteKnownStarts(turn: Turn, member: MemberId): void {
  const { state, env } = turn;
  const { knownStarts } = sliceOf(state, 'recovery');
  const lastRead = knownStarts.get(member)?.lastRead;
  const stored = currentAcceptor(turn, member)?.record.accepted?.cell.value.bootNonce;
  const nonces = [stored ?? state.peers.get(member)?.bootNonce, lastRead];
  knownStarts.set(member, { orderedAtMs: env.nowMs, nonces, lastRead });
}

/** Checks a value that was read for a `forget`. Returns the refusal if it shows a start that the order does not cover. */
export function laterStartRefusal({ state, env }: Turn, estate: Estate): ForgetRefusal | undefined {
  const { member, bootNonce, sealed } = estate;
  const known = sliceOf(state, 'recovery').knownStarts.get(member);
  if (known === undefined || sealed) return undefined;
  known.lastRead = bootNonce;
  if (known.nonces.includes(bootNonce)) return undefined;
  if (env.nowMs - known.orderedAtMs >= promptReadMs) return forgetRefusal('restarted', { member });
  known.nonces = [bootNonce];
  return undefined;
}
