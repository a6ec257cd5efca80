/**
 * Members that keep no spare space, so that they carry none away when they vanish.
 *
 * Such a member also waits for one donor before it asks the next. If it stopped before it had accepted a second grant,
 * that block would stay in the donor's outbox until the member returns or is removed.
 */
import type { Cidr } from '../../address/types.ts';
import type { MemberId } from '../../crypto/types.ts';
import type { Pool } from '../../pool/types.ts';
import { takesRanges } from '../blocks/index.ts';
import {
  answerTimeoutMs,
  expectedMemberCount,
  isEphemeral,
  probeContact,
  stretchInCrowd,
} from '../members/index.ts';
import { minMembersForGuardians } from '../register/index.ts';
import { sliceOf, type Turn } from '../state/index.ts';
import { isChangePending } from '../writes/index.ts';

/** The longest wait for a donor that runs, but neither grants nor refuses. Milliseconds. */
const slowDonorTimeoutMs = 4_000;

/**
 * True if this node requests only the blocks that it needs: it is ephemeral, or it takes ranges. The first three members
 * still take shares, because without guardians no member can reclaim the reserve of one that is off.
 */
export function keepsNoSpare(turn: Turn, pool: Pool): boolean {
  const { state, env } = turn;
  if (isEphemeral(turn)) return true;
  const memberCount = Math.max(env.replica.present.size, expectedMemberCount(state));
  return memberCount > minMembersForGuardians && takesRanges(state, pool);
}

/** True for a peer that opens a block only when its program asks. No guardian can reclaim an open block. */
export function opensOnRequestOnly(turn: Turn, pool: Pool): boolean {
  return turn.state.offline?.chosen !== undefined && keepsNoSpare(turn, pool);
}

/** The first three members that take ranges wait too, or a request by name would bring a block besides their share. */
function asksOneDonor(turn: Turn, pool: Pool): boolean {
  return takesRanges(turn.state, pool) || isEphemeral(turn);
}

/** Notes that this node has asked a donor for space, or for one block. A repeat does not prolong the wait. */
export function expectGrant(turn: Turn, pool: Pool, donor: MemberId, block?: Cidr): void {
  const { expectedGrants } = sliceOf(turn.state, 'exchange');
  const expected = expectedGrants.get(pool.name);
  if (!asksOneDonor(turn, pool) || (expected?.donor === donor && expected.block === block)) return;
  expectedGrants.set(pool.name, { donor, block, sinceMs: turn.env.nowMs });
}

/** Ends the wait for a donor that has refused this request. */
export function noteGrantRefused(
  { state }: Turn,
  pool: string,
  from: MemberId,
  block?: Cidr,
): void {
  const { expectedGrants } = sliceOf(state, 'exchange');
  const expected = expectedGrants.get(pool);
  if (expected?.donor === from && expected.block === block) expectedGrants.delete(pool);
}

/** The request that a donor may still grant. It drops one whose donor is absent or too slow. */
export function pendingRequest(
  turn: Turn,
  pool: string,
): { readonly donor: MemberId; readonly block: Cidr | undefined } | undefined {
  const { state, env } = turn;
  const { expectedGrants } = sliceOf(state, 'exchange');
  const expected = expectedGrants.get(pool);
  if (expected === undefined) return undefined;
  const waitedMs = env.nowMs - expected.sinceMs;
  if (waitedMs < answerTimeoutMs(state, expected.donor, 'grant')) return expected;
  const mayWait = waitedMs < stretchInCrowd(state, slowDonorTimeoutMs);
  if (mayWait && probeContact(turn, expected.donor) !== 'absent') return expected;
  expectedGrants.delete(pool);
  return undefined;
}

/** True while this node must ask no other donor, because a grant may be on its way. */
export function awaitsGrant(turn: Turn, pool: Pool): boolean {
  if (!asksOneDonor(turn, pool)) return false;
  return (
    pendingRequest(turn, pool.name) !== undefined ||
    isChangePending(turn.state, 'accept', ({ record }) => record.body.pool === pool.name)
  );
}
