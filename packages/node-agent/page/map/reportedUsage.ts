/** Lays out the block usage that other members report, in map units. Pure. */
import { prefixOf, sizeNumber } from '@hedgerow/core/address';
import type { MemberId } from '@hedgerow/core/internal/crypto';
import type { PoolUse } from '../../src/contract/status.ts';
import { rectOf } from './hilbert.ts';
import type { Block, Scene } from './scene.ts';

/** One member's report of its block usage, and its time on the browser's clock. */
export interface UsageReport {
  readonly atMs: number;
  readonly pools: readonly PoolUse[];
}

/** Caches the layout of each report, so that a new report does not recompute the others. */
const layoutCache = new WeakMap<PoolUse, readonly Block[]>();

/** Adds the blocks that other members report to the scene of the local node. */
export function withReportedBlocks(
  scene: Scene,
  reports: ReadonlyMap<MemberId, UsageReport>,
): Scene {
  const reportedUse = new Map<MemberId, number>();
  const reportedBlocks = [...reports].flatMap(([member, { atMs, pools }]) =>
    pools.flatMap((use) => {
      if (use.pool !== scene.name) return [];
      reportedUse.set(member, use.used);
      const blocks = layoutCache.get(use) ?? blocksOf(scene, use, { member, atMs });
      layoutCache.set(use, blocks);
      return blocks;
    }),
  );
  return { ...scene, blocks: [...scene.blocks, ...reportedBlocks], reportedUse };
}

function blocksOf(
  { pool }: Scene,
  { blocks }: PoolUse,
  reportedBy: Block['reportedBy'],
): readonly Block[] {
  return blocks.map(({ prefix: cidr, use, closed: isClosed = false, ...reported }) => {
    const prefix = prefixOf(cidr);
    const size = sizeNumber(prefix);
    // Clamp the counts: a false report must not be drawn outside its block.
    const used = Math.min(reported.used, size);
    const usable = Math.min(reported.usable, size);
    return {
      prefix,
      cidr,
      rect: rectOf(pool, prefix),
      use,
      isClosed,
      used,
      size,
      usable,
      reportedBy,
    };
  });
}
