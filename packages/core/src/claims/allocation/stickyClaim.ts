/**
 * Finds and claims the sticky address of a name. In a pool whose addresses follow names between nodes, the ADD requests
 * the address's block and waits. If the block does not arrive, the ADD fails instead of taking another address.
 *
 * Links in `kept/` override the agent's list if they are newer, so names keep their addresses on this node while the
 * agent is down.
 */
import { contains, formatAddress } from '../../address/index.ts';
import type { Address } from '../../address/types.ts';
import { isWithheld } from '../../book/candidates.ts';
import { blockOf, reservedReason } from '../../book/index.ts';
import { ok, type Result } from '../../result.ts';
import { readAnsweredMarker } from '../layout/addOutcome.ts';
import { blockState } from '../layout/blockMarkers.ts';
import type { HeldAddress } from '../layout/entry.ts';
import { holderAt } from '../layout/list.ts';
import { cooldownPath, type RunPlace, stickyPath, wantedPath } from '../layout/paths.ts';
import type { OpenPool } from '../layout/poolFile.ts';
import type { PoolRequest } from '../messages/blockRequests.ts';
import { type NameLookup, readStickyNames, type StickyNameLine } from '../messages/namesFile.ts';
import { findOwnerLine } from '../messages/owners.ts';
import type { Files } from '../types.ts';
import { claimFirstFreeCandidate } from './claim.ts';
import type { PoolClaimContext } from './claimInPool.ts';
import { claimByHandover, handoverAdvice } from './handover.ts';
import { type AttachRefusal, type Refused, refusalOf } from './refused.ts';
import {
  bindingLeftMs,
  isNewerThanNameList,
  readStickyAddress,
  readStickyKey,
} from './stickyLinks.ts';
import { obstacleText, takenBy } from './whyUnavailable.ts';

/** The address that a sticky name has in one pool. */
interface StickyAddress {
  readonly request: PoolRequest;
  readonly line: StickyNameLine;
  /** True if the pool's sticky addresses move between nodes with their names. */
  readonly isClusterWide: boolean;
  readonly isOpen: boolean;
  /**
   * Says whether a container with this sticky name uses the address on this node or on another. Undefined if none does.
   */
  readonly usedOn: 'here' | 'elsewhere' | undefined;
}

/**
 * Claims the address that the sticky name last had in any of these pools. Returns undefined if the name has no address
 * that this network may use, and `second` if a running container of the same name uses it.
 */
export function claimStickyAddress(
  context: PoolClaimContext,
  first: readonly PoolRequest[],
): Result<HeldAddress, AttachRefusal> | 'second' | undefined {
  const { poolNow = (pool) => pool } = context;
  for (
    let chain = first;
    ;
    chain = chain.map((request) => ({ ...request, pool: poolNow(request.pool) }))
  ) {
    const sticky = findLatestSticky(context, chain);
    if (!sticky) return undefined;
    const { request, line, isClusterWide, usedOn } = sticky;
    const claimed = claimStickyLocally(context, sticky);
    if (claimed) return claimed;
    if (!isClusterWide) return usedOn && 'second';
    const mayUseAnother = usedOn !== undefined && !context.isVm;
    if (mayUseAnother && usedOn === 'here') return 'second';
    // Trust the record that a container on another node uses the address only while this node's agent runs. Without
    // the agent, this node would not learn that the container has ended.
    const isInUse = mayUseAnother && context.isAgentRunning?.() !== false;
    const shortage = { resting: 0, leftMs: 0, isInUse };
    const isMoving = isInUse || line.state === 'released';
    if (context.waitForSpace({ ...request, requested: line.address, isMoving }, shortage)) continue;
    return isInUse && !context.isPausing?.() ? 'second' : refuseSticky(context, request.pool, line);
  }
}

/** Looks up the sticky name's own address in these pools, without claiming it or waiting for it. */
export function stickyAddressOf(
  context: PoolClaimContext,
  chain: readonly PoolRequest[],
): Address | undefined {
  return findLatestSticky(context, chain)?.line.address;
}

