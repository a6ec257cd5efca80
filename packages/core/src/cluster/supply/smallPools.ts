/**
 * A pool is small if it cannot give every member its usual spare addresses. A node keeps few spares of such a pool, and
 * often has no block of it. Unless a container waits, the node requests only space that other nodes do not need.
 *
 * Example: 51 addresses and 12 members. At the default of 16 free addresses each, three members would open the whole
 * pool.
 */
import type { Pool } from '../../pool/types.ts';
import { countInZones } from '../../pool/zones.ts';
import { capacityOf } from '../blocks/index.ts';
import { isOutOfReserve, opensOnRequestOnly } from '../exchange/index.ts';
import { isDraining } from '../members/index.ts';
import { isOutsideZone, sliceOf, type Turn } from '../state/index.ts';

/** All members together keep at most this share of a small pool open as spares, or one block each. */
const maxSpareShareOfPool = 1 / 4;

/** Decides which pools are small for the number of members that they serve. */
export function updateSmallPools({ state, env }: Turn): void {
  const { present, zones } = env.replica;
  const { small } = sliceOf(state, 'supply');
  const activeMemberCount = present.size - (state.drains?.deleted.size ?? 0);
  for (const pool of state.pools.values()) {
    const memberCount = Math.max(1, pool.zone ? countInZones(pool.zone, zones) : activeMemberCount);
    const { blocks, addresses } = capacityOf(pool);
    const sparePerMember = Math.max(1, Math.floor((addresses * maxSpareShareOfPool) / memberCount));
    const isLowFreeDefault =
      state.explicitTuning.lowFree === undefined && pool.lowFree === undefined;
    if (blocks < memberCount || (isLowFreeDefault && sparePerMember < state.tuning.lowFree))
      small.set(pool.name, sparePerMember);
    else small.delete(pool.name);
  }
}

/**
 * Decides whether this node counts as ready without a block of the pool. In a pool that is small or out of reserve, or
 * while it drains, a node gets a block only for a waiting container. It must then count as ready, because Kubernetes
 * would otherwise start no container on it. A joining node first makes one round of requests for space.
 */
export function updateReadyWithoutBlock(turn: Turn, pool: Pool): void {
  const { state, env } = turn;
  const { onDemand } = sliceOf(state, 'supply');
  if (isOutsideZone(state, pool.name) || isDraining(state) || opensOnRequestOnly(turn, pool))
    return void onDemand.add(pool.name);
  const { round, answers = [] } = state.demands.get(pool.name) ?? {};
  const wasRefused = round === undefined && [...answers.values()].some(({ isDry }) => isDry);
  if (capacityOf(pool).blocks === 0 || isOutOfReserve(state, pool.name, env.nowMs))
    onDemand.add(pool.name);
  else if (!state.small.has(pool.name)) onDemand.delete(pool.name);
  else if (wasRefused || hasOpenBlock(state, pool)) onDemand.add(pool.name);
}

/**
 * True if this node has an open block of the pool. A block that is still opening does not count, because plugins cannot
 * use it yet.
 */
function hasOpenBlock({ blocks }: Turn['state'], { name }: Pool): boolean {
  for (const { pool, phase } of blocks.values()) if (pool === name && phase === 'open') return true;
  return false;
}
