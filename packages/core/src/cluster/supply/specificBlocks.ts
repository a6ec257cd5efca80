/**
 * Gets specific blocks: this node opens one from its reserve, or requests it from its owner. Example: a container with
 * a fixed address moves to this machine.
 */
import { bitsOf, formatPrefix, type Prefix, prefixOf } from '../../address/index.ts';
import type { Cidr } from '../../address/types.ts';
import { blockOf, bookPool } from '../../book/index.ts';
import { type Estate, reservedBlock } from '../../estate/index.ts';
import { clipToPool, type Fence, subtractPrefixes } from '../../fence/index.ts';
import type { Pool } from '../../pool/types.ts';
import {
  capacityOf,
  isStaticBlock,
  isUnnamedRange,
  takesRanges,
  usableEstate,
} from '../blocks/index.ts';
import { maxHoldings } from '../contract/index.ts';
import { requestSpecificBlock } from '../exchange/index.ts';
import {
  blockKey,
  estateOf,
  fencedPrefixes,
  isOutsideZone,
  mayOpenBlocks,
  type NodeState,
  sliceOf,
  type Turn,
} from '../state/index.ts';
import { isChangePending, queueIntent } from '../writes/index.ts';
import { excludesMostBlocks, hasUsableAddress } from './blockRequests.ts';

/**
 * A request for a specific block expires after this time, since a waiting ADD repeats it once a second. Milliseconds.
 */
const requestLifetimeMs = 2_000;

/**
 * An estate with more holdings than this opens no more blocks for requested addresses. Each such block leaves one
 * fragment per prefix length between itself and the pool, about fifty in a /64. With a third more the node would accept
 * no grants, and at about ten thousand its guardians would refuse every write.
 */
const maxHoldingsToOpenBlock = (maxHoldings * 3) / 4;

/** True if opening another block for a requested address might leave the estate too fragmented. */
export function isTooFragmented(estate: Estate, { prefix, blockLength }: Pool): boolean {
  return estate.holdings.length + blockLength - prefixOf(prefix).length > maxHoldingsToOpenBlock;
}

/** True if the block would become a range that the host's configuration does not name. A static block becomes none. */
export function isBarredByNamedRanges(state: NodeState, { name }: Pool, prefix: Cidr): boolean {
  const block = { pool: name, prefix };
  return isUnnamedRange(state, block) && !isStaticBlock(state, block);
}

/**
 * Opens the block of the address `requested` from the reserve, or requests it from its owner. `isRequested` means that
 * a container waits for exactly that address.
 */
export function acquireBlock(
  turn: Turn,
  pool: Pool,
  requested: Cidr,
  isRequested = false,
  isWaiting: boolean = isRequested,
): void {
  const { state, env } = turn;
  if (!mayOpenBlocks(state) || state.isLeaving || isTooFragmented(estateOf(state), pool)) return;
  if (pool.disabled === true || isOutsideZone(state, pool.name)) return;
  const block = formatPrefix(blockOf(bookPool(pool), prefixOf(requested)));
  if (isBarredByNamedRanges(state, pool, block)) return;
  if (openFromReserve(turn, pool, block) || state.quarantined) return;
  sliceOf(state, 'supply').sought.set(blockKey(pool.name, block), {
    pool,
    block,
    isRequested,
    atMs: env.nowMs,
  });
  requestSpecificBlock(turn, pool, block, isWaiting, isRequested);
}

/** Opens the requested blocks that have arrived, and drops expired requests. */
export function openArrivedBlocks(turn: Turn): void {
  const { sought } = sliceOf(turn.state, 'supply');
  if (!mayOpenBlocks(turn.state) || turn.state.isLeaving) return sought.clear();
  for (const [key, { pool, block, isRequested, atMs }] of sought) {
    // Several requests for one ADD may succeed, and no guardian can reclaim an open block. So `planSupply` opens one of them.
    const isLeftToPlan = takesRanges(turn.state, pool) && !isRequested;
    const hasArrived = isLeftToPlan
      ? isInReserve(turn, pool, block)
      : openFromReserve(turn, pool, block);
    if (hasArrived || turn.env.nowMs - atMs >= requestLifetimeMs) sought.delete(key);
  }
}

function isInReserve(turn: Turn, pool: Pool, block: Cidr): boolean {
  return reservedBlock(usableEstate(turn, 'openNamed'), pool, prefixOf(block)) !== undefined;
}

