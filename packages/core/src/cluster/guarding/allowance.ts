/**
 * How often the register of one owner may come to this store anew. Each time may leave a row here for ever, of up to a megabyte, and
 * an owner that lies changes its guardians as often as it likes.
 */
import type { MemberId } from '../../crypto/types.ts';
import { sliceOf, type Turn } from '../state/index.ts';

/** Changes of guardians that may come at once; after that one in each reclaim delay. */
export const mostBegun = 32;

/** Counts one more that begins. False when there were too many: then the owner asks again later. */
export function takeAllowance(
  { state, env }: Pick<Turn, 'state' | 'env'>,
  owner: MemberId,
): boolean {
  const { begun } = sliceOf(state, 'guarding');
  const { left = mostBegun, atMs = env.nowMs } = begun.get(owner) ?? {};
  const now = Math.min(mostBegun, left + (env.nowMs - atMs) / state.tuning.reclaimMs);
  if (now < 1) return false;
  begun.set(owner, { left: now - 1, atMs: env.nowMs });
  return true;
}

/** The share of an epoch's cost that is refunded when its row is deleted. The remainder limits how many proofs an owner can cause. */
const refund = 7 / 8;

/** The row of an epoch was deleted. Without the refund, an owner in a cluster with much churn could not replace its guardians. */
export function refundAllowance({ state }: Pick<Turn, 'state'>, owner: MemberId): void {
  const { begun } = sliceOf(state, 'guarding');
  const count = begun.get(owner);
  if (count !== undefined) begun.set(owner, { ...count, left: count.left + refund });
}

/** Drops the counts of owners that have their whole allowance again. */
export function dropRefilled({ state, env }: Pick<Turn, 'state' | 'env'>): void {
  for (const [owner, { left, atMs }] of state.begun) {
    const isWhole = env.nowMs - atMs >= (mostBegun - left) * state.tuning.reclaimMs;
    if (isWhole) sliceOf(state, 'guarding').begun.delete(owner);
  }
}
