/** Notes in the status about free addresses that lie in open blocks, where only their owner can allocate them. */
import type { NodeReport, PoolUse } from '../../contract/status.ts';
import { plural } from '../../support/text.ts';

/** A member's report lists at most this many blocks, and omits reserve first. */
const maxReportedBlocks = 1024;

/** The note for a pool in which no connected node has reserve. Undefined if one has, or any report is incomplete. */
export function scatteredFreeSpaceText(
  pool: string,
  nodes: readonly NodeReport[] = [],
): string | undefined {
  const reachable = nodes.filter(({ state }) => state === 'here' || state === 'connected');
  const usages = reachable.flatMap(({ told }): readonly PoolUse[] => {
    const blocks =
      told?.pools.reduce((sum, each) => sum + each.blocks.length, 0) ?? maxReportedBlocks;
    return blocks < maxReportedBlocks
      ? (told?.pools.filter((each) => each.pool === pool) ?? [])
      : [];
  });
  if (reachable.length < 2 || usages.length < reachable.length) return undefined;
  if (
    usages.some(({ blocks }) => blocks.some(({ use, usable }) => use === 'reserve' && usable > 0))
  )
    return undefined;
  // Print no note for a pool that allocates nothing automatically, because its space is not used up.
  if (usages.every(({ blocks }) => blocks.length > 0 && blocks.every(({ usable }) => usable === 0)))
    return undefined;
  // Print no note while an owner reports no blocks, as a starting node does until its register is confirmed.
  if (reachable.some((node) => ownsSpaceInPool(node, pool) && !reportsBlocks(node, pool)))
    return undefined;
  const isPartial = nodes.some((node) => !reachable.includes(node) && ownsSpaceInPool(node, pool));
  const subject = isPartial ? 'no connected host' : 'no host';
  const usagesWithFreeSpace = usages.filter((each) => each.free > 0);
  const count = usagesWithFreeSpace.reduce((sum, each) => sum + each.free, 0);
  if (count === 0) return `  ${subject} has a free address or a block in reserve`;
  const where = `scattered over open blocks of ${plural(usagesWithFreeSpace.length, 'host')}`;
  return `  ${subject} has a block in reserve; ${plural(count, 'free address')} ${count === 1 ? 'is' : 'are'} ${where}`;
}

function ownsSpaceInPool({ owned }: NodeReport, name: string): boolean {
  return owned.some(({ pool, addresses }) => pool === name && addresses > 0);
}

function reportsBlocks({ told }: NodeReport, name: string): boolean {
  return told?.pools.some(({ pool, blocks }) => pool === name && blocks.length > 0) === true;
}

/** Free addresses in other nodes' blocks are reported only for a pool with fewer usable addresses than this. */
export const smallPoolSize = 4000;

/** How many free addresses of a small pool this node cannot get, because containers on other nodes use their blocks. */
export function strandedAddressesText(
  pool: string,
  nodes: readonly NodeReport[] = [],
): string | undefined {
  const blocksOf = ({ told }: NodeReport): PoolUse['blocks'] =>
    told?.pools.find((each) => each.pool === pool)?.blocks ?? [];
  if (nodes.flatMap(blocksOf).reduce((sum, { usable }) => sum + usable, 0) >= smallPoolSize)
    return undefined;
  const count = nodes
    .filter(({ state }) => state !== 'here')
    .flatMap(blocksOf)
    .reduce((sum, { used, usable }) => sum + (used === 0 ? 0 : Math.max(0, usable - used)), 0);
  if (count === 0) return undefined;
  return `  ${plural(count, 'free address')} can be used only on other hosts`;
}
