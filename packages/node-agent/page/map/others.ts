/** How other members use their blocks, as they told, in the measures of the map. Pure. */
import { prefixOf, sizeNumber } from '@hedgerow/core/address';
import type { MemberId } from '@hedgerow/core/crypto';
import type { PoolUse } from '../../src/contract/status.ts';
import { rectOf } from './hilbert.ts';
import type { Block, Scene } from './scene.ts';

/** What one member said of its blocks, and when, by the clock of this page. */
export interface Told {
  readonly atMs: number;
  readonly pools: readonly PoolUse[];
}

/** An answer is laid out once, however many others come after it. */
const known = new WeakMap<PoolUse, readonly Block[]>();

/** The scene with their blocks in it, beside those of the node that answers. */
export function withOthers(scene: Scene, told: ReadonlyMap<MemberId, Told>): Scene {
  const reportedUse = new Map<MemberId, number>();
  const others = [...told].flatMap(([member, { atMs, pools }]) =>
    pools.flatMap((use) => {
      if (use.pool !== scene.name) return [];
      reportedUse.set(member, use.used);
      const laid = known.get(use) ?? blocksOf(scene, use, { member, atMs });
      known.set(use, laid);
      return laid;
    }),
  );
  return { ...scene, blocks: [...scene.blocks, ...others], reportedUse };
}

function blocksOf({ pool }: Scene, { blocks }: PoolUse, told: Block['told']): readonly Block[] {
  return blocks.map(({ prefix: cidr, use, closed: isClosed = false, used: said }) => {
    const prefix = prefixOf(cidr);
    const size = sizeNumber(prefix);
    // Whoever says more would fill what lies beside its block.
    const used = Math.min(said, size);
    return { prefix, cidr, rect: rectOf(pool, prefix), use, isClosed, used, size, told };
  });
}