/** True if a running container has this ADD's sticky name, and uses an address other than `address`. */
export function nameUsesOtherAddress(
  context: PoolClaimContext,
  chain: readonly PoolRequest[],
  address: Address,
): boolean {
  const sticky = findLatestSticky(context, chain);
  return sticky?.usedOn !== undefined && sticky.line.address.value !== address.value;
}

function claimStickyLocally(
  context: PoolClaimContext,
  sticky: StickyAddress,
): Result<HeldAddress, AttachRefusal> | undefined {
  const {
    request: { pool },
    line: { address },
  } = sticky;
  if (!sticky.isOpen)
    return sticky.usedOn === 'here' ? undefined : claimByHandover(context, pool, address);
  if (!isStickyAddressAllowed(sticky)) return undefined;
  const outcome = claimFirstFreeCandidate(
    context,
    pool.name,
    blockOf(pool, address),
    [address],
    () => false,
  );
  return outcome.kind === 'held' ? ok(outcome.held) : refusalOf(outcome);
}

function isStickyAddressAllowed({
  request: { pool, excluded },
  line: { address },
}: StickyAddress): boolean {
  if (isWithheld(pool, address)) return false;
  return reservedReason(pool, blockOf(pool, address), address, excluded) === undefined;
}

/**
 * Finds the address that the ADD's sticky name used most recently in these pools. A name can have addresses in several
 * pools, if one of its containers started while the first pool was unusable.
 */
function findLatestSticky(
  context: PoolClaimContext,
  chain: readonly PoolRequest[],
): StickyAddress | undefined {
  let latest: StickyAddress | undefined;
  for (const request of chain) {
    const sticky = findStickyInPool(context, request);
    if (!sticky) continue;
    // A VM keeps its address while its node is unreachable or forgotten, even if the pool would no longer allocate it.
    const mayVmRun =
      context.isVm === true && sticky.line.untilMs === 0 && sticky.line.state !== 'released';
    if (
      sticky.usedOn === undefined &&
      !mayVmRun &&
      !(isStickyAddressAllowed(sticky) && (sticky.isClusterWide || sticky.isOpen))
    )
      continue;
    if (!latest || releasedAtMs(sticky) > releasedAtMs(latest)) latest = sticky;
  }
  return latest;
}

function releasedAtMs({ request, line: { untilMs } }: StickyAddress): number {
  return untilMs === 0 ? Number.POSITIVE_INFINITY : untilMs - (request.pool.stickyMs ?? 0);
}

function findStickyInPool(
  context: PoolClaimContext,
  request: PoolRequest,
): StickyAddress | undefined {
  const { files, place, nameKey: key } = context;
  const { pool } = request;
  if (key === undefined || !pool.stickyMs) return undefined;
  const names = readStickyNames(files, place, pool);
  const stickyBinding = readLocalBinding(context, pool, key, names) ?? names?.findByKey(key);
  if (!stickyBinding || !contains(pool.prefix, stickyBinding.address)) return undefined;
  const { address } = stickyBinding;
  const block = blockOf(pool, address);
  const isOpen = blockState(files, place, pool.name, block) === 'open';
  const sticky = { request, line: stickyBinding, isClusterWide: names !== undefined, isOpen };
  const holder = holderAt(files, place, { pool: pool.name, block, address });
  if (!holder) {
    if (bindingLeftMs(stickyBinding, pool, context.wallMs()) === 0) return undefined;
    return { ...sticky, usedOn: stickyBinding.state === 'used' ? 'elsewhere' : undefined };
  }
  // Check that the address still belongs to this name. Another container may have got it since the agent wrote its list
  // of sticky names.
  const isAnswered = readAnsweredMarker(files, place, holder.attachment) !== undefined;
  if (isAnswered && readStickyKey(files, place, pool.name, address) !== key) return undefined;
  return { ...sticky, line: { ...stickyBinding, untilMs: 0 }, usedOn: 'here' };
}

/**
 * Reads the sticky name's address from this node's links in `kept/`. Undefined if the agent's list of names is newer,
 * or the block is no longer open.
 */
