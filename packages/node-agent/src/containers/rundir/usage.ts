/** Reads which blocks are in the run directory, whichever process put them there, and how full they are. It changes nothing. */
import { ok, type Result, refuse } from '@hedgerow/core';
import { formatPrefix } from '@hedgerow/core/address';
import {
  type Area,
  blockUsage,
  type FileErrorCode,
  listPools,
  poolPath,
} from '@hedgerow/core/internal/claims';
import type { BlockUsage } from '@hedgerow/core/internal/cluster';
import type { BlockContext } from './blocks.ts';
import { keyOf } from './requests.ts';

/** A block as it was found in the run directory. */
export interface ObservedBlock extends BlockUsage {
  readonly area: Area;
  readonly isMarked: boolean;
}

/** True if plugins can allocate from the block. */
export function isOpen({ area, isMarked }: ObservedBlock): boolean {
  return area === 'blocks' && isMarked;
}

/** A block's row in a usage report. */
export function usageRowOf(
  { pool, prefix, used, previous }: ObservedBlock,
  isOpenNow: boolean,
): BlockUsage {
  return { pool, prefix, used, ...(previous && { previous }), ...(isOpenNow && { isOpen: true }) };
}

/**
 * Returns a function that filters usage reports. It passes a report to `report` only if the list of blocks or a count of
 * addresses differs from the previous report, or if a block has opened.
 */
export function createUsageReporter(
  report: (blocks: readonly BlockUsage[]) => void,
): (blocks: readonly BlockUsage[]) => void {
  let lastCounts = '[]';
  let lastOpen = new Set<string>();
  return (blocks) => {
    const counts = JSON.stringify(blocks, ['pool', 'prefix', 'used', 'previous']);
    const open = blocks.filter((each) => each.isOpen).map(keyOf);
    if (counts !== lastCounts || open.some((key) => !lastOpen.has(key))) report(blocks);
    lastCounts = counts;
    lastOpen = new Set(open);
  };
}

/** The blocks of all pools that can be read, by `keyOf`. */
export function readableBlocks(context: BlockContext): ReadonlyMap<string, ObservedBlock> {
  const pools = listPools(context.files, context.place);
  const blocks = (typeof pools === 'string' ? [] : pools).flatMap((pool) => {
    const listed = blocksOf(context, pool);
    return listed.ok ? listed.value : [];
  });
  return new Map(blocks.map((each) => [keyOf(each), each]));
}

/** The blocks of all pools. Refuses with `run-directory` if one pool cannot be read. */
export function allBlocks(context: BlockContext): Result<readonly ObservedBlock[]> {
  const pools = listPools(context.files, context.place);
  if (typeof pools === 'string') return refuseUnreadable(context.place.boot, pools);
  const byPool: (readonly ObservedBlock[])[] = [];
  for (const pool of pools) {
    const listed = blocksOf(context, pool);
    if (!listed.ok) return listed;
    byPool.push(listed.value);
  }
  return ok(byPool.flat());
}

function blocksOf(
  { files, place, previous }: BlockContext,
  pool: string,
): Result<readonly ObservedBlock[]> {
  const listed = blockUsage(files, place, pool);
  if (typeof listed === 'string') return refuseUnreadable(poolPath(place, pool), listed);
  return ok(
    listed.map(({ block, area, used, isMarked }) => {
      const prefix = formatPrefix(block);
      const count = previous?.get(pool)?.get(prefix);
      return { pool, prefix, area, used, isMarked, ...(count && { previous: count }) };
    }),
  );
}

function refuseUnreadable(path: string, error: FileErrorCode): Result<never> {
  const consequence =
    'so the addresses that containers of this host use are unknown; nothing was changed';
  return refuse(
    'run-directory',
    `Cannot read ${path}: ${error}, ${consequence}. Repair that directory.`,
  );
}
