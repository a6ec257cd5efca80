/** How much of a pool one member may own: a stolen one that asks for ever leaves something for the others. */
import { bitsOf, prefixOf } from '../../address/index.ts';
import type { Cidr } from '../../address/types.ts';
import type { MemberId } from '../../crypto/types.ts';
import type { Pool } from '../../pool/types.ts';
import { capacityOf, sizeIn, usableShares } from '../blocks/index.ts';
import type { NodeState, Turn } from '../state/index.ts';

/** One node can run containers on all addresses of a pool up to this size. */
const oneNodePool = 1024;

/** True if the quota does not stop a waiting container: it is the default, and one node could fill the pool. */
export function isQuotaWaived(state: NodeState, pool: Pool): boolean {
  return hasDefaultQuota(state, pool) && capacityOf(pool).addresses <= oneNodePool;
}

function hasDefaultQuota(state: NodeState, pool: Pool): boolean {
  return pool.quota === undefined && state.said.quota === undefined;
}

/** True if a member may have the block of a requested address. Only a quota that was set applies, and only to blocks that count towards it. */
export function mayHaveRequested(turn: Turn, member: MemberId, pool: Pool, block: Cidr): boolean {
  if (hasDefaultQuota(turn.state, pool)) return true;
  if (sizeIn(prefixOf(block), capacityOf(pool).usable) === 0n) return true;
  return withinQuota(turn, member, pool, pool.blockLength) !== undefined;
}

/**
 * The prefix length of the largest piece, at most as large as was asked for, with which `member` stays within its share;
 * undefined where it has that share. Who lacks less than a block of it gets a block. As this node's view has it, and
 * counting usable blocks only. `isWaiting`: a container waits, which the default quota does not prevent in a pool that one node could fill.
 */
export function withinQuota(
  { state, env }: Turn,
  member: MemberId,
  pool: Pool,
  length: number,
  isWaiting = false,
): number | undefined {
  const quota = pool.quota === undefined ? state.tuning.quota : pool.quota / 100;
  if (quota >= 1) return length;
  const { blocks } = capacityOf(pool);
  if (blocks === 0 || (isWaiting && isQuotaWaived(state, pool))) return length;
  const bits = bitsOf(prefixOf(pool.prefix).family);
  const owned = Number(usableShares(env.replica.view, pool).get(member) ?? 0n);
  const left = blocks * 2 ** (bits - pool.blockLength) * quota - owned;
  if (left <= 0) return undefined;
  const most = bits - Math.floor(Math.log2(left));
  return Math.min(pool.blockLength, Math.max(length, most));
}