function readLocalBinding(
  { files, place }: PoolClaimContext,
  pool: OpenPool,
  key: string,
  names: NameLookup | undefined,
): StickyNameLine | undefined {
  if (names && !isNewerThanNameList(files, stickyPath(place, pool.name, key), names))
    return undefined;
  const address = readStickyAddress(files, place, pool, key);
  if (address === undefined) return undefined;
  if (names && blockState(files, place, pool.name, blockOf(pool, address)) !== 'open')
    return undefined;
  const marker = files.lstat(cooldownPath(place, pool.name, address));
  const untilMs = typeof marker === 'string' ? 0 : marker.mtimeMs + (pool.stickyMs ?? 0);
  return { address, key, untilMs, state: 'released', node: '' };
}

function refuseSticky(
  { files, place, isVm }: PoolClaimContext,
  pool: OpenPool,
  line: StickyNameLine,
): Refused {
  const address = formatAddress(line.address);
  const { node, state } = line;
  const migrationCaveat = isVm ? ', but never for a live migration' : '';
  const dropCommand = `\`hedgerow addr drop-name ${address}\`${migrationCaveat}`;
  const refusal = (code: 'taken' | 'not-here', why: string, advice: string): Refused => {
    const message = `${address} of pool ${pool.name} is kept for this name, but ${why}`;
    return { ok: false, error: { code, message, pool: pool.name, advice } };
  };
  const stopAdvice = 'stop that container, or give this one another name';
  const localHolder = takenBy(files, place, pool, line.address);
  if (localHolder !== undefined)
    return refusal('taken', `${localHolder} on this host still uses it`, stopAdvice);
  switch (state) {
    case 'used':
      return refusal(
        'taken',
        `a container on host ${node} still uses it`,
        isVm
          ? handoverAdvice(line.refusal)
          : `${stopAdvice}; if it has ended, check \`hedgerow status\` on both hosts`,
      );
    case 'unreachable':
      return refusal(
        'not-here',
        `its owner, host ${node}, is unreachable`,
        `bring that host back; if it is permanently off, forget it as \`hedgerow doctor\` says, and the address moves after the hold-down (forgetting a running host duplicates addresses); to start now with another address, run ${dropCommand}`,
      );
    case 'hold-down':
      return refusal(
        'not-here',
        'its owner was forgotten, and the hold-down has not ended',
        `wait for the hold-down, or run ${dropCommand} to start now with another address`,
      );
    default: {
      const owner = findOwnerLine(files, place, pool.name, line.address);
      const isRefused = owner?.obstacle === 'refused' || owner?.obstacle === 'requester';
      const nextStepAdvice = isRefused
        ? obstacleText(pool, line.address, owner)
        : 'try again, and check `hedgerow status` on both hosts; an offline block never moves';
      const why = `it did not arrive from host ${node} in time`;
      return refusal(
        'not-here',
        why,
        `${nextStepAdvice}; to start with another address, run ${dropCommand}`,
      );
    }
  }
}

/** How long an ADD with a sticky name waits for the agent to record the binding and send it to other nodes. Milliseconds. */
export const announceTimeoutMs = 250;

/** A directory by which an ADD wakes the agent. No pool has this name, so it is not a request for a block. */
export function namesChangedPath(place: RunPlace): string {
  return `${wantedPath(place)}/_names`;
}

/**
 * Wakes the agent after an ADD with a sticky name. The returned function is true once the agent has listed the
 * addresses under that name, and so has sent them to other nodes.
 *
 * Ignores pools whose sticky addresses do not move between nodes. Also ignores an address that is not bound to the
 * name, because another running container has that name.
 */
export function announceName(
  files: Files,
  place: RunPlace,
  key: string,
  allocated: readonly { readonly pool: OpenPool; readonly address: Address }[],
): () => boolean {
  const boundAddresses = allocated.filter(
    ({ pool, address }) =>
      readStickyNames(files, place, pool) !== undefined &&
      readStickyKey(files, place, pool.name, address) === key,
  );
  if (boundAddresses.length > 0) files.mkdir(namesChangedPath(place));
  return () =>
    boundAddresses.every(
      ({ pool, address }) =>
        readStickyNames(files, place, pool)?.findByAddress(address)?.key === key,
    );
}
