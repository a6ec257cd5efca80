/**
 * Space is scarce in a pool while a container waits somewhere, or a node has no block at all, and a whole round of requests found no reserve. What is free then lies
 * in open blocks of nodes that do not need it. Until it is over
 *
 * - who is asked closes an open block that is empty, before its time, and gives it once its addresses have rested;
 * - nobody opens, takes or gives blocks to have some at hand: each goes to a container that waits.
 *
 * Example: three nodes, 128 addresses, 120 containers. Each node would keep 16 addresses free, so the 8 that are left belong to whom
 * they were given last, and a container on another node waits for ever.
 */
import type { MemberId } from '../../crypto/types.ts';
import type { Pool } from '../../pool/types.ts';
import { hasOpen, shutEmptiest } from '../blocks/index.ts';
import { type Demand, type NodeState, type ReadOnly, sliceOf, type Turn } from '../state/index.ts';

/**
 * Asked for in place of a block's length: a container waits for one address, and the round before found none. A member that knows
 * nothing of this meaning gives what it gives to everybody. In a pool whose blocks are single IPv6 addresses it means nothing more.
 */
export const oneAddress = 128;

/** A block was opened for a container whose runtime may try again only after so long. */
export const graceMs = 30_000;

/** True for a request of somebody whose container waits while nobody has any reserve. */
export function isHungry(pool: Pool, length: number): boolean {
  return length > pool.blockLength;
}

/** The last round was for a block that was needed, and somebody in it had nothing to give. */
export function foundNothing({ pausesAll, answers }: ReadOnly<Demand>): boolean {
  return pausesAll && [...answers.values()].some(({ isDry }) => isDry);
}

/**
 * True for a node that has got no block for some rounds. Example: the first node of a cluster opened all of a small pool. The others could
 * start no container while their agents are down.
 */
export function isLeftOut({ state }: Turn, pool: Pool, pauseMs: number): boolean {
  return pauseMs >= state.tuning.roundPauseMaxMs / 8 && !hasOpen(state, pool);
}

/** True until nobody has asked so for twice the longest pause between two rounds. */
export function isScarce(state: NodeState, pool: string, nowMs: number): boolean {
  return nowMs < (state.scarceUntilMs.get(pool) ?? Number.NEGATIVE_INFINITY);
}

/** Somebody is hungry: here, or at whoever asks. */
export function noteScarce({ state, env }: Turn, pool: string): void {
  const untilMs = env.nowMs + 2 * state.tuning.roundPauseMaxMs;
  sliceOf(state, 'exchange').scarceUntilMs.set(pool, untilMs);
}

/**
 * Closes an empty block for a starved member, unless it sends surveys: then it names the one block that it needs, and every other
 * donor would close one for nothing.
 */
export function makeRoom(turn: Turn, pool: string, member: MemberId): void {
  const { state, env } = turn;
  const { surveyedAtMs = Number.NEGATIVE_INFINITY } = state.partners.get(member) ?? {};
  noteScarce(turn, pool);
  if (env.nowMs - surveyedAtMs >= 2 * state.tuning.roundPauseMaxMs)
    shutEmptiest(turn, pool, graceMs);
}
