/**
 * The pool addresses that a member announces as used by its host. No node allocates them. The limits keep a Byzantine
 * member from blocking more than a few addresses this way.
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

/** The most host prefixes that one announcement may list. */
export const maxHostPrefixes = 64;

/** Maximum number of addresses in all prefixes of one announcement. */
export const maxHostAddresses = 256;

/** Merges host addresses into sorted prefixes for an announcement. Beyond the limits, larger prefixes are preferred. */
export function hostPrefixes(addresses: readonly Address[]): readonly Cidr[] {
  const singleAddresses = addresses.map(({ family, value }) => ({
    family,
    value,
    length: bitsOf(family),
  }));
  const bySize = mergePrefixes(singleAddresses).toSorted((a, b) => sizeNumber(b) - sizeNumber(a));
  return noMoreThan(bySize, maxHostAddresses)
    .slice(0, maxHostPrefixes)
    .toSorted(comparePrefix)
    .map(formatPrefix);
}

/** True for a non-empty list in the canonical form that `hostPrefixes` produces. */
export function isHostPrefixes(value: unknown): boolean {
  if (!isListOf(value, maxHostPrefixes, isCanonicalPrefix) || value.length === 0) return false;
  const prefixes = value.map(prefixOf);
  const merged = mergePrefixes(prefixes).map(formatPrefix);
  const isMerged = merged.length === value.length && merged.every((each, at) => each === value[at]);
  return isMerged && noMoreThan(prefixes, maxHostAddresses).length === value.length;
}
