/** What `hedgerow map` and the live map say that a host has in a pool: its ranges, or else the space that it owns. */
import { formatPrefix, mergePrefixes, prefixOf } from '@hedgerow/core/address';
import type { MapHost, MapPiece } from '../contract/status.ts';
import { formatList } from '../support/text.ts';

/** Owned space can have hundreds of fragments, and the picture beside the list shows them all. */
const maxOwnedPrefixes = 4;

/** Lists all ranges of a host. A host that only owns spare space has none, and one of release 0.7.0 announces none. */
export function rangesText(host: Pick<MapHost, 'ranges' | 'isIncomplete'> | undefined): string {
  if (host === undefined) return 'no range announced';
  const omitted = host.isIncomplete ? ['maybe more: run "hedgerow status" there'] : [];
  return [...host.ranges, ...omitted].join(', ');
}

/** Lists the space of one owner, with adjacent pieces merged. */
export function ownedText(pieces: readonly Pick<MapPiece, 'prefix'>[]): string {
  const merged = mergePrefixes(pieces.map(({ prefix }) => prefixOf(prefix)));
  return formatList(merged.map(formatPrefix), maxOwnedPrefixes);
}
