/**
 * Claims one address in one pool: the container's previous one, any free one, or the requested one. While none is free,
 * the caller may wait for a block. After that, an address in cooldown is used, starting with the one that was released
 * first, and then the previous address of another container.
 */

import { formatAddress } from '../../address/index.ts';
import type { Address, Prefix } from '../../address/types.ts';
import { blockOf, explainReserved, reservedReason } from '../../book/index.ts';
import { ok, type Result } from '../../result.ts';
import { blockState } from '../layout/blockMarkers.ts';
import { endCooldown, restLeft } from '../layout/cooldown.ts';
import type { HeldAddress } from '../layout/entry.ts';
import { blockPath } from '../layout/paths.ts';
import type { OpenPool } from '../layout/poolFile.ts';
import { forgetHolder, hasPreviousHolder, probeNetwork } from '../layout/previous.ts';
import type { PoolRequest } from '../messages/blockRequests.ts';
import { type NameLookup, readStickyNames } from '../messages/namesFile.ts';
import { type ClaimContext, claimFirstFreeCandidate } from './claim.ts';
import { claimByHandover } from './handover.ts';
import { claimPreviousAddress, sortForReuse } from './previous.ts';
import { type AttachRefusal, refusalOf, refuseInPool, refuseIo, type Shortage } from './refused.ts';
import { searchCandidateBatches, writeCursor } from './search.ts';
import { clusterStickyLeftMs, keptLeft } from './stickyLinks.ts';
import { restrictedPoolRefusal } from './whyNoSpace.ts';
import {
  addressInUseMessage,
  blockSource,
  isBlockClosing,
  whyBlockNotOpen,
} from './whyUnavailable.ts';

/** How long an ADD waits for a new block by default, in milliseconds. */
export const defaultWaitMs: number = 5_000;

/** The dependencies and options for claiming an address in a pool. */
export interface PoolClaimContext extends ClaimContext {
  /** Wall clock in milliseconds since the epoch. Used only for cooldowns and sticky addresses. */
  readonly wallMs: () => number;
  /**
   * Called when no address is available. Waits briefly and returns true to search again. If it returns false, the ADD
   * takes the address that has been in cooldown longest, or fails if there is none.
   */
  readonly waitForSpace: (wish: PoolRequest, shortage: Shortage) => boolean;
  /** Reads the pool again after a wait, because its exclusions may have changed. Default: the pool is unchanged. */
  readonly poolNow?: (pool: OpenPool) => OpenPool;
  /** False: fail instead of allocating an address that is kept cluster-wide for another name. Default: true. */
  readonly takesFollowed?: boolean;
  /** The hash of the container's sticky name: see `nameKey`. */
  readonly nameKey?: string;
  /** The hash of the name by which the container gets its previous address. */
  readonly previousKey?: string | undefined;
  /** The only blocks from which the ADD may allocate. Default: all open blocks. */
  readonly onlyBlocks?: readonly Prefix[] | undefined;
  /** True for the pod of a VM. A migrating VM keeps its address, so its second pod must not get a different one. */
  readonly isVm?: boolean;
  /** False if the agent's list of names may be out of date. Default: true. */
  readonly isAgentRunning?: () => boolean;
  /**
   * True if `waitForSpace` returned false only because the caller will sleep and then repeat the whole ADD. This
   * attempt must then not fall back to another address.
   */
  readonly isPausing?: () => boolean;
}

/** An unallocated address that is in cooldown, kept for a name, or another container's previous address. */
interface ReuseCandidate {
  readonly address: Address;
  readonly leftMs: number;
  readonly isSticky: boolean;
  readonly isPrevious: boolean;
}

const shortageWithoutCooldowns: Shortage = { resting: 0, leftMs: 0 };

/**
 * Claims the container's previous address in one pool, or else any free one. If waiting yields none, claims an address
 * in cooldown, another container's previous address or, as a last resort, one that is kept for another name.
 */