/** Queues the opening of a block from this node's reserve. False if it is not available there. */
function openFromReserve(turn: Turn, pool: Pool, block: Cidr): boolean {
  const { state } = turn;
  if (isOutsideZone(state, pool.name) || !isInReserve(turn, pool, block)) return false;
  // After a reboot many containers may ask at once, each for the address that it had: one write opens all these blocks.
  if (!isChangePending(state, 'commit', (each) => each.pool === pool.name && each.block === block))
    queueIntent(turn, { kind: 'change', change: { kind: 'commit', pool: pool.name, block } });
  return true;
}

// This section gets space for a node whose reserve is all fenced. A donor does not know what is fenced for the
// requester, so the requester names a block, as it does for a requested address.

/** The least time between two requests for a randomly chosen block. Milliseconds. */
const requestIntervalMs = 200;
const maxBlockDraws = 32;
/**
 * A random block is chosen among this many at the start of a prefix. Blocks far apart would fragment a large prefix.
 */
const drawWindowBlocks = 256;

/**
 * Requests one block with unfenced addresses outside `excluded`. Blocks inside this node's own range are requested
 * ahead of need. Others are requested only for a waiting ADD, or two nodes would take an empty block from each other
 * without end.
 */
export function acquireUnfencedBlock(
  turn: Turn,
  pool: Pool,
  fence: Fence,
  excluded: readonly Prefix[],
): void {
  const { state } = turn;
  if (hasRecentRequest(turn, pool)) return;
  const poolPrefix = prefixOf(pool.prefix);
  const unusable = [
    ...excluded,
    ...(pool.exclude ?? []).map(prefixOf),
    ...capacityOf(pool).unusable,
  ];
  const isAddWaiting = state.wanted.has(pool.name);
  const ownRanges = clipToPool(poolPrefix, fence.own).filter(
    ({ length }) => isAddWaiting || length <= pool.blockLength,
  );
  const rangesToDrawFrom = [
    ownRanges,
    isAddWaiting ? subtractPrefixes([poolPrefix], fence.range) : [],
  ];
  for (const area of rangesToDrawFrom) {
    const block = drawBlock(turn, pool, subtractPrefixes(area, unusable), [
      ...fence.fenced,
      ...excluded,
    ]);
    if (block !== undefined) return acquireBlock(turn, pool, block);
  }
}

/**
 * Requests a specific block for a waiting ADD whose network uses less than half of the pool, if owners do not answer
 * surveys. An ordinary request would bring a usable block only by chance. `hasReserve` means that the network excludes
 * all of this node's reserve blocks. The node then requests a specific block however much of the pool the network uses.
 */
export function acquireAllowedBlock(
  turn: Turn,
  pool: Pool,
  excluded: readonly Prefix[],
  hasReserve: boolean,
): void {
  if (hasRecentRequest(turn, pool)) return;
  if (!excludesMostBlocks(pool, excluded) && !hasReserve) return;
  const allowed = subtractPrefixes([prefixOf(pool.prefix)], excluded);
  const unusable = [...excluded, ...fencedPrefixes(turn.state, pool.name)];
  const block = drawBlock(
    turn,
    pool,
    subtractPrefixes(allowed, capacityOf(pool).unusable),
    unusable,
  );
  if (block !== undefined) acquireBlock(turn, pool, block);
}

function hasRecentRequest({ state, env }: Turn, pool: Pool): boolean {
  return [...state.sought.values()].some(
    (each) => each.pool.name === pool.name && env.nowMs - each.atMs < requestIntervalMs,
  );
}

/** A block of another node that overlaps `area` and has an address outside `unusable`. */
function drawBlock(
  { state, env }: Turn,
  pool: Pool,
  area: readonly Prefix[],
  unusable: readonly Prefix[],
): Cidr | undefined {
  const pick = (count: number): number => Math.floor(env.random() * count);
  for (let draws = 0; draws < maxBlockDraws && area.length > 0; draws++) {
    const { family, value, length } = area[pick(area.length)] as Prefix;
    const shift = BigInt(bitsOf(family) - pool.blockLength);
    const index = pick(Math.min(drawWindowBlocks, 2 ** Math.max(0, pool.blockLength - length)));
    const blockStartAddress = ((value >> shift) + BigInt(index)) << shift;
    const block = formatPrefix({ family, value: blockStartAddress, length: pool.blockLength });
    const owner = env.replica.view.lookup(pool.name, block)?.owner;
    if (owner !== undefined && owner !== state.member && hasUsableAddress(pool, block, unusable))
      return block;
  }
  return undefined;
}
