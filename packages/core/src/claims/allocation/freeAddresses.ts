/**
 * Counts the free addresses in a pool's blocks exactly. The agent reports them to another node on which a container
 * waits for an address.
 */
import { contains, formatPrefix, prefixOf } from '../../address/index.ts';
import type { Cidr, Prefix } from '../../address/types.ts';
import { blockOf, isCandidate, usableCount } from '../../book/index.ts';
import { blockState } from '../layout/blockMarkers.ts';
import { restLeft } from '../layout/cooldown.ts';
import { blockPath, parseAddressName, poolPath, type RunPlace } from '../layout/paths.ts';
import {
  blockUsage,
  estimateFullness,
  type PublishedBlock,
  type SearchArea,
} from '../layout/usage.ts';
import type { SpaceRequest } from '../messages/blockRequests.ts';
import type { Files } from '../types.ts';
import { readPool } from './openPools.ts';

/** One block as the run directory has it right now. */
export interface BlockStock {
  readonly prefix: Cidr;
  readonly used: number;
  /** Addresses that are not allocated and that the network may use, including those in cooldown. */
  readonly free: number;
  /** For an empty block: milliseconds until the last cooldown in it ends. Otherwise 0. */
  readonly cooldownMs: number;
}

/**
 * Counts the free addresses outside `excluded` in each block of a pool, or in the block `onlyBlock` if that is given. Blocks
 * that cannot be read are left out.
 */
export function countFreeByBlock(
  files: Files,
  place: RunPlace,
  name: string,
  excluded: readonly Prefix[],
  wallMs: number,
  onlyBlock?: Prefix,
): readonly BlockStock[] {
  const pool = readPool(files, place, name);
  const blocks = blockUsage(files, place, name, onlyBlock);
  if (pool === undefined || typeof blocks === 'string') return [];
  const searchArea = { files, place, pool, excluded };
  const cooldowns = cooldownsOf(searchArea, blocks, wallMs);
  return blocks.map((each) => ({
    prefix: formatPrefix(each.block),
    used: each.used,
    free: countFree(searchArea, each),
    cooldownMs: cooldowns.get(each.block.value) ?? 0,
  }));
}

/**
 * How many ADDs with this request the open blocks can serve now, counting addresses in cooldown. For a requested
 * address it is unlimited once the block is open: each ADD gets the address or a refusal.
 */
export function countFreeForRequest(files: Files, place: RunPlace, request: SpaceRequest): number {
  const pool = readPool(files, place, request.pool);
  if (pool === undefined) return 0;
  if (request.requested !== undefined) {
    const block = blockOf(pool, prefixOf(request.requested));
    return blockState(files, place, pool.name, block) === 'open' ? Number.POSITIVE_INFINITY : 0;
  }
  const blocks = blockUsage(files, place, pool.name);
  if (typeof blocks === 'string') return 0;
  const area = { files, place, pool, excluded: (request.excluded ?? []).map(prefixOf) };
  return blocks
    .filter((each) => each.area === 'blocks' && each.isMarked)
    .reduce((sum, each) => sum + countFree(area, each), 0);
}

function countFree(search: SearchArea, { block, area, used }: PublishedBlock): number {
  const { files, place, pool, excluded } = search;
  if (used === 0) return usableCount(pool, block, excluded);
  if (estimateFullness(used, block, search) === 'full') return 0;
  const names = files.readdir(blockPath(place, pool.name, area, block));
  const taken = (typeof names === 'string' ? [] : names)
    .flatMap((name) => parseAddressName(name) ?? [])
    .filter((each) => contains(block, each) && isCandidate(pool, block, each, excluded));
  return usableCount(pool, block, excluded) - taken.length;
}

/** The longest cooldown in each empty block, by the block's first address. */
function cooldownsOf(
  { files, place, pool }: SearchArea,
  blocks: readonly PublishedBlock[],
  wallMs: number,
): ReadonlyMap<bigint, number> {
  const maxCooldownByBlock = new Map(
    blocks.flatMap(({ block, used }) => (used > 0 ? [] : [[block.value, 0]])),
  );
  const names =
    maxCooldownByBlock.size === 0 ? [] : files.readdir(`${poolPath(place, pool.name)}/resting`);
  for (const name of typeof names === 'string' ? [] : names) {
    const address = parseAddressName(name);
    if (address === undefined) continue;
    const { value } = blockOf(pool, address);
    const maxSoFarMs = maxCooldownByBlock.get(value);
    if (maxSoFarMs !== undefined)
      maxCooldownByBlock.set(
        value,
        Math.max(maxSoFarMs, restLeft(files, place, pool, address, wallMs)),
      );
  }
  return maxCooldownByBlock;
}