export function claimAnyAddress(
  context: PoolClaimContext,
  first: PoolRequest,
): Result<HeldAddress, AttachRefusal> {
  for (let request = first; ; request = refreshPool(context, request)) {
    const { pool } = request;
    const names = readStickyNames(context.files, context.place, pool);
    // A pool whose addresses follow names between nodes has its own record of who had them.
    const previous = names === undefined ? claimPreviousAddress(context, request) : undefined;
    if (previous === 'waited') continue;
    if (previous !== undefined) return previous;
    const outcomeOrReusable = claimFreeOrListReusable(context, request, names);
    if ('ok' in outcomeOrReusable) return outcomeOrReusable;
    const refusal = restrictedPoolRefusal(pool, false);
    if (refusal !== undefined) return refusal;
    const inCooldown = outcomeOrReusable.filter(({ isSticky }) => !isSticky);
    // Do not count kept addresses if they follow names between nodes. The agent then decides when to reuse one, and
    // picks the oldest in the cluster.
    const stickyCount = names === undefined ? outcomeOrReusable.length - inCooldown.length : 0;
    const preferenceField = inCooldown[0]?.isPrevious && { isPreference: true };
    const cooldownShortage = {
      resting: inCooldown.length,
      leftMs: inCooldown[0]?.leftMs ?? 0,
      ...preferenceField,
    };
    const shortage =
      stickyCount > 0 ? { ...cooldownShortage, kept: stickyCount } : cooldownShortage;
    if (context.waitForSpace(request, shortage)) continue;
    const mayTakeSticky =
      !request.isFreeOnly && (names === undefined || context.takesFollowed !== false);
    const reuseCandidates =
      inCooldown.length > 0 || !mayTakeSticky ? inCooldown : outcomeOrReusable;
    if (reuseCandidates.length > 0 && !context.isPausing?.()) {
      const reused = claimReusable(context, pool, reuseCandidates);
      if (reused !== undefined) return reused;
      // Concurrent ADDs claimed all remaining candidates first, so wait for space again.
      if (context.waitForSpace(request, shortageWithoutCooldowns)) continue;
    }
    const message = `no free address in pool ${pool.name} on this host`;
    return refuseInPool(pool, 'no-space', message, shortage);
  }
}

function refreshPool<W extends PoolRequest>({ poolNow }: PoolClaimContext, request: W): W {
  return poolNow === undefined ? request : { ...request, pool: poolNow(request.pool) };
}

/**
 * Claims a free address. If there is none, returns those in cooldown, oldest first, then the previous addresses of other
 * containers, and then those that are kept for other names.
 */
function claimFreeOrListReusable(
  context: PoolClaimContext,
  { pool, excluded }: PoolRequest,
  names: NameLookup | undefined,
): Result<HeldAddress, AttachRefusal> | readonly ReuseCandidate[] {
  const { files, place } = context;
  const reuseChecker = createReuseChecker(context, pool, names);
  const batches = searchCandidateBatches({ files, place, pool, excluded });
  for (let next = batches.next(); ; next = batches.next()) {
    if (next.done === true) {
      const error = next.value;
      return error === undefined ? reuseChecker.all() : refuseIo(error, `read pool ${pool.name}`);
    }
    const { block, candidates } = next.value;
    const from = candidates.findIndex((address) => !reuseChecker.check(address));
    if (from < 0) continue;
    const untried = candidates.slice(from);
    const outcome = claimFirstFreeCandidate(context, pool.name, block, untried, reuseChecker.check);
    if (outcome.kind === 'held') {
      writeCursor(files, place, pool.name, outcome.held.address);
      return ok(outcome.held);
    }
    const refused = refusalOf(outcome);
    if (refused !== undefined) return refused;
  }
}

/**
 * Creates a test for addresses that should not be reused yet. `check` is true for a `ReuseCandidate` address, and caches its
 * result. `all` lists those found, in the order of reuse.
 */
function createReuseChecker(
  context: PoolClaimContext,
  pool: OpenPool,
  names: NameLookup | undefined,
): {
  readonly check: (address: Address) => boolean;
  readonly all: () => readonly ReuseCandidate[];
} {
  const { files, place, attachment, wallMs, nameKey } = context;
  const seen = new Map<bigint, ReuseCandidate>();
  const classify = (address: Address): ReuseCandidate => {
    const nowMs = wallMs();
    const stickyLeftMs =
      names === undefined
        ? keptLeft(files, place, pool, address, nowMs, nameKey)
        : clusterStickyLeftMs(context, pool, address, names);
    const cooldownMs = restLeft(files, place, pool, address, nowMs, attachment);
    const isSticky = stickyLeftMs > 0;
    const isPrevious =
      !isSticky && names === undefined && hasPreviousHolder(files, place, pool.name, address);
    return { address, leftMs: Math.max(stickyLeftMs, cooldownMs), isSticky, isPrevious };
  };
  const check = (address: Address): boolean => {
    const known = seen.get(address.value) ?? classify(address);
    seen.set(address.value, known);
    return known.leftMs > 0 || known.isPrevious;
  };
  const listCandidates = (): readonly ReuseCandidate[] => {
    const found = [...seen.values()].sort((a, b) => a.leftMs - b.leftMs);
    const previous = found.filter(({ isPrevious }) => isPrevious);
    return [
      ...found.filter(({ leftMs, isSticky, isPrevious }) => leftMs > 0 && !isSticky && !isPrevious),
      ...sortForReuse(context, pool.name, previous),
      ...found.filter(({ isSticky }) => isSticky),
    ];
  };
  return { check, all: listCandidates };
}

