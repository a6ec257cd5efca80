/** What `hedgerow map` and the live map say that a host has in a pool: its ranges, or else the space that it owns. */

import { type Cidr, contains, formatPrefix, mergePrefixes, prefixOf } from '@hedgerow/core/address';
import type { MemberId } from '@hedgerow/core/internal/crypto';
import type { BlockUse, MapPiece, PoolMap } from '../contract/status.ts';
import { validAddresses } from '../support/addresses.ts';
import { formatCount, formatList } from '../support/text.ts';

/** Owned space can have hundreds of fragments, and the picture beside the list shows them all. */
const maxOwnedPrefixes = 4;

/** One host's ranges in one pool. */
export interface HostRanges {
  readonly ranges: readonly Cidr[];
  /** True if the host may have further ranges. */
  readonly isIncomplete: boolean;
}

/** The ranges of each host that has announced any. Only an owner can have a range. */
export function rangesByHost({ ranges = [], shares }: PoolMap): ReadonlyMap<MemberId, HostRanges> {
  const byMember = Map.groupBy(ranges, ({ member }) => member);
  return new Map(
    shares
      .filter(({ member, mayHaveMoreRanges }) => byMember.has(member) || mayHaveMoreRanges)
      .map(({ member, mayHaveMoreRanges = false }) => [
        member,
        {
          ranges: byMember.get(member)?.map(({ prefix }) => prefix) ?? [],
          isIncomplete: mayHaveMoreRanges,
        },
      ]),
  );
}

/** What stands for the ranges of a host that has none, and for those that did not fit into its announcement. */
export const noRangeText = 'no range';
export const moreRangesText = 'maybe more: run "hedgerow status" there';

/** Lists all ranges of a host. A host that only owns spare space has none. */
export function rangesText(host: HostRanges | undefined): string {
  if (host === undefined) return noRangeText;
  const omitted = host.isIncomplete ? [moreRangesText] : [];
  return [...host.ranges, ...omitted].join(', ');
}

/** Lists the space of one owner, with adjacent pieces merged. */
export function ownedText(pieces: readonly Pick<MapPiece, 'prefix'>[]): string {
  const merged = mergePrefixes(pieces.map(({ prefix }) => prefixOf(prefix)));
  return formatList(merged.map(formatPrefix), maxOwnedPrefixes);
}

/** Counts the addresses that lie in a prefix. */
export function countInside(cidr: Cidr, addresses: readonly string[]): number {
  if (addresses.length === 0) return 0;
  const prefix = prefixOf(cidr);
  return validAddresses(addresses).filter((address) => contains(prefix, address)).length;
}

/** A block as containers see it: an address of the tunnel is neither used nor usable. */
export function withoutTunnel<
  Block extends Pick<BlockUse, 'prefix' | 'used'> & { readonly usable?: number },
>(block: Block, tunnelAddresses: readonly string[]): Block {
  const { prefix, used, usable } = block;
  // The counts can be older than the tunnel's address.
  const count = Math.min(countInside(prefix, tunnelAddresses), used);
  if (count === 0) return block;
  return { ...block, used: used - count, ...(usable && { usable: usable - count }) };
}

/** How full a range is, such as `3 of 252`. A range that allocates nothing automatically has no capacity to show. */
export function fullnessText({
  used,
  usable,
  closed,
}: Pick<BlockUse, 'used' | 'usable' | 'closed'>): string {
  if (closed) return `${used}, closed`;
  if (usable === 0 || used > usable) return `${used}`;
  return `${used} of ${formatCount(usable)}${used === usable ? ', full' : ''}`;
}
