/**
 * Gives a container its previous address back, and orders the previous addresses of others for reuse. Unlike a sticky
 * address, this is a preference of one node: it takes no block from another node, and never makes an ADD fail.
 */
import { contains, overlaps, sizeOf } from '../../address/index.ts';
import type { Address } from '../../address/types.ts';
import { isWithheld } from '../../book/candidates.ts';
import { blockOf, reservedReason } from '../../book/index.ts';
import { ok, type Result } from '../../result.ts';
import { namesIn } from '../layout/access.ts';
import { endCooldown } from '../layout/cooldown.ts';
import type { HeldAddress } from '../layout/entry.ts';
import { addressName, areaPath, type RunPlace } from '../layout/paths.ts';
import {
  probeNetwork,
  readPreviousAddress,
  readReuseOrder,
  rememberHolder,
} from '../layout/previous.ts';
import type { PoolRequest } from '../messages/blockRequests.ts';
import type { Files } from '../types.ts';
import { type ClaimContext, claimFirstFreeCandidate } from './claim.ts';
import { type AttachRefusal, refusalOf, refuseInPool, type Shortage } from './refused.ts';
import { blockSource } from './whyUnavailable.ts';

/** The part of an ADD's `PoolClaimContext` that this module needs. */
interface PreviousAddressContext extends ClaimContext {
  readonly previousKey?: string | undefined;
  readonly waitForSpace: (request: PoolRequest, shortage: Shortage) => boolean;
  readonly isPausing?: () => boolean;
}

/**
 * Claims the container's previous address in a pool. Returns undefined if it has none that it can get, and `waited`
 * after a wait for the address's block. The caller must then try again.
 */
export function claimPreviousAddress(
  context: PreviousAddressContext,
  request: PoolRequest,
): Result<HeldAddress, AttachRefusal> | 'waited' | undefined {
  const { files, place, previousKey } = context;
  const { pool, excluded } = request;
  if (previousKey === undefined) return undefined;
  const address = readPreviousAddress(files, place, pool.name, previousKey);
  if (address === undefined || !contains(pool.prefix, address)) return undefined;
  const block = blockOf(pool, address);
  if (isWithheld(pool, address) || reservedReason(pool, block, address, excluded)) return undefined;
  const outcome = claimFirstFreeCandidate(context, pool.name, block, [address], () => false);
  if (outcome.kind === 'held') {
    if (!pool.stickyMs) endCooldown(files, place, pool.name, address);
    return ok(outcome.held);
  }
  if (outcome.kind !== 'withdrawn') return refusalOf(outcome);
  // A host keeps every range that it opens, so a mere preference must not reopen one that the host has given up.
  const isRange = pool.subnet === 'block' && sizeOf(block) > 1n;
  if (isRange || blockSource(files, place, pool, address) !== 'own') return undefined;
  // While no block is open, as after a boot, the caller waits for any block. The short wait for this one begins then.
  if (namesIn(files, areaPath(place, pool.name, 'blocks')).length === 0) return undefined;
  const shortage = { resting: 0, leftMs: 0, isPreference: true };
  if (context.waitForSpace({ ...request, requested: address }, shortage)) return 'waited';
  if (!context.isPausing?.()) return undefined;
  return refuseInPool(pool, 'no-space', 'its previous address is not open yet');
}

/** Remembers the address of a successful ADD for the container's next start. */
export function rememberAddress(
  context: PreviousAddressContext,
  { pool, address }: HeldAddress,
): void {
  const { files, place, previousKey } = context;
  if (previousKey === undefined || context.attachment.network === probeNetwork) return;
  // Keep a link that is right, because it may have further keys of this container.
  if (readPreviousAddress(files, place, pool, previousKey)?.value === address.value) return;
  rememberHolder(files, place, pool, address, [previousKey]);
}

/** True if the node has reserve, and the request may use most of the pool. A new block will then probably serve it. */
export function isNewBlockLikelyToServe(
  files: Files,
  place: RunPlace,
  { pool, excluded }: PoolRequest,
): boolean {
  const excludedCount = [...(pool.excluded ?? []), ...excluded]
    .filter((prefix) => overlaps(prefix, pool.prefix))
    .reduce((sum, prefix) => sum + sizeOf(prefix), 0n);
  if (pool.ranges !== undefined || 2n * excludedCount >= sizeOf(pool.prefix)) return false;
  return readReuseOrder(files, place, pool.name).hasReserve;
}

/**
 * Sorts remembered addresses for reuse by other containers: in the agent's order, then those that it has not listed yet
 * or that are in cooldown, and last those that were in use before this boot.
 */
export function sortForReuse<T extends { readonly address: Address; readonly leftMs: number }>(
  { files, place }: PreviousAddressContext,
  pool: string,
  remembered: readonly T[],
): readonly T[] {
  if (remembered.length < 2) return remembered;
  const { released, beforeBoot } = readReuseOrder(files, place, pool);
  const defaultRank = released.length;
  const ranks = new Map([...released, '', ...beforeBoot].map((name, rank) => [name, rank]));
  const ranked = remembered.map((each) => {
    const rank = ranks.get(addressName(each.address)) ?? defaultRank;
    return { each, rank: each.leftMs > 0 ? defaultRank : rank };
  });
  ranked.sort((a, b) => a.rank - b.rank || a.each.leftMs - b.each.leftMs);
  return ranked.map(({ each }) => each);
}