/** Claims the first of these addresses that is still unallocated. Returns undefined if none is. */
function claimReusable(
  context: PoolClaimContext,
  pool: OpenPool,
  candidates: readonly ReuseCandidate[],
): Result<HeldAddress, AttachRefusal> | undefined {
  for (const { address } of candidates) {
    const outcome = claimFirstFreeCandidate(
      context,
      pool.name,
      blockOf(pool, address),
      [address],
      () => false,
    );
    if (outcome.kind === 'held') return ok(clearReuseHints(context, pool, outcome.held));
    const refused = refusalOf(outcome);
    if (refused !== undefined) return refused;
  }
  return undefined;
}

/**
 * Forgets who had a claimed address. Also removes its cooldown marker, which would make the address look free, except in
 * a sticky pool, where the marker also determines how long the address is kept. There, `attach` removes the marker once
 * the ADD has all its addresses.
 */
function clearReuseHints(
  { files, place, attachment }: PoolClaimContext,
  pool: OpenPool,
  held: HeldAddress,
): HeldAddress {
  if (attachment.network !== probeNetwork) forgetHolder(files, place, held.pool, held.address);
  if (!pool.stickyMs) endCooldown(files, place, held.pool, held.address);
  return held;
}

/** Claims a requested address, even during its cooldown. Waits for its block if the agent may be able to open it. */
export function claimRequested(
  context: PoolClaimContext,
  first: PoolRequest & { readonly requested: Address },
): Result<HeldAddress, AttachRefusal> {
  const { files, place } = context;
  const { requested } = first;
  const block = blockOf(first.pool, requested);
  for (let request = first; ; request = refreshPool(context, request)) {
    const { pool } = request;
    const refusal = restrictedPoolRefusal(pool, true);
    if (refusal !== undefined) return refusal;
    const reason = reservedReason(pool, block, requested);
    if (reason !== undefined) {
      const why = explainReserved(pool, block, reason);
      return refuseInPool(pool, 'taken', `${formatAddress(requested)} cannot be allocated: ${why}`);
    }
    const state = blockState(files, place, pool.name, block);
    const stat = files.lstat(blockPath(place, pool.name, 'blocks', block));
    const isOpen = typeof stat !== 'string' && stat.kind === 'directory';
    if (isOpen) {
      const outcome = claimFirstFreeCandidate(context, pool.name, block, [requested], () => false);
      if (outcome.kind === 'held') return ok(clearReuseHints(context, pool, outcome.held));
      const refused = refusalOf(outcome);
      if (refused !== undefined) return refused;
      if (outcome.kind === 'taken')
        return refuseInPool(pool, 'taken', addressInUseMessage(files, place, pool, requested));
    }
    const handedOver = isOpen ? undefined : claimByHandover(context, pool, requested);
    if (handedOver !== undefined) return handedOver;
    const source = isOpen ? undefined : blockSource(files, place, pool, requested);
    const mayArrive =
      source !== undefined || (!isOpen && isBlockClosing(files, place, pool, requested));
    if (mayArrive && context.waitForSpace(request, shortageWithoutCooldowns)) continue;
    // Try again if the agent opened or closed the block between the checks above.
    const stateNow = blockState(files, place, pool.name, block);
    if (!mayArrive && typeof stateNow === 'string' && stateNow !== state) continue;
    // Report `no-space`, which invites a retry, if this node owns the block and so may open it soon.
    const code = source === 'own' ? 'no-space' : 'not-here';
    return refuseInPool(pool, code, whyBlockNotOpen(files, place, pool, requested));
  }
}
