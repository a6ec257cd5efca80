/** Warnings about new pools: too small for the cluster, with blocks that are too large, or overlapping a network of this host. */

import { bitsOf, sizeNumber } from '@hedgerow/core/address';
import { autoAllocatableSpans, bookPool, usableBlocks } from '@hedgerow/core/internal/book';
import { maxAutoOfflineBlocks } from '@hedgerow/core/internal/cluster';
import { loneBootSizes, warningText } from '@hedgerow/core/internal/diagnostics';
import type { Pool } from '@hedgerow/core/internal/pool';
import { countSpans } from '@hedgerow/core/internal/spans';
import { smallPoolSize } from '../../cli/text/scattered.ts';
import { familyOf } from '../../support/addresses.ts';
import { plural } from '../../support/text.ts';

/**
 * A pool with at least this many addresses per node gets no warning about stranded addresses, because most nodes use
 * fewer.
 */
const ampleAddressesPerNode = 256;
/** With this many blocks per node, few addresses are stranded in partly used blocks. */
const targetBlocksPerNode = 32;
const minBlocksPerNode = 16;

/**
 * Counts the addresses that the pool can allocate automatically, the blocks that contain them, and the addresses in one
 * block. A disabled pool is measured as if it were enabled.
 */
function measurePool({
  disabled: _,
  ...pool
}: Pool): Record<'addresses' | 'blocks' | 'size', number> {
  const layout = bookPool(pool);
  return {
    addresses: Number(countSpans(autoAllocatableSpans(layout, layout.prefix))),
    blocks: usableBlocks(layout).reduce(
      (sum, { length }) => sum + 2 ** (pool.blockLength - length),
      0,
    ),
    size: sizeNumber({ ...layout.prefix, length: pool.blockLength }),
  };
}

/**
 * Warns of each pool that is too small, or has too few blocks, for this many members. Returns no warning if `members`
 * is unknown.
 */
export function capacityWarnings(
  pools: readonly Pool[],
  members: number | undefined,
): readonly string[] {
  if (members === undefined) return [];
  return pools.flatMap((pool) => {
    const { blocks, size } = measurePool(pool);
    const mayStrand =
      size > 1 &&
      blocks * size < ampleAddressesPerNode * members &&
      blocks < minBlocksPerNode * members;
    if (blocks === 0 || (blocks >= members && !mayStrand)) return [];
    const summary = `pool ${pool.name}: ${pool.prefix} has ${blocks} blocks of /${pool.blockLength} for ${members} hosts, so`;
    const why =
      blocks < members
        ? 'some hosts will have no addresses to allocate'
        : `once it is nearly full, up to ${(size - 1) * (members - 1)} free addresses can be stranded in open blocks of hosts that do not need them`;
    const bits = bitsOf(bookPool(pool).prefix.family);
    const finerBlockLength = Math.min(
      bits,
      pool.blockLength + Math.ceil(Math.log2((targetBlocksPerNode * members) / blocks)),
    );
    const widerText = pool.range === undefined ? 'a larger prefix' : 'a wider range';
    const advice =
      finerBlockLength > pool.blockLength
        ? `Create it with block=${finerBlockLength}, or use ${widerText}.`
        : `Use ${widerText}.`;
    return [`${summary} ${why}. ${advice} The block size cannot be changed later.`];
  });
}

/**
 * Notes how many free addresses of a small pool can be stuck in other nodes' open blocks. There is no note for a large
 * pool, or for single-address blocks.
 */
export function strandedAddressNotes(pools: readonly Pool[]): readonly string[] {
  return pools.flatMap((pool) => {
    const { addresses, blocks, size } = measurePool(pool);
    const maxStranded = Math.min(size, addresses) - 1;
    if (pool.durable || maxStranded < 1 || addresses >= smallPoolSize || pool.subnet === 'block')
      return [];
    const layoutText = `its ${addresses} usable addresses lie in ${blocks === 1 ? 'one block' : `${blocks} blocks`} of /${pool.blockLength}`;
    const nodes = blocks === 1 ? 'one host' : `${blocks} hosts`;
    const bits = bitsOf(bookPool(pool).prefix.family);
    return [
      `pool ${pool.name}: ${layoutText}. At most ${nodes} can use it at a time, and each block in use can strand up to ${maxStranded} free addresses on its host. With block=${bits}, none is stranded`,
    ];
  });
}

/** Notes that a pool is too small for automatic offline blocks. */
export function loneBootNotes(pool: Pool): readonly string[] {
  const { disabled: _, ...enabled } = pool;
  if (pool.durable || maxAutoOfflineBlocks(enabled) > 0) return [];
  const { addresses, blocks, size } = measurePool(pool);
  const layout =
    size === 1
      ? `${addresses} addresses in single-address blocks`
      : `${addresses} addresses in ${plural(blocks, 'block')}`;
  return [
    `pool ${pool.name}: if a host boots while the others are off, its containers in this pool wait for them, because the pool is too small to set a part aside for each host (${layout}). ${loneBootSizes(familyOf(pool.prefix))}`,
  ];
}

/**
 * Warns where pools for containers overlap networks that this host has or reaches. A check that cannot run is a warning
 * too. `isForUp`: see `cutOffWarnings`.
 */
export async function hostWarnings(
  all: readonly Pool[],
  areMigrating = false,
  isForUp = false,
): Promise<readonly string[]> {
  const pools = all.filter((pool) => !pool.durable);
  if (pools.length === 0) return [];
  const { hostRoutes } = await import('../networks/networks.ts');
  const { readLocalNetwork } = await import('../networks/localNetwork.ts');
  const { overlapWarnings } = await import('../networks/overlaps.ts');
  try {
    const migrating = areMigrating ? pools.map(({ name }) => name) : [];
    const [localNetwork, routes] = [await readLocalNetwork(), await hostRoutes()];
    const { cutOffWarnings } = await import('../../network/commands/cutOffWarnings.ts');
    const warnings = pools.map(async (pool) => {
      const overlaps = overlapWarnings([pool], localNetwork, routes, migrating).map(warningText);
      // In a migration, the old allocator's containers would answer.
      return overlaps.length > 0 || areMigrating ? overlaps : cutOffWarnings(pool, isForUp);
    });
    return (await Promise.all(warnings)).flat();
  } catch (error) {
    return [
      `cannot check whether the pools overlap networks of this host: ${(error as Error).message}`,
    ];
  }
}
