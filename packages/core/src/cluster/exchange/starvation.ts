/**
 * A pool is out of reserve while a node is starved: a container waits there, or the node has no block at all, and a
 * whole round of requests found no reserve. The free addresses are then in open blocks of nodes that do not need them.
 * While this lasts:
 *
 * - a donor closes an empty open block early, and grants it after its addresses' cooldown;
 * - no node opens, requests or grants spare blocks: each goes to a waiting container.
 *
 * Example: three nodes, 128 addresses, 120 containers. Without this, each node tries to keep 16 addresses free, so the
 * last 8 stay with the node that has them, and a container on another node waits forever.
 */
import type { MemberId } from '../../crypto/types.ts';
import type { Pool } from '../../pool/types.ts';
import { hasOpenOrOpeningBlock, withdrawLongestEmptyBlock } from '../blocks/index.ts';
import {
  type NodeState,
  type PoolDemand,
  type ReadOnly,
  sliceOf,
  type Turn,
} from '../state/index.ts';

/**
 * The prefix length that a starved node requests, to signal that a container waits and the previous round found
 * nothing. A donor that does not know this signal makes an ordinary grant. In a pool of single-address IPv6 blocks it
 * has no special meaning.
 */
export const starvedPrefixLength = 128;

/**
 * How long an empty block is protected from being closed early: the runtime of the container that it was opened for may
 * take this long to retry.
 */
export const emptyBlockGraceMs = 30_000;

/** True if the requested length signals that the requester has found no free space elsewhere. See `starvedPrefixLength`. */
export function isStarvedRequest(pool: Pool, length: number): boolean {
  return length > pool.blockLength;
}

/**
 * True if the last round of requests for space urgently needed a block, and at least one donor answered that it has no
 * reserve.
 */
export function foundNoReserve({ pausesAll, answers }: ReadOnly<PoolDemand>): boolean {
  return pausesAll && [...answers.values()].some(({ isDry }) => isDry);
}

/**
 * True if this node still has no open block after several rounds. Example: the first node of a cluster opened all of a
 * small pool. The others need a block too, or they could start no container while their agents are down.
 */
export function lacksBlockAfterRetries({ state }: Turn, pool: Pool, pauseMs: number): boolean {
  return pauseMs >= state.tuning.roundPauseMaxMs / 8 && !hasOpenOrOpeningBlock(state, pool);
}

/**
 * True while the pool is out of reserve, which means that this node or a requester has recently found no reserve at any
 * donor. The state lasts for twice the longest pause between rounds of requests.
 */
export function isOutOfReserve(state: NodeState, pool: string, nowMs: number): boolean {
  return nowMs < (state.scarceUntilMs.get(pool) ?? Number.NEGATIVE_INFINITY);
}

/** Marks the pool as out of reserve, because this node or a requester has found no reserve at any donor. */
export function markOutOfReserve({ state, env }: Turn, pool: string): void {
  const untilMs = env.nowMs + 2 * state.tuning.roundPauseMaxMs;
  sliceOf(state, 'exchange').scarceUntilMs.set(pool, untilMs);
}

/**
 * Closes an empty block for a member that has found no free space. A member that recently sent a `survey` is skipped,
 * because it will request the one block that it needs. Other donors would close theirs for nothing.
 */
export function freeBlockForStarvedMember(turn: Turn, pool: string, member: MemberId): void {
  const { state, env } = turn;
  const { surveyedAtMs = Number.NEGATIVE_INFINITY } = state.partners.get(member) ?? {};
  markOutOfReserve(turn, pool);
  if (env.nowMs - surveyedAtMs >= 2 * state.tuning.roundPauseMaxMs)
    withdrawLongestEmptyBlock(turn, pool, emptyBlockGraceMs);
}
