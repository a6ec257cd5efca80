/**
 * The order in which an ADD chooses an address from a pool and its fallbacks. The plugin, both drivers and the library
 * run this code.
 *
 * 1. The address that is kept for the container's sticky name, in any of the pools.
 * 2. A free address of the first pool, then of each fallback.
 * 3. An address that is kept for another name, in the same order of pools.
 *
 * A requested address replaces all three. If a running container already has the sticky name, it keeps that name, and
 * the new container is treated as having none.
 */
import { ok, type Result } from '../../result.ts';
import type { HeldAddress } from '../layout/entry.ts';
import type { PoolRequest } from '../messages/blockRequests.ts';
import { claimAnyAddress, claimRequested, type PoolClaimContext } from './claimInPool.ts';
import {
  confineToBlocks,
  refuseAddressOutsidePins,
  refuseRequestOutsidePins,
} from './pinnedBlocks.ts';
import { type AttachRefusal, refuseInPool } from './refused.ts';
import { claimStickyAddress, nameUsesOtherAddress } from './stickyClaim.ts';
import { undoUnusedClaims } from './undo.ts';

/** A claimed address. */
export interface ChosenAddress {
  readonly held: HeldAddress;
  /** True if another container with the same sticky name is running. This address is then not kept for the name. */
  readonly isNameInUse: boolean;
}

/** The request for a pool, followed by those for its fallback pools. */
export function requestChain(request: PoolRequest): readonly PoolRequest[] {
  return request.fallbacks === undefined ? [request] : [request, ...request.fallbacks];
}

/** Claims one address from a pool or its fallbacks. A refusal names the pool that was tried last. */
export function chooseAddress(
  context: PoolClaimContext,
  first: PoolRequest,
): Result<ChosenAddress, AttachRefusal> {
  const { files, place, attachment, onlyBlocks } = context;
  if (onlyBlocks === undefined) return chooseInAnyBlock(context, first);
  const outcome =
    refuseRequestOutsidePins(requestChain(first), onlyBlocks) ??
    chooseInAnyBlock(context, confineToBlocks(first, onlyBlocks));
  if (!outcome.ok) return outcome;
  const refused = refuseAddressOutsidePins(outcome.value.held, onlyBlocks);
  if (refused !== undefined) undoUnusedClaims(files, place, attachment, [outcome.value.held]);
  return refused ?? outcome;
}

function chooseInAnyBlock(
  context: PoolClaimContext,
  first: PoolRequest,
): Result<ChosenAddress, AttachRefusal> {
  const chain = requestChain(first);
  const [request, other] = chain.filter(({ requested }) => requested !== undefined);
  if (request?.requested !== undefined) {
    const { requested, pool } = request;
    if (other !== undefined) {
      const why = 'a pool and its fallbacks supply only one';
      return refuseInPool(
        pool,
        'taken',
        `addresses of both ${pool.name} and ${other.pool.name} are requested, but ${why}`,
      );
    }
    const isNameInUse = nameUsesOtherAddress(context, chain, requested);
    return toChosenAddress(claimRequested(context, { ...request, requested }), isNameInUse);
  }
  const stickyOutcome = claimStickyAddress(context, chain);
  if (typeof stickyOutcome === 'object') return toChosenAddress(stickyOutcome, false);
  if (chain.length === 1)
    return toChosenAddress(claimAnyAddress(context, first), stickyOutcome === 'second');
  // Try the free addresses of all pools before any that is kept for another name. A single pool needs no extra round,
  // because `claimAnyAddress` already prefers free addresses.
  const freeOnlyRequests = chain.map((each) => ({ ...each, isFreeOnly: true }));
  const enabledPoolRequests = chain.filter(({ pool }) => pool.isDisabled !== true);
  return toChosenAddress(
    claimInFirstFreePool(context, [...freeOnlyRequests, ...enabledPoolRequests]),
    stickyOutcome === 'second',
  );
}

function claimInFirstFreePool(
  context: PoolClaimContext,
  requests: readonly PoolRequest[],
): Result<HeldAddress, AttachRefusal> {
  for (let at = 0; ; at++) {
    const claimed = claimAnyAddress(context, requests[at] as PoolRequest);
    const isFull = !claimed.ok && claimed.error.code === 'no-space';
    if (!isFull || at === requests.length - 1 || context.isPausing?.()) return claimed;
  }
}

function toChosenAddress(
  claimed: Result<HeldAddress, AttachRefusal>,
  isNameInUse: boolean,
): Result<ChosenAddress, AttachRefusal> {
  return claimed.ok ? ok({ held: claimed.value, isNameInUse }) : claimed;
}
