/**
 * Which addresses of pools a member's host has: nobody gives those to containers. A member can keep back no more than a
 * few by it, whatever it says.
 */
import {
  type Address,
  bitsOf,
  type Cidr,
  comparePrefix,
  formatPrefix,
  mergePrefixes,
  noMoreThan,
  prefixOf,
  sizeNumber,
} from '../address/index.ts';
import { isCanonicalPrefix } from '../pool/table.ts';
import { isListOf } from './shapeFields.ts';

/** Most prefixes of one announcement. */
export const maxHostPrefixes = 64;

/** Most addresses in all of them together. */
export const maxHostAddresses = 256;

/**
 * The addresses as an announcement has them: joined into prefixes, in order. Where they are more than one may tell, the
 * largest prefixes are told.
 */
export function hostPrefixes(addresses: readonly Address[]): readonly Cidr[] {
  const single = addresses.map(({ family, value }) => ({ family, value, length: bitsOf(family) }));
  const bySize = mergePrefixes(single).toSorted((a, b) => sizeNumber(b) - sizeNumber(a));
  return noMoreThan(bySize, maxHostAddresses)
    .slice(0, maxHostPrefixes)
    .toSorted(comparePrefix)
    .map(formatPrefix);
}

/** True for what `hostPrefixes` makes of one address or more: there is one way to say it. */
export function isHostPrefixes(value: unknown): boolean {
  if (!isListOf(value, maxHostPrefixes, isCanonicalPrefix) || value.length === 0) return false;
  const prefixes = value.map(prefixOf);
  const merged = mergePrefixes(prefixes).map(formatPrefix);
  const isMerged = merged.length === value.length && merged.every((each, at) => each === value[at]);
  return isMerged && noMoreThan(prefixes, maxHostAddresses).length === value.length;
}
