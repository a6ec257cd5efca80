/** What `hedgerow map` and the live map say that a host has in a pool: its ranges, or else the space that it owns. */

import { type Cidr, formatPrefix, mergePrefixes, prefixOf } from '@hedgerow/core/address';
import type { MemberId } from '@hedgerow/core/internal/crypto';
import type { MapPiece, PoolMap } from '../contract/status.ts';
import { formatList } from '../support/text.ts';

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

/** Lists all ranges of a host. A host that only owns spare space has none. */
export function rangesText(host: HostRanges | undefined): string {
  if (host === undefined) return 'no range announced';
  const omitted = host.isIncomplete ? ['maybe more: run "hedgerow status" there'] : [];
  return [...host.ranges, ...omitted].join(', ');
}

/** Lists the space of one owner, with adjacent pieces merged. */
export function ownedText(pieces: readonly Pick<MapPiece, 'prefix'>[]): string {
  const merged = mergePrefixes(pieces.map(({ prefix }) => prefixOf(prefix)));
  return formatList(merged.map(formatPrefix), maxOwnedPrefixes);
}
